import { Readable } from 'node:stream'
import { describe, expect, it } from 'vitest'
import { settingsAmong, variablesIn } from '../src/read/env-settings.ts'
import { examineConfiguration } from '../src/examine/examine.ts'
import { readConfigurations } from '../src/read/read-configuration.ts'
import { isName, withoutValues } from '../src/read/secrets.ts'
import { commandWords, dumpCommand } from '../src/examine/server-command.ts'
import { findServerRefusal } from '../src/examine/server-program.ts'
import type { Server } from '../src/examine/server.ts'
import { byId, type Setting } from '../src/read/setting.ts'
import { tomlSettings } from '../src/read/toml-settings.ts'

const defaults = tomlSettings(
  `cluster-name = "localcluster"
default-retry-policy = { max-attempts = 70, exponentiation-factor = 2.0 }
bifrost.read-retry-policy = { max-attempts = 50, factor = 2.0 }
worker = { abort-timeout = "10m", size-limit = "32.0 MiB" }
client.type = "replicated"`,
  '',
)
const optional = [
  'base-dir',
  'worker.secret-key',
  'tls.cert-file',
  'tls.key-file',
  'networking.http2-adaptive-window',
]

/** Like Restate, it has optional keys, an alias, a limit and a type with a fallback, and names no key in a refusal. */
const server: Server = {
  version: async () => '1.8.1',
  dump: async (settings) => {
    const given = byId(settings)
    const known = settings.filter(
      ({ id }) => byId(defaults).has(id) || optional.includes(id) || id === 'alias',
    )
    const read = known.filter(({ id }) => id !== 'client.type')
    const invalid = read.find(({ text }) => /^\[|invalid/.test(text))
    const hasTls = settings.some(({ path }) => path[0] === 'tls')
    const missing = hasTls ? ['cert-file', 'key-file'].find((key) => !given.has(`tls.${key}`)) : undefined
    const message =
      invalid === undefined ? missing && `missing field \`${missing}\`` : `found ${invalid.text}`
    if (message !== undefined) return { kind: 'refusal', message, id: null }
    const dumped = read.filter(({ id }) => id !== 'alias' && id !== 'worker.size-limit')
    return { kind: 'dump', settings: byId([...defaults, ...dumped]), warnings: [] }
  },
}

const examined = (toml: string, env = '') => {
  const settings = [...tomlSettings(toml, 'r.toml'), ...settingsAmong(variablesIn(env, 'r.env')).settings]
  return examineConfiguration({ toml: null, settings, invalid: null, notes: [] }, server)
}

const problemsIn = async (toml: string, env?: string) =>
  (await examined(toml, env)).problems.map(({ line, reason, details }) =>
    [line, reason, ...details].join(' | '),
  )

describe('can-i configure', () => {
  it('accepts keys that the dump lacks, and values that it prints differently', async () => {
    expect(
      await problemsIn('alias = 1\nworker.size-limit = "32MiB"\nclient.type = "embedded"\n[other]'),
    ).toEqual([])
  })

  it.each([
    ['clusterName = "a"', 'cluster-name', '"localcluster"'],
    ['worker.abort-timout = "1m"', 'worker.abort-timeout', '"10m"'],
    ['bifrost.abort-timeout = "1m"', 'worker.abort-timeout', '"10m"'],
    ['invocation.default-retry-policy.max-attempts = 3', 'default-retry-policy.max-attempts', '70'],
    ['worker.retry-policy.factor = 3', 'default-retry-policy.exponentiation-factor', '2.0'],
    ['bsae-dir = "/data"', 'base-dir', null],
    ['worker.base_dir = "/data"', 'base-dir', null],
    ['worker.secret_key = "a"\nworker.secret-key = "secret"', 'worker.secret-key', null],
    ['max-attempts = 3', null, null],
    ['team = "shop"\nalias = 1', null, null],
  ])('finds the ignored key in %j', async (toml, meant, applies) => {
    const { problems } = await examined(toml)
    expect(problems).toMatchObject([{ rule: 'key-ignored', line: 1, meant, applies }])
    expect(JSON.stringify(problems)).not.toContain('\\"secret\\"')
  })

  it('knows from the release notes what has no effect, even if the server parses it', async () => {
    const toml = 'networking.http2-adaptive-window = true\nrocksdb-bg-threads = 4'
    expect(await problemsIn(toml)).toEqual([
      '1 | networking.http2-adaptive-window is ignored | It has no effect since Restate 1.8.0. Remove it.',
      '2 | rocksdb-bg-threads is ignored | It has no effect since Restate 1.7.0. Use rocksdb-low-priority-threads. It is not set.',
    ])
  })

  it('suggests a variable for a variable', async () => {
    expect(await problemsIn('', 'RESTATE_WORKER_SECRET_KEY=a')).toEqual([
      '1 | RESTATE_WORKER_SECRET_KEY is ignored | Did you mean RESTATE_WORKER__SECRET_KEY? It is not set.',
    ])
  })

  it('finds a value that is replaced, and one that is limited', async () => {
    expect(await examined('client.type = "etdc"\nworker.size-limit = "1GB"')).toMatchObject({
      problems: [{ rule: 'value-ignored', key: 'client.type', applies: '"replicated"' }],
      notes: ['r.toml:2: Restate changes worker.size-limit from "1GB" to "32.0 MiB".'],
    })
  })

  it('finds all refused values in one run, and hides those that can be secrets', async () => {
    const toml = 'alias = 1\ncluster-name = "invalid"\nteam = 1\nworker.secret-key = "invalid-secret"'
    expect(await problemsIn(toml)).toEqual([
      '2 | cluster-name is refused | Restate reports: found "invalid".',
      '4 | worker.secret-key is refused | Restate reports: found "…".',
      '3 | team is ignored | No similar key was found.',
    ])
  })

  it.each([
    [
      '[tls]\ncert-file = "a"\nkey_file = "b"',
      '3 | tls.key_file is refused, because tls.key-file is missing | Did you mean tls.key-file?',
    ],
    ['[tls]', '1 | tls is refused, because tls.cert-file is missing'],
    [
      '[tls]\ncert-file = "a"\nkey-file = "invalid"',
      '3 | tls.key-file is refused | Restate reports: found "…".',
    ],
  ])('blames one setting for the incomplete table %j', async (toml, problem) => {
    expect(await problemsIn(toml)).toEqual([problem])
  })

  it.each([
    ['pa"ss\nword', String.raw`found string "pa\"ss\nword", expected u16`, 'found string "…", expected u16'],
    ['00123', 'found int `123`, expected a string', 'found int `…`, expected a string'],
    ['5m hunter2', "unparsed input 'hunter2' remains", "unparsed input '…' remains"],
    ['s3://a:b@c', 'invalid URL s3://a:b@c', 'invalid URL …'],
  ])('removes %j from a message', (value, message, cleaned) => {
    expect(withoutValues(message, [{ id: 'a', contents: [value] } as unknown as Setting])).toBe(cleaned)
  })
})

it.each([
  ['log-server.rocksdbDisableL0L1Compression', true],
  ['ingress.kafka-clusters[0]."sasl.password"', true],
  ['RESTATE_WORKER__SNAPSHOTS__AWS_ACCESS_KEY_ID', true],
  ['RESTATE_WORKER__SNAPSHOTS__AWS_ACCESS_KEY_IDQZKIXPLM', false],
  ['RESTATE_KEYhunter', false],
  ['"key: hunter"', false],
])('takes %s for a name: %s', (key, expected) => {
  expect(isName(key)).toBe(expected)
})

describe('the server program', () => {
  it.each([
    [
      '[RT0002] configuration loading error: invalid type for key "default.a.0.b" in ../1.toml TOML file\n\nSome(',
      { message: 'invalid type', id: 'a[0].b' },
    ],
    [
      '[RT0002] configuration loading error: invalid type for key "WORKER.A-B" in `RESTATE_` environment variable(s)\n',
      { message: 'invalid type', id: 'worker.a-b' },
    ],
    ['npm warn old\n[RT0002] invalid configuration: not 0', { message: 'not 0', id: null }],
    [
      "error: invalid value 'x' for '--bind-port'\n\nFor more",
      { message: "invalid value 'x' for '--bind-port'" },
    ],
    [
      "\nthread 'main' (7) panicked at a.rs:1:2:\noverflow\nnote:",
      { message: 'the server crashes: overflow' },
    ],
  ])('refuses a setting with %j', (stderr, refusal) => {
    expect(findServerRefusal(stderr)).toMatchObject(refusal)
  })

  it('refuses nothing if its wrapper fails', () => {
    expect(findServerRefusal('docker: Error response from daemon: no space left on device')).toBeNull()
  })

  it.each([
    ['npx "my server" --production', 'npx|my server|--production|--dump-config|--config-file|/t/1.toml'],
    [
      'sudo /bin/docker run restate',
      'sudo|/bin/docker|run|--rm|--volume|/t/1.toml:/restate-preflight.toml:ro,z|--env-file|/t/1.env|restate|--dump-config|--config-file|/restate-preflight.toml',
    ],
  ])('runs as %s', (text, command) => {
    expect(dumpCommand(commandWords(text), { toml: '/t/1.toml', variables: '/t/1.env' }).join('|')).toBe(
      command,
    )
  })
})

describe('the image of a file', () => {
  const piped = (text: string) => readConfigurations('-', [], { input: Readable.from([Buffer.from(text)]) })
  const compose = (image: string) => `name: shop\nservices:\n  restate:\n    image: ${image}`

  it.for([
    [compose('restatedev/restate:1.6.2'), true],
    ['kind: RestateCluster\nspec:\n  compute:\n    image: restatedev/restate:1.6.2', true],
    ['replicaCount: 1\nenv: []\nimage:\n  tag: 1.6.2', true],
    [compose('restatedev/restate:1.8'), false],
    [compose('restatedev/restate:latest'), false],
    [compose('shop/runtime:4.1'), false],
  ] as const)('is named if it has another version than the server: %j', async ([text, differs]) => {
    const { notes } = await examineConfiguration((await piped(text))[0]!, server)
    const note =
      "(stdin):4 runs Restate 1.6.2, but this answer is for 1.8.1. To test 1.6.2, ask again with --server 'docker run restatedev/restate:1.6.2'"
    expect(notes.filter((one) => one.includes('--server'))).toEqual(differs ? [note] : [])
  })

  it('may be missing from the output of Compose because of a profile', async () => {
    await expect(piped('name: shop\nservices:\n  db:\n    image: postgres')).rejects.toMatchObject({
      actions: [{ text: expect.stringContaining('--profile') }],
    })
  })
})
