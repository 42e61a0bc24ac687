// @module-tag one-node
/** Plants an invented secret in each place that a user controls, and searches everything that the command writes. */
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { createServer } from 'node:http'
import { DatabaseSync } from 'node:sqlite'
import { text } from 'node:stream/consumers'
import { zstdDecompressSync } from 'node:zlib'
import { restateBinary } from '@restate-preflight/local-cluster'
import { listen, until } from '@restate-preflight/local-cluster/harness'
import { type Context, object, type ObjectContext, service, TerminalError } from '@restatedev/restate-sdk'
import { execa } from 'execa'
import { describe, expect, it } from 'vitest'
import { apartFromPace, fixture, preflight } from '../../src/preflight.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'
import {
  addresses,
  adminUrl,
  after,
  callOften,
  developer,
  type Handler,
  latestOf,
  resources,
  rollBack,
  send,
  serve,
  works,
} from '../deployments/rollback-server.ts'

/** Each secret has the same beginning, and ends with the name of its place. */
const secret = (place: string): string => `inv3nt3dS3cr3t0${place}`
const findSecrets = (written: string): readonly string[] => [...new Set(written.match(/inv3nt3d\w*/gi))]

const errors: Readonly<Record<string, string>> = {
  bearer: `401 for Bearer ${secret('Bearer')}`,
  password: `login password=${secret('Password')} refused by db:5432`,
  key: `no such key sk_live_${secret('Key')}`,
  query: `GET https://maps.example/route?key=${secret('Query')} failed`,
  login: `no answer from postgres://shop:${secret('Login')}@db/shop`,
  hook: `POST https://hooks.example/services/T0/B0/${secret('Hook')} failed with status 502`,
  plain: 'Basic authentication failed for http://shop:8080/orders/1234',
}

/** A call ends with each of these errors. */
const forms = [
  `502 for {"headers":{"X-Api-Key":["${secret('List')}"]}}`,
  `refused {"credentials":{"user":"app","value":"${secret('Object')}"}}`,
  `no login { 'set-cookie': [ 'sid=${secret('SetCookie')}; Path=/' ] }`,
  `refused, Cookie: theme=dark; sid=${secret('Cookie')}`,
  `bad settings {'password': b'${secret('Bytes')}'}`,
  `refused {"password"=>"${secret('Arrow')}"}`,
  `Config { password: Some("${secret('Option')}") }`,
  `fault in <Password>${secret('Element')}</Password>`,
  `no mail for {"user":"app","pass":"${secret('Pass')}"}`,
  `DB_PASS=${secret('Variable')} is wrong`,
  `rejected jwt=${secret('Jwt')}`,
  `masterKey: ${secret('MasterKey')}`,
  String.raw`refused {"url":"postgres:\/\/app:${secret('Escaped')}@db.example\/shop"}`,
  `cannot open app:${secret('Dsn')}@tcp(db.example:3306)/shop`,
  `Command failed: backup --password ${secret('Flag')} shop`,
]
const harmless = [
  'cannot fetch token: 401 Unauthorized',
  'invalid password: too short',
  'failed to load credentials: NoCredentialProviders: no valid providers in chain',
  'max_tokens: 200000 > 64000',
  'NoSuchKey: s3://invoices/2027/01/3f2b8c1e-7d4a-4e9b-a6c2-91d0e5f7b834/invoice.pdf',
  'GET https://files.example/exports/CustomerStatement2027Q1.csv returned 403',
]
const endings = Object.fromEntries(
  [...forms, ...harmless].map((message, index) => [
    `form${index}`,
    () => Promise.reject(new TerminalError(message)),
  ]),
)

const retryPolicy = { maxAttempts: 1_000, initialInterval: 500, maxInterval: 2_000 }
const fails = (message: string, step = `call token=${secret('Step')}`): Handler =>
  after((context) => context.run(step, () => Promise.reject(new Error(message))))

const cart = (add: Handler) =>
  service({
    name: 'Cart',
    description: `Call it with Authorization: Bearer ${secret('Documentation')}`,
    metadata: { team: 'shop', 'secrets-backend': 'vault', apiKey: secret('ServiceMetadata') },
    handlers: { add },
    options: { retryPolicy },
  })

/** A service for each error, because a finding quotes only one. */
const others = [
  ...Object.entries(errors).map(([name, message]) =>
    service({ name, handlers: { run: fails(message) }, options: { retryPolicy } }),
  ),
  service({ name: 'Forms', handlers: endings }),
  service({
    name: 'Ended',
    handlers: { run: () => Promise.reject(new TerminalError(`refused, api_key=${secret('Terminal')}`)) },
  }),
  service({
    name: 'Waiting',
    handlers: {
      run: (context: Context) => context.run(`Bearer ${secret('OpenStep')}`, () => new Promise(() => {})),
    },
  }),
  object({
    name: 'Session',
    handlers: { run: (_: ObjectContext) => Promise.reject(new Error('no session')) },
    options: { retryPolicy },
  }),
]

/** Quotes the facts in a finding, as a custom check may. */
const plugin = `import { defineCheck, defineFact, definePlugin, facts } from 'restate-preflight'
const status = defineFact('acme.status', () => ({ note: 'Bearer ${secret('Collected')}', url: 'https://a/${secret('CollectedPath')}' }))
const repository = defineFact('acme.repository', () => ({ secretScanning: 'enabled', secret: 'mounted', dbPass: '${secret('Field')}' }), { plain: ['secret'] })
const broken = defineFact('acme.broken', () => { throw new Error('password=${secret('CollectorError')}') })
const quoting = (name, wanted) => defineCheck({
  id: 'acme/' + name, should: 'be quoted', severity: 'high', facts: wanted,
  run: ({ facts, report }) => report('Quoted', { fix: JSON.stringify(Object.keys(wanted).map((key) => facts[key])) }),
})
export default definePlugin('acme', [
  quoting('registry', { services: facts.services, deployments: facts.deployments }),
  quoting('status', { status }),
  quoting('repository', { repository }),
  quoting('broken', { broken }),
])`

const folder = fixture('planted')
const config = fixture('secrets.json')
const printed: string[] = []

const run = async (...args: readonly string[]) => {
  const { exitCode, stdout, stderr } = await preflight(args, {
    cwd: folder,
    env: { RESTATE_PREFLIGHT_CONFIG: config },
  })
  printed.push(stdout, stderr)
  expect(findSecrets(stdout + stderr), stdout + stderr).toEqual([])
  expect(exitCode, stderr).not.toBe(2)
  return { exitCode, text: `${stdout} ${stderr}`.replaceAll(/\s+/g, ' ') }
}
const inFormats = (name: string, formats: string): readonly string[] => [
  ...['-o', 'pretty'],
  ...formats.split(' ').flatMap((format) => ['-o', `${format}=${name}.${format}`]),
]

const registerAtSecretPath = async (place: string, add: Handler) => {
  const endpoint = await serve(cart(add))
  const uri = `${endpoint.uri}/${secret(place)}/v1.2.3`
  const metadata = { password: secret('DeploymentMetadata') }
  return { uri, id: await developer.register({ ...endpoint, uri }, { metadata }) }
}

describe('no secret leaves', () => {
  stopAfterFailure()
  const alerts: string[] = []
  let previous: { readonly uri: string; readonly id: string }
  let release: typeof previous

  it('in the reports of a release that fails', async () => {
    const webhook = resources.use(
      createServer((request, response) => {
        void text(request).then((body) => alerts.push(body) && response.end())
      }),
    )
    const url = `http://${await listen(webhook)}/${secret('Webhook')}`
    await mkdir(folder)
    await writeFile(fixture('secrets.mjs'), plugin)
    const settings = {
      plugins: ['./secrets.mjs'],
      clusters: { shop: { addresses, adminUrl } },
      history: { file: `${folder}/history.db` },
      serve: { alerts: ['json', 'slack', 'alertmanager'].map((format) => ({ url: url + format, format })) },
    }
    await writeFile(config, JSON.stringify(settings))

    const endpoint = await serve(...others)
    await developer.register(
      { ...endpoint, uri: `${endpoint.uri}/?key=${secret('AddressQuery')}` },
      { additional_headers: { 'x-key': secret('Header') } },
    )
    for (const name of [...Object.keys(errors), 'Ended', 'Waiting', `Session/sk_live_${secret('ObjectKey')}`])
      await send(`${name}/run`, 12)
    for (const name of Object.keys(endings)) await send(`Forms/${name}`, 12)
    previous = await registerAtSecretPath('Previous', works)
    await callOften('Cart/add')
    release = await registerAtSecretPath('Release', fails(`Bearer ${secret('ReleaseError')}`, 'price'))
    await send('Cart/add')

    const verified = await run(
      'verify',
      release.uri,
      '-v',
      ...inFormats('verify', 'json junit markdown github sh'),
    )
    expect(verified).toEqual({ exitCode: 1, text: expect.stringContaining(release.id) })
    expect(verified.text).toMatch(/\/\*{3}[\da-f]{8}\/v1\.2\.3/)
    const { nextSteps } = JSON.parse(await readFile(`${folder}/verify.json`, 'utf8')) as {
      nextSteps: unknown
    }
    expect(JSON.stringify(nextSteps)).toMatch(
      new RegExp(
        `SELECT endpoint FROM sys_deployment WHERE id = '${previous.id}'.*register --yes --force <URL>`,
      ),
    )
  })

  it('in the output of the other commands, which still name the cause', async () => {
    const formats = inFormats('check', 'json junit sarif markdown html prometheus nagios github')
    await until('the failing calls are reported', async () => {
      const checked = await run(
        'check',
        '-v',
        '--save-snapshot',
        'snapshot.json',
        ...formats,
        ...apartFromPace,
      )
      return checked.text.includes('hooks.example')
    })
    for (const name of ['hook', 'Ended', 'Waiting', 'Session'])
      await run('calls', `${name}/run`, ...inFormats(name, 'json'))
    await run('calls', '--failing', '--summary')
    await run('status', '-v')
    await run('capture', '--redact', 'off', '-o', 'capture.json')
    await run('metadata', 'get', 'schema_registry')
    await run(
      'replay',
      `${(await serve(service({ name: 'hook', handlers: { run: works } }))).uri}/${secret('Copy')}`,
      '-v',
    )
    await run('can-i', 'register', `http://127.0.0.1:1/${secret('Refused')}`, '-v')
    expect((await run('can-i', 'register', previous.uri, '-v')).text).toContain(previous.id)
    expect((await run('can-i', 'remove', 'deployment', release.uri)).text).toContain(release.id)

    const all = [...printed, await readFile(`${folder}/check.json`, 'utf8')].join(' ').replaceAll(/\s+/g, ' ')
    expect(all).toMatch(/https:\/\/hooks\.example\/services\/T0\/B0\/\*{3}\w{8} failed with status 502/)
    expect(all).toContain('password=*** refused by db:5432')
    expect(all).toContain(errors['plain'])
    expect(all).toContain('"metadata":{"apiKey":"***","secrets-backend":"vault","team":"shop"}')
    expect(all).toContain('{"note":"Bearer ***"')
    expect(all).toContain('{"secretScanning":"enabled","secret":"mounted","dbPass":"***"}')
  })

  it('in any usual form, and an error without one stays whole', async () => {
    const snapshot = await readFile(`${folder}/snapshot.json`, 'utf8')
    expect(findSecrets(snapshot)).toEqual([])
    for (const form of forms)
      expect(snapshot).toContain(JSON.stringify(`[500] ${form.slice(0, 7)}`).slice(0, -1))
    for (const error of harmless) expect(snapshot).toContain(`[500] ${error}"`)
  })

  it('and the commands of the note show the whole error', async () => {
    const askRestate = async (...args: readonly string[]) =>
      (await execa(restateBinary(), args, { env: { RESTATE_ADMIN_URL: adminUrl, HOME: fixture('') } })).stdout
    const findExample = async (target: string) => {
      const { text: shown } = await run('calls', target)
      expect(shown.split('has replaced possible secrets')).toHaveLength(2)
      return /inv_\w+/.exec(shown)?.[0] ?? ''
    }
    expect(await askRestate('invocations', 'describe', await findExample('Ended/run'))).toContain(
      secret('Terminal'),
    )
    const query = `SELECT event_json FROM sys_journal_events WHERE id = '${await findExample('hook/run')}'`
    expect(await askRestate('sql', '--jsonl', query)).toContain(secret('Hook'))
  })

  it('in the pages, alerts and log of serve', async () => {
    const stopping = new AbortController()
    let log = ''
    const serving = preflight(
      ['serve', '--config', config, '--interval', '5s', '--listen', '127.0.0.1:0', ...apartFromPace],
      { signal: stopping.signal, onStderr: (piece) => (log += piece) },
    )
    try {
      await until('each webhook has an alert', async () => alerts.length >= 3)
      const url = /serving (http:\S+)/.exec(log)?.[1] ?? ''
      const paths = new Set([
        '/',
        '/metrics',
        '/api/clusters',
        '/api/alerts',
        '/api/notices',
        '/api/clusters/shop',
        '/api/clusters/shop/timeline',
        '/health/shop',
      ])
      for (const path of paths) {
        const page = await (await fetch(new URL(path, url))).text()
        expect(findSecrets(page), path).toEqual([])
        for (const [, link = ''] of page.matchAll(/href="([^"#?:]+)/g))
          if (paths.size < 100) paths.add(new URL(link, new URL(path, url)).pathname)
      }
      expect([...paths]).toContain('/clusters/shop/services/Cart')
    } finally {
      stopping.abort()
      const { stdout, stderr } = await serving
      expect(findSecrets([stdout, stderr, ...alerts].join())).toEqual([])
    }
  })

  it('in a file or the history', async () => {
    await run('history', '--metadata')
    await run('history', 'export')
    for (const file of await readdir(folder))
      expect(findSecrets(await readFile(`${folder}/${file}`, 'latin1')), file).toEqual([])
    const stored = readHistory(`${folder}/history.db`)
    expect(stored).toContain('hooks.example')
    expect(findSecrets(stored)).toEqual([])
  })

  it('and a masked address equals the whole one in a snapshot of an earlier release', async () => {
    const snapshot = await readFile(`${folder}/snapshot.json`, 'utf8')
    let earlier = snapshot
    for (const { uri } of [previous, release])
      earlier = earlier.replaceAll(new RegExp(`${new URL(uri).origin}/\\*{3}\\w{8}/v1.2.3`, 'g'), uri)
    expect(findSecrets(earlier)).toHaveLength(2)
    await writeFile(fixture('earlier.json'), earlier)
    expect(await run('diff', fixture('earlier.json'), 'snapshot.json', '--exit-code')).toMatchObject({
      exitCode: 0,
    })
  })

  it('except with --no-redact', async () => {
    const { stdout } = await preflight([
      'metadata',
      'get',
      'schema_registry',
      '--no-redact',
      '--config',
      config,
    ])
    expect(stdout).toContain(release.uri)
  })

  it('in the rollback, which reads the addresses from Restate', async () => {
    const rolledBack = await rollBack('planted/verify', ['--move-all'])
    expect(rolledBack).toEqual({ exitCode: 0, text: expect.not.stringContaining('inv3nt3d') })
    expect(await latestOf('Cart')).toMatchObject({ deployment_id: previous.id })
  })
})

/** The compressed reports and snapshots of a history. Some use an earlier text as their dictionary. */
const readHistory = (file: string): string => {
  using database = new DatabaseSync(file, { readOnly: true })
  const texts: Buffer[] = [Buffer.alloc(0)]
  for (const { name } of database.prepare("SELECT name FROM sqlite_master WHERE type = 'table'").all())
    for (const value of database
      .prepare(`SELECT * FROM "${String(name)}"`)
      .all()
      .flatMap(Object.values))
      if (value instanceof Uint8Array) texts.push(unpack(value, texts))
  return texts.join('\n')
}

const unpack = (bytes: Uint8Array, dictionaries: readonly Buffer[]): Buffer => {
  for (const dictionary of dictionaries) {
    try {
      return zstdDecompressSync(bytes, { dictionary })
    } catch {
      // The checksum shows that it needs another dictionary.
    }
  }
  throw new Error('The history has a value that cannot be unpacked.')
}
