/**
 * A program that shows which cluster the command reads if none is named, and which one Restate's CLI reads. It uses the default ports and
 * the packet filter, so it runs in a network of its own. The arguments are the command, a folder, and a prefix that resolves
 * dual.test. It prints JSON.
 */
import { once } from 'node:events'
import { mkdir, mkdtemp, writeFile } from 'node:fs/promises'
import { createServer, type RequestListener } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import { connect, createServer as createRelay } from 'node:net'
import { dirname, join } from 'node:path'
import { pipeline } from 'node:stream'
import { createAuthority, restateBinary, startCluster } from '@restate-preflight/local-cluster'
import { enterOwnNetwork, until } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { tokenProxy } from '../../src/token-proxy.ts'

const [command = '', folder = '', ...withTwoAddresses] = process.argv.slice(2)
enterOwnNetwork()

type Texts = Readonly<Record<string, string>>

await using cluster = await startCluster({ driver: 'processes', nodes: 1 })
await cluster.provision({ partitions: 1 })
await cluster.waitUntilServing({ settled: false })
const node = cluster.node('n1')

/** The hosts and tokens of the requests to port 9070. */
const requests = new Set<string>()
let isDown = false
const admin: RequestListener = (request, response) => {
  requests.add(`${request.socket.localAddress} ${request.headers.authorization ?? 'without a token'}`)
  request.headers.authorization = 'Bearer any'
  if (isDown) response.writeHead(503).end()
  else tokenProxy(node.adminUrl, 'any')(request, response)
}
const authority = createAuthority()
const ca = join(folder, 'default-cluster-ca.pem')
await writeFile(ca, authority.cert)
for (const host of ['127.0.0.1', '127.0.0.2', '127.0.0.3', '127.0.0.4']) {
  const server =
    host === '127.0.0.4'
      ? createSecureServer(authority.issue({ name: 'admin', hosts: [host] }), admin)
      : createServer(admin)
  await once(server.unref().listen(9070, host), 'listening')
}

const [config, selected] = ['.config/restate/config.toml', '.config/restate/environment']
const table = (name: string, host = 2) =>
  `[${name}]\nadmin_base_url = "http://127.0.0.${host}:9070"\nbearer_token = "of-${name}"\n`
const prod = { [config]: table('prod') + table('test', 3), [selected]: 'prod' }
const login = `e30.${Buffer.from('{"exp":4000000000}').toString('base64url')}.c2ln`
const cloud = `[global.cloud]\naccess_token = "${login}"\n[prod]\nenvironment_type = "cloud"\nadmin_base_url = "https://127.0.0.4:9070"`
const urlLine = (host: number) => `RESTATE_ADMIN_URL=http://127.0.0.${host}:9070`

const ways: Readonly<Record<string, readonly [variables: Texts, files: Texts]>> = {
  nothing: [{}, {}],
  'a selected environment': [{}, prod],
  'a login': [{}, { ...prod, [config]: cloud }],
  'the table local': [{}, { [config]: table('local') }],
  'the table global': [{}, { ...prod, [config]: table('prod') + table('global', 3) }],
  'the table default': [{}, { ...prod, [config]: table('default', 3) }],
  'a .env file': [{}, { '.env': 'RESTATE_ADMIN_URL=http://127.0.0.3:9070\nRESTATE_AUTH_TOKEN=of-file' }],
  'a variable twice in .env': [{}, { '.env': `${urlLine(3)}\n${urlLine(2)}\n` }],
  'an invalid line in .env': [{}, { ...prod, '.env': `GREETING=hello world\n${urlLine(3)}\n` }],
  'an open quote in .env': [{}, { ...prod, '.env': `A=1  # it's\n${urlLine(3)}\n` }],
  'references in .env': [
    { NET: '127.0' },
    { '.env': `HOST=3\nRESTATE_HOST="\${NET}.0.\${HOST}" # qa\nHOST=2\nRESTATE_AUTH_TOKEN='$HOST'$HOST#1\n` },
  ],
  RESTATE_ENVIRONMENT: [{ RESTATE_ENVIRONMENT: 'test' }, prod],
  RESTATE_HOST: [
    { RESTATE_HOST: '127.0.0.4', RESTATE_HOST_SCHEME: 'https', RESTATE_AUTH_TOKEN: 'key' },
    prod,
  ],
  RESTATE_ADMIN_URL: [{ RESTATE_ADMIN_URL: 'http://127.0.0.3:9070', RESTATE_HOST: '127.0.0.2' }, {}],
  RESTATE_CLI_CONFIG: [{ RESTATE_CLI_CONFIG: '../own.toml' }, { ...prod, 'own.toml': table('prod', 3) }],
  RESTATE_CLI_CONFIG_HOME: [
    { RESTATE_CLI_CONFIG_HOME: '../own' },
    { ...prod, 'own/config.toml': table('local', 3) },
  ],
  XDG_CONFIG_HOME: [{ XDG_CONFIG_HOME: folder }, prod],
}

/** Runs programs in a folder of a new home directory. */
const shellWith = async (variables: Texts, files: Texts) => {
  const HOME = await mkdtemp(join(folder, 'home-'))
  for (const [name, text] of Object.entries({ ...files, 'shop/package.json': '{}' })) {
    await mkdir(dirname(join(HOME, name)), { recursive: true })
    await writeFile(join(HOME, name), text)
  }
  const env = {
    PATH: process.env['PATH'],
    HOME,
    XDG_CACHE_HOME: folder,
    SSL_CERT_FILE: ca,
    NODE_EXTRA_CA_CERTS: ca,
    ...variables,
  }
  return async (line: string, program = [command], cancelSignal = AbortSignal.timeout(120_000)) => {
    requests.clear()
    const options = {
      cwd: join(HOME, 'shop'),
      env,
      extendEnv: false,
      reject: false,
      all: true,
      cancelSignal,
    } as const
    const { exitCode, all } = await execa('env', [...program, ...line.split(' ')], options)
    return { exitCode, text: all.replaceAll(/\s+/g, ' '), reached: [...requests].join() }
  }
}

const results: Record<string, Record<string, unknown>> = {}
const note = (group: string, name: string, result: unknown) => void ((results[group] ??= {})[name] = result)

for (const [name, way] of Object.entries(ways)) {
  const run = await shellWith(...way)
  note('restate', name, await run('services list', [restateBinary()]))
  note('check', name, await run('check'))
}

const run = await shellWith({}, prod)
const gate = 'gate pre-deploy -- true'
await run('config init')
for (const line of [
  gate,
  'status',
  'gate pre-deploy --wait 1m -- true',
  'calls',
  'capture -o a.json.gz',
  'diff a.json.gz @',
])
  note('commands', line, await run(line))
const ending = new AbortController()
const serving = run('serve', [command], ending.signal)
await until(
  'serve has a result',
  async () => (await fetch('http://127.0.0.1:9122/readyz').catch(() => null))?.ok === true,
)
ending.abort()
note('commands', 'serve', await serving)

for (const line of ['wait --for serving --timeout 2s', 'gate --wait 2s -- true', 'check -o nagios'])
  note('nodeDown', line, await run(line))

const portOf = (url: string) => new URL(url).port
const relay = createRelay((socket) =>
  pipeline(socket, connect(Number(portOf(node.address)), '127.0.0.1'), socket, () => undefined),
)
await once(relay.unref().listen(5122, '127.0.0.1'), 'listening')
note('local', 'both work', await run(gate))
const ofNodes = 'gate health/node-alive -- true'
note('local', 'both answer', await run(ofNodes))
isDown = true
for (const line of [gate, ofNodes, 'gate pre-deploy -s localhost -- true', 'check', 'metadata list'])
  note('local', line, await run(line))
isDown = false

for (const port of [portOf(node.adminUrl), portOf(node.ingressUrl), '9070'])
  await execa`iptables -A INPUT -p tcp --dport ${port} --syn -m statistic --mode nth --every 1000 --packet 0 -j DROP`
note('loss', 'node', await run('check -s localhost -o json'))
note(
  'loss',
  'two addresses',
  await run('check --admin-url http://dual.test:9070', [...withTwoAddresses, command]),
)

console.log(JSON.stringify(results))
