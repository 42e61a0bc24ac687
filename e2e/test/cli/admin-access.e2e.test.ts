// @module-tag commands
import { once } from 'node:events'
import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises'
import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  type Server as HttpServer,
} from 'node:http'
import { createServer as createHttp2Server } from 'node:http2'
import { createServer as createTlsServer } from 'node:https'
import { connect, type Server } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { createAuthority, restateBinary } from '@restate-preflight/local-cluster'
import { listen } from '@restate-preflight/local-cluster/harness'
import { deployment, service } from '@restate-preflight/testkit'
import { simulate, type SimulatedCluster } from '@restate-preflight/testkit/simulation'
import { execa } from 'execa'
import { afterAll, beforeAll, describe, expect, inject, it, onTestFinished, vi } from 'vitest'
import { readAction, runAction } from '../../src/action-runner.ts'
import { preflight } from '../../src/preflight.ts'
import { tokenProxy } from '../../src/token-proxy.ts'

const token = 'key_s3cr3t'
let cluster: SimulatedCluster
let folder: string
let adminUrl: string
let admin: RequestListener

beforeAll(async () => {
  cluster = await simulate({
    services: { deployments: [deployment()], services: [service()] },
    adminToken: token,
  })
  adminUrl = cluster.adminUrl ?? ''
  admin = tokenProxy(adminUrl, token)
  folder = await mkdtemp(join(tmpdir(), 'access-'))
})
afterAll(() => Promise.all([cluster.stop(), rm(folder, { recursive: true })]))

/** The proxies of the machine that runs the tests are never used. */
const withoutProxies = Object.fromEntries(
  ['http_proxy', 'https_proxy', 'all_proxy', 'no_proxy']
    .flatMap((name) => [name, name.toUpperCase()])
    .map((name) => [name, '']),
)

const run = async (line: string, env: Readonly<Record<string, string>> = {}) => {
  const { exitCode, stdout, stderr } = await preflight(line.split(' '), {
    env: {
      ...withoutProxies,
      RESTATE_AUTH_TOKEN: token,
      RESTATE_CLI_CONFIG_HOME: folder,
      RESTATE_PREFLIGHT_CONNECT_TIMEOUT: '60s',
      RESTATE_PREFLIGHT_RPC_TIMEOUT: '60s',
      ...env,
    },
  })
  return { exitCode, text: `${stdout}${stderr}`.replaceAll(/\s+/g, ' ') }
}
const ending = (exitCode: number, text: string) => ({
  exitCode,
  text: expect.stringContaining(text) as unknown,
})

const serve = (server: Server): Promise<string> => {
  onTestFinished(() => void server.close())
  return listen(server)
}
const serveNothing = (): Promise<string> =>
  serve(createServer().on('connection', (socket) => socket.destroy()))

describe('--environment', () => {
  const env = { RESTATE_AUTH_TOKEN: '', RESTATE_ENVIRONMENT: 'other' }
  beforeAll(() =>
    writeFile(
      join(folder, 'config.toml'),
      `[prod]\nadmin_base_url = "${adminUrl}"\nbearer_token = "${token}"\n`,
    ),
  )

  it.each(['check --environment prod', 'can-i remove deployment --unused -e prod -y', '-y -e prod status'])(
    'uses the URL and the token of the environment in "%s"',
    async (line) => expect(await run(line, env)).toEqual(ending(0, adminUrl)),
  )

  it('is an input of the action', async () => {
    await cp(join(folder, 'config.toml'), join(folder, '.config/restate/config.toml'))
    vi.stubEnv('HOME', folder)
    onTestFinished(() => void vi.unstubAllEnvs())
    const inputs = { version: inject('tarball'), environment: 'prod' }
    const { exitCode, logs } = await runAction(await readAction(), inputs, inject('installation'))
    expect({ exitCode, text: Object.values(logs).join() }).toEqual(ending(0, adminUrl))
  })

  it.each([
    ['', true],
    ['bearer_token = "wrong"', false],
  ])('suggests a new login only if the token is from a login (%j)', async (line, isSuggested) => {
    const file = join(folder, 'cloud.toml')
    await writeFile(
      file,
      `[global.cloud]\naccess_token = "expired"\n[prod]\nenvironment_type = "cloud"\nadmin_base_url = "${adminUrl}"\n${line}`,
    )
    const { exitCode, text } = await run('check -e prod', { ...env, RESTATE_CLI_CONFIG: file })
    expect([exitCode, text.includes('restate cloud login')], text).toEqual([3, isSuggested])
  })

  it('asks no other cluster if the name is wrong', async () => {
    expect(await run('verify -e prd', env)).toEqual(ending(2, 'no environment "prd"'))
  })

  it('does not send the token to another URL', async () => {
    const other = await serve(createServer(admin))
    expect(await run(`check -e prod --admin-url ${other}`, env)).toEqual(ending(3, 'no token was sent'))
  })
})

describe('TLS in front of the Admin API', () => {
  const authority = createAuthority()
  const ca = () => `--tls-ca ${folder}/proxy-ca.pem`
  beforeAll(() => writeFile(join(folder, 'proxy-ca.pem'), authority.cert))
  const serveTls = async (options: object) => `https://${await serve(createTlsServer(options, admin))}`
  const valid = { name: 'admin', hosts: ['127.0.0.1'] }
  // As in Restate's CDK.
  const forAnotherHost = { name: 'restate.example.com' }
  const withAnyHost = async (url: string) => {
    const config = join(folder, 'any-host.json')
    await writeFile(config, JSON.stringify({ clusters: { shop: { adminUrl: url, tls: { anyHost: true } } } }))
    return run(`check --admin-url ${url} ${ca()} --config ${config} --cluster shop`)
  }

  it('has its own fix for each error', async () => {
    const expired = { ...valid, validFrom: new Date('2020-01-01'), validTo: new Date('2021-01-01') }
    for (const [url, fix] of [
      [adminUrl.replace('http', 'https'), 'Use http:// in the URL'],
      [await serveTls(createAuthority('other').issue(valid)), 'Pass the CA certificate'],
      [await serveTls(authority.issue(forAnotherHost)), '`tls.anyHost: true`'],
      [await serveTls(authority.issue(expired)), 'Renew the certificate'],
      [await serveTls({ ...authority.issue(valid), requestCert: true }), 'Pass a client certificate'],
    ] as const)
      expect.soft(await run(`check --admin-url ${url} ${ca()}`)).toEqual(ending(3, fix))
  })

  it('passes with tls.anyHost, but not with a certificate of another CA', async () => {
    const url = await serveTls(authority.issue(forAnotherHost))
    expect(await withAnyHost(url)).toEqual(ending(0, '✓ shop'))
    const foreign = await serveTls(createAuthority('other').issue(forAnotherHost))
    expect(await withAnyHost(foreign)).toEqual(ending(3, 'not trusted'))
  })
})

describe('--proxy', () => {
  /** Passes plain requests to the Admin API, whatever their host is, and opens tunnels to ports of this machine. */
  const startProxy = async (server: HttpServer = createServer()) => {
    const seen: IncomingMessage['headers'][] = []
    server.on('request', (request, response) => {
      seen.push(request.headers)
      admin(Object.assign(request, { url: new URL(request.url ?? '').pathname }), response)
    })
    server.on('connect', ({ url = '', headers }, socket) => {
      seen.push(headers)
      socket.write('HTTP/1.1 200 OK\r\n\r\n')
      pipeline(socket, connect(Number(url.split(':')[1]), '127.0.0.1'), socket, () => undefined)
    })
    return { host: await serve(server), seen }
  }

  it('tunnels TLS, so that the proxy sees its own password but not the token', async () => {
    const authority = createAuthority()
    await writeFile(join(folder, 'ca.pem'), authority.cert)
    const target = await serve(
      createTlsServer(authority.issue({ name: 'admin', hosts: ['127.0.0.1'] }), admin),
    )
    const { host, seen } = await startProxy()
    const line = `check --admin-url https://${target} --proxy me:pa55@${host}`
    expect(await run(`${line} --tls-ca ${folder}/ca.pem`)).toEqual(ending(0, target))
    expect(seen[0]).toMatchObject({ 'proxy-authorization': `Basic ${btoa('me:pa55')}` })
    expect(JSON.stringify(seen)).not.toContain(token)
    const untrusted = await run(`${line} -o json`)
    expect(untrusted).toEqual(ending(3, 'RP2421'))
    expect(untrusted.text).not.toContain('pa55')
  })

  it.each([
    ['http', '127.0.0.1', '127.0.0.1', 0],
    ['https', '127.0.0.1', '127.0.0.1', 0],
    ['https', 'localhost', 'localhost', 0],
    ['http', '127.0.0.1', 'localhost', 3],
    ['https', '127.0.0.1', '127.0.0.2', 3],
    ['https', 'localhost', '127.0.0.1', 3],
  ])(
    'reads %s through https://%s with a certificate for %s: exit %i',
    async (scheme, name, certified, code) => {
      const authority = createAuthority()
      await writeFile(join(folder, 'ca.pem'), authority.cert)
      const secured = () => createTlsServer(authority.issue({ name: 'admin', hosts: ['127.0.0.1'] }), admin)
      const target = scheme === 'https' ? await serve(secured()) : await serveNothing()
      const { host, seen } = await startProxy(
        createTlsServer(authority.issue({ name: 'proxy', hosts: [certified] })),
      )
      const proxy = `https://${host.replace('127.0.0.1', name)}`
      const line = `check --admin-url ${scheme}://${target} --proxy ${proxy} --tls-ca ${folder}/ca.pem --settle 0`
      expect(await run(line)).toEqual(ending(code, code === 0 ? target : 'certificate'))
      expect(seen.length > 0).toBe(code === 0)
    },
  )

  it('is also the way of a collector, with the certificate and the token of the run', async () => {
    const authority = createAuthority()
    await writeFile(join(folder, 'own-ca.pem'), authority.cert)
    await writeFile(join(folder, 'own.yaml'), 'plugins: [./own.mjs]')
    await writeFile(
      join(folder, 'own.mjs'),
      `import { defineCheck, defineFact, definePlugin } from 'restate-preflight'
      export default definePlugin('own', [defineCheck({ id: 'own/rule', should: 'it holds', severity: 'high', settleMs: 0,
        facts: { read: defineFact('own.read', ({ http }) => http.json('/services')) },
        run: ({ facts, report }) => report('Saw ' + facts.read.services[0].name) })])`,
    )
    // Nothing listens at this address: only the proxy leads to the server.
    const target = await serve(
      createTlsServer(authority.issue({ name: 'admin', hosts: ['127.0.0.2'] }), admin),
    )
    const url = `https://${target.replace('127.0.0.1', '127.0.0.2')}`
    const { host, seen } = await startProxy()
    expect(
      await run(
        `check own --config ${folder}/own.yaml --admin-url ${url} --proxy ${host} --tls-ca ${folder}/own-ca.pem`,
      ),
    ).toEqual(ending(1, `Saw ${service().name}`))
    expect(JSON.stringify(seen)).not.toContain(token)
  })

  it('follows the variables only with env, and names the flag otherwise', async () => {
    const { host, seen } = await startProxy()
    const [line, env] = [`check --admin-url ${await serveNothing()}`, { HTTP_PROXY: host }]
    expect(await run(line, env)).toEqual(ending(3, 'HTTP_PROXY is set, but only used with --proxy env'))
    expect(
      await run(`check --admin-url ${adminUrl} --proxy env`, { ...env, NO_PROXY: '127.0.0.1' }),
    ).toMatchObject({ exitCode: 0 })
    expect(seen).toEqual([])
    expect(await run(`${line} --proxy env`, env)).toMatchObject({ exitCode: 0 })
  })

  it.each([
    ['http', 'HTTP_PROXY', '10.0.0.0/8, 127.0.0.0/8', false],
    ['http', 'HTTP_PROXY', '10.0.0.0/8,fd00::/8', true],
    ['https', 'HTTP_PROXY', '', false],
    ['https', 'ALL_PROXY', '', true],
    ['http', 'all_proxy', '', true],
  ])(
    "selects the way of Restate's CLI for %s with %s and NO_PROXY=%s",
    async (scheme, name, noProxy, isUsed) => {
      let connections = 0
      const proxy = await serve(
        createServer((_, response) => response.writeHead(403).end())
          .on('connect', (_, socket) => socket.end('HTTP/1.1 403 Forbidden\r\n\r\n'))
          .on('connection', () => connections++),
      )
      const url = `${scheme}://${await serveNothing()}`
      const env = { [name]: `http://${proxy}`, NO_PROXY: noProxy }
      await execa(restateBinary(), ['deployments', 'list'], {
        env: { ...env, HOME: folder, RESTATE_ADMIN_URL: url },
        extendEnv: false,
        reject: false,
        timeout: 60_000,
      })
      const ofRestate = connections
      await run(`check --admin-url ${url} --proxy env --settle 0`, env)
      expect([ofRestate > 0, connections > ofRestate]).toEqual([isUsed, isUsed])
    },
  )

  it('is a setting of a cluster, whose password is not printed', async () => {
    const config = join(folder, 'preflight.json')
    const cloud = { adminUrl: await serveNothing(), proxy: `me:pa55@${(await startProxy()).host}` }
    await writeFile(config, JSON.stringify({ clusters: { cloud } }))
    expect(await run(`check --config ${config}`)).toMatchObject({ exitCode: 0 })
    expect(await run(`config print --config ${config}`)).toEqual(ending(0, '***@127.0.0.1'))
  })

  it('ends if the proxy never opens the tunnel, or is not an HTTP proxy', async () => {
    const silent = await serve(
      createServer().on('connect', (_, socket) => socket.on('error', () => undefined)),
    )
    const line = `check --admin-url https://${await serveNothing()} --rpc-timeout 1s --settle 0 --proxy`
    expect(await run(`${line} ${silent}`)).toEqual(ending(3, 'no response within 1s'))
    expect(await run(`${line} ftp://${silent}`)).toEqual(ending(2, 'Invalid proxy in --proxy'))
  })
})

it('reaches the Admin API through a Unix socket', async () => {
  const url = `unix:${folder}/admin.sock`
  expect(await run(`check --admin-url ${url}`)).toEqual(ending(3, 'no such socket'))
  await using server = createServer(admin).listen(join(folder, 'admin.sock'))
  await once(server, 'listening')
  expect(await run(`can-i remove deployment --unused --admin-url ${url}`)).toEqual(ending(0, url))
})

it.each([
  ['HTTP/2', () => createHttp2Server()],
  ['HTTP/1.1', () => createServer()],
])('reads the manifest of a copy over %s, and sends it no token', async (_, create: () => Server) => {
  const services = [{ name: 'Mail', ty: 'SERVICE', handlers: [{ name: 'send' }] }]
  const discover: RequestListener = ({ url, headers }, response) =>
    url === '/api/discover' && headers.authorization === undefined
      ? response.end(
          JSON.stringify({
            protocolMode: 'REQUEST_RESPONSE',
            minProtocolVersion: 5,
            maxProtocolVersion: 6,
            services,
          }),
        )
      : response.writeHead(404).end()
  const empty = await simulate({ services: { deployments: [], services: [] }, adminToken: token })
  onTestFinished(() => empty.stop())
  const line = `can-i register --admin-url ${empty.adminUrl} --manifest http://${await serve(create().on('request', discover))}`
  expect(await run(`${line}/api`)).toEqual(ending(0, 'this manifest of Mail'))
  expect(await run(line)).toEqual(ending(3, 'Add the path'))
})
