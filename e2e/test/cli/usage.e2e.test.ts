// @module-tag commands
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createServer as createHttpServer } from 'node:http'
import { createServer as createTcpServer } from 'node:net'
import { createServer as createTlsServer } from 'node:tls'
import { mkdir, mkdtemp, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { findFreePorts } from '@restate-preflight/local-cluster'
import { listen } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { describe, expect, it } from 'vitest'
import { binary, check, fixture, preflight } from '../../src/preflight.ts'

describe('a check with a wrong address', () => {
  it.each(['http://', 'ftp://127.0.0.1:5122', '127.0.0.1:99999', 'http://exa mple:5122'])(
    'refuses the malformed %j',
    async (address) => {
      const { exitCode, stderr, stdout } = await preflight(['check', '-s', address])
      expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' })
      expect(stderr).toContain('RP1001')
    },
  )

  it('reports that nothing listens', async () => {
    const [port] = await findFreePorts(1)
    const report = await check(`127.0.0.1:${port}`)
    expect(report).toMatchObject({ verdict: 'inconclusive', gate: { exitCode: 3 }, findings: [] })
    expect(report.errors.map(({ code }) => code)).toEqual(['RP2101'])
  })

  it('reports that something other than Restate listens', async () => {
    const server = createHttpServer((_, response) => response.end('hello'))
    const address = await listen(server)
    const report = await check(address)
    expect(report).toMatchObject({ verdict: 'inconclusive', gate: { exitCode: 3 } })
    expect(report.errors.map(({ code }) => code)).toEqual(['RP2301'])
    server.close()
  })

  it('gives up if a server accepts connections and never answers', async () => {
    const server = createTcpServer(() => {})
    const address = await listen(server)
    const report = await check(address, { args: ['--rpc-timeout', '1s', '--connect-timeout', '1s'] })
    expect(report).toMatchObject({ verdict: 'inconclusive', gate: { exitCode: 3 } })
    expect(['RP2103', 'RP3001']).toContain(report.errors[0]?.code)
    server.close()
  })
})

describe('TLS', () => {
  it('is detected if the address says http', async () => {
    const server = createTlsServer(
      {
        key: await readFile(fixture('tls/server.key')),
        cert: await readFile(fixture('tls/server.pem')),
        ALPNProtocols: ['h2'],
      },
      () => {},
    )
    server.on('tlsClientError', () => {})
    const address = await listen(server)
    const report = await check(`http://${address}`, { args: ['--rpc-timeout', '2s'] })
    expect(report).toMatchObject({ verdict: 'inconclusive', gate: { exitCode: 3 } })
    expect(report.errors.map(({ code }) => code)).toEqual(['RP2206'])
    server.close()
  })
})

describe('invalid usage', () => {
  const cases: readonly (readonly [string, readonly string[], string, string])[] = [
    ['an unknown command', ['chek'], 'RP1007', 'Did you mean "check"'],
    ['an unknown flag', ['check', '--fail-onn', 'low'], 'RP1007', '--fail-onn'],
    ['an unknown severity', ['check', '--fail-on', 'hihg'], 'RP1007', 'high'],
    ['an unknown check', ['check', 'health/node-alvie'], 'RP1002', 'health/node-alive'],
    ['an unknown profile', ['check', 'pre-deplyo'], 'RP1003', 'pre-deploy'],
    ['an unknown format', ['check', '-o', 'pdf'], 'RP1007', 'pretty'],
    ['a missing configuration', ['check', '--config', 'nowhere.yaml'], 'RP1005', 'nowhere.yaml'],
    ['an unknown check to explain', ['explain', 'health/nod-alive'], 'RP1002', 'health/node-alive'],
  ]
  it.each(cases)('%s is reported with a code and the nearest valid word', async (_, args, code, hint) => {
    const { exitCode, stderr, stdout } = await preflight(args)
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' })
    expect(stderr).toContain(code)
    expect(stderr).toContain(hint)
  })

  const broken: readonly (readonly [string, string, string])[] = [
    ['missing.json', '{ "plugins": ["./not-there.ts"] }', 'RP1101'],
    ['package.json-missing.json', '{ "plugins": ["@acme/not-installed"] }', 'RP1101'],
    ['mistake.json', '{ "failOm": "low" }', 'RP1004'],
    ['unparsable.yaml', 'plugins: [', 'RP1005'],
  ]
  it('does not include arguments after a flag that can be repeated', async () => {
    const [port] = await findFreePorts(1)
    const { exitCode, stdout } = await preflight(['can-i', 'stop', '-s', `127.0.0.1:${port}`, 'n2'])
    expect(stdout).toMatch(/^\? Unknown: the metadata could not be read/)
    expect(exitCode).toBe(3)
  })

  it.each(broken)('a configuration %s is refused before anything is read', async (name, text, code) => {
    const file = fixture(name)
    await writeFile(file, text)
    const { exitCode, stderr, stdout } = await preflight(['check', '--config', file])
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' })
    expect(stderr).toContain(code)
  })

  it('a plugin that hangs during import is given up', async () => {
    await writeFile(fixture('hangs.mjs'), 'for (;;);')
    const file = fixture('hangs.json')
    await writeFile(file, '{ "plugins": ["./hangs.mjs"] }')
    const { exitCode, stderr } = await preflight(['check', '--config', file])
    expect(exitCode).toBe(2)
    expect(stderr).toContain('RP1103')
  })
})

describe('an interrupted check', () => {
  it.each([
    ['SIGINT', 130],
    ['SIGTERM', 143],
  ] as const)('by %s prints the partial report and exits with %i', async (signal, code) => {
    const server = createTcpServer(() => {})
    const address = await listen(server)
    const connected = once(server, 'connection', { signal: AbortSignal.timeout(60_000) })
    const deadlines = ['--connect-timeout', '30s', '--rpc-timeout', '30s']
    const child = spawn(binary(), ['check', '-s', address, '-o', 'json', ...deadlines])
    let stdout = ''
    child.stdout.on('data', (chunk: Buffer) => {
      stdout += chunk.toString()
    })
    await connected
    child.kill(signal)
    const [exitCode] = (await once(child, 'exit')) as [number | null]
    expect(exitCode).toBe(code)
    expect(JSON.parse(stdout)).toMatchObject({
      run: { aborted: true },
      verdict: 'inconclusive',
      gate: { passed: false, exitCode: code },
    })
    server.close()
  })
})

describe('help and version', () => {
  it('are available', async () => {
    const help = await preflight(['--help'])
    expect(help.exitCode).toBe(0)
    expect(help.stdout).toContain('CHECK A CLUSTER\n  check ')
    const version = await preflight(['--version'])
    expect(version).toMatchObject({ exitCode: 0 })
    expect(version.stdout).toMatch(/restate-preflight\/\d+\.\d+\.\d+/)
    // The launcher prints the first one, and oclif the second one.
    expect((await preflight(['version'])).stdout).toBe(version.stdout)
  })

  it('start with the three uses', async () => {
    const { exitCode, stdout } = await preflight([])
    expect(exitCode).toBe(0)
    expect(stdout.match(/(?<=\$ restate-preflight )\S+/g)).toEqual([
      'gate',
      'check',
      'plugin',
      'check',
      'can-i',
    ])
  })

  it('show only the flags of one question of can-i', async () => {
    const { stdout } = await preflight(['can-i', 'remove', 'deployment', '--help'])
    expect(stdout).toMatch(/--wait[^]*--admin-url/)
    expect(stdout).not.toMatch(/--zone|--force|--server/)
    expect(stdout).toMatch(/--unused +list all/)
  })

  it.each([
    ['can-i', 'Name the question'],
    ['can-i -s n1:5122 stop n2', 'Name the question directly after can-i'],
    ['can-i registr cart', 'Did you mean "register"?'],
    ['can-i stop n1 --to 1.8.1', 'Unknown flag --to'],
    ['can-i register a b', 'Unexpected argument: b'],
    ['can-i remove dp_14PakR9lxGsMWSZRReIWuYh', 'can-i remove deployment dp_14PakR9lxGsMWSZRReIWuYh'],
    ['can-i remove deployments', 'Name the deployment'],
    ['help chek', 'Did you mean "check"?'],
    ['baseline write', 'Unknown command "baseline write"'],
  ])('are not shown for %s, which is invalid', async (line, message) => {
    const outcome = await preflight(line.split(' '))
    expect(outcome).toEqual({ exitCode: 2, stdout: '', stderr: expect.stringContaining(message) })
  })

  it('are not shown for checks, which lists the checks', async () => {
    expect((await preflight(['checks'])).stdout).toContain('health/node-alive')
  })

  it('are also available through npx', async () => {
    const { stdout } = await execa('npx', ['--no', 'restate-preflight', 'version'], { cwd: fixture('.') })
    expect(stdout).toMatch(/\d+\.\d+\.\d+/)
  })
})

it('begins the help with examples, and keeps flags out of usage lines', async () => {
  expect((await preflight(['--help'])).stdout).toMatch(/^(?:.+\n)+\nEXAMPLES\n(?: {2}\$ .+\n){3}\n/)
  for (const command of ['check', 'version', 'can-i', 'can-i stop'])
    expect((await preflight([...command.split(' '), '--help'])).stdout).toMatch(/^(?:.+\n)+\nEXAMPLES\n/)
  const headings = (await preflight(['gate', '--help'])).stdout.split(/\n\n(?=[A-Z ]+\n)/)
  expect(headings.at(-1)).toMatch(/^ADVANCED FLAGS\n[^]*--tls-key/)
  expect((await preflight(['verify', '--help'])).stdout).toContain(
    'verify [DEPLOYMENT] [FLAGS] [-- COMMAND]\n',
  )
})

describe('a hint', () => {
  const staging = '{ "clusters": { "staging": { "addresses": ["127.0.0.1:9"] } } }'
  const config = 'restate-preflight.config.yaml'

  it.each([
    ['gate pre-deploy ./deploy.sh', config, staging, 2, /put it after --, for example: gate pre-deploy -- /],
    ['gate pre-deploy --', config, staging, 2, /Put it after --, for example: gate pre-deploy -- /],
    ['check staging', config, staging, 2, /use --cluster staging/],
    [
      'config print',
      'restate-preflight.yaml',
      'not: [valid',
      0,
      /restate-preflight.yaml\s+is\s+not\s+loaded/,
    ],
    ['config print --config restate-preflight.yaml', 'restate-preflight.yaml', staging, 0, /^$/],
    ['config init', '.config/restate-preflightrc.yaml', staging, 2, /already exists in .config/],
    [
      'config init',
      'package.json',
      `{ "restate-preflight": ${staging} }`,
      2,
      /already exists in package.json/,
    ],
    ['config init', 'package.json', '{ "devDependencies": { "restate-preflight": "*" } }', 0, /^$/],
  ])('fits `%s` next to %s with %s', async (line, file, text, exitCode, hint) => {
    const cwd = await mkdtemp(fixture('hint-'))
    await mkdir(dirname(join(cwd, file)), { recursive: true })
    await writeFile(join(cwd, file), text)
    expect(await preflight(line.split(' '), { cwd })).toMatchObject({
      exitCode,
      stderr: expect.stringMatching(hint),
    })
  })
})

it.each([
  ['the project that has installed it', () => fixture('init-'), /^\.\.\/node_modules\//],
  ['a folder without an installation', () => join(tmpdir(), 'preflight-init-'), /^\//],
])('config init in %s names a schema that exists', async (_, prefix, form) => {
  await using folder = await mkdtempDisposable(prefix())
  await preflight(['config', 'init'], { cwd: folder.path })
  const text = await readFile(join(folder.path, 'restate-preflight.config.yaml'), 'utf8')
  const schema = /\$schema=(.*)/.exec(text)?.[1] ?? ''
  expect(schema).toMatch(form)
  expect(await readFile(resolve(folder.path, schema), 'utf8')).toContain('enforceCustomChecks')
})

it('waiver add accepts the ID of a check, as the screen shows it', async () => {
  const cwd = await mkdtemp(fixture('waiver-'))
  const add = (id: string) => preflight(['waiver', 'add', id, '--for', '30d', '--reason', 'later'], { cwd })
  expect(await add('health/survives-node-loss')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('covers all findings of health/survives-node-loss'),
  })
  const { stdout } = await preflight(['waiver', 'list', '-o', 'json'], { cwd })
  expect(stdout).toContain('"check": "health/survives-node-loss"')
  expect(await add('health/survives-nothing')).toMatchObject({ exitCode: 2 })
})
