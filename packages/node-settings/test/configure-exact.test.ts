import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { temporaryFolder } from './support/folder.ts'
import { type Files, valuesIn, writeFiles } from './support/settings-files.ts'

/** The settings of the only server, or the refusal. The last files exist, but are not named. */
type Case = readonly [title: string, named: Files, expected: Files | RegExp, others?: Files]

const reads = async ([, named, expected, others]: Case) => {
  await using folder = await temporaryFolder()
  await writeFiles(folder.path, { ...named, ...others })
  expect(await valuesIn(Object.keys(named).map(folder.file))).toEqual(
    expected instanceof RegExp ? expect.stringMatching(expected) : [expected],
  )
}

describe('Compose', () => {
  const service = (...lines: string[]) => ['services:\n  runtime:', ...lines].join('\n    ')
  const server = (...lines: string[]) => ({ 'compose.yaml': service('image: restatedev/restate', ...lines) })
  const base = server('environment: [RESTATE_A=1]')
  const withClient = (entrypoint: string) =>
    server(
      `environment: [RESTATE_A=1]\n  register:\n    image: restatedev/restate\n    entrypoint: ${entrypoint}`,
    )
  const pipe = /docker compose config \| restate-preflight can-i configure -/

  it.for<Case>([
    [
      'another mount',
      {
        ...server('command: -c /r.toml', 'volumes: [./dev.toml:/r.toml]'),
        'o.yaml': service('volumes: [./prod.toml:/r.toml]'),
      },
      { invalid: 'file-refused' },
      { 'dev.toml': 'a = 1', 'prod.toml': 'a = b' },
    ],
    [
      'an override that is not named',
      base,
      pipe,
      { 'compose.override.yaml': service('environment: [RESTATE_A=2]') },
    ],
    ['such an override of ports', base, { a: '1' }, { 'compose.override.yaml': service('ports: ["80:80"]') }],
    ['COMPOSE_FILE', base, pipe, { '.env': 'COMPOSE_FILE=compose.yaml:o.yaml' }],
    [
      'a named override',
      { ...base, 'o.yaml': service('ports: !reset []', 'environment: { RESTATE_B: False }') },
      { a: '1', b: 'false' },
    ],
    ['a reset of variables', { ...base, 'o.yaml': service('environment: !reset []') }, pipe],
    ['the CLI', withClient('restate'), { a: '1' }],
    [
      'the CLI in a shell',
      withClient('sh -c "sleep 5 && restate -y deployments register http://cart"'),
      { a: '1' },
    ],
    ['the server in a shell', withClient('sh -c "restate-server & restatectl provision"'), /the entrypoint/],
    ['spaces in .env', server('environment: [RESTATE_A=$A]'), { a: 'b' }, { '.env': 'A = b' }],
    [
      'flags',
      server('command: --roles admin worker --no-logo --bind-port=1'),
      { roles: '["admin","worker"]', 'bind-port': '1' },
    ],
    ['an unknown flag', server('command: --no-logo --port 1'), /argument 2 .* is unknown/],
    ['RUST_LOG', server('environment: [RUST_LOG=warn, RESTATE_LOG_FILTER=info]'), { 'log-filter': 'warn' }],
  ])('%s', reads)

  it('does not choose between a default and the shell', async () => {
    vi.stubEnv('PREFLIGHT_TEST_SIZE', '2')
    onTestFinished(() => void vi.unstubAllEnvs())
    await reads(['', server('environment: ["RESTATE_A=${PREFLIGHT_TEST_SIZE:-1}"]'), pipe])
  })
})

describe('Helm', () => {
  const values = 'env: [{ name: RESTATE_CLUSTER_NAME, value: shop }]\n'
  const pipe = /helm template .* \| restate-preflight can-i configure -/

  it.for<Case>([
    [
      'two lists',
      { 'v.yaml': values, 'p.yaml': 'env: [{ name: RESTATE_A, value: b }]' },
      { 'log-filter': 'info', a: 'b' },
    ],
    ['a file in args', { 'v.yaml': `${values}args: [--config-file, /config/r.toml]` }, pipe],
    ['a key of another chart', { 'v.yaml': `${values}extraEnv: []` }, pipe],
    [
      'no env',
      { 'v.yaml': 'replicaCount: 1' },
      {
        'cluster-name': 'helm-single-node',
        'log-filter': 'info',
        'log-format': 'json',
        'rocksdb-total-memory-size': '3Gi',
      },
    ],
    ['other YAML', { 'v.yaml': 'version: 2\nupdates: []' }, /is not a Compose file/],
    ['a number', { 'v.yaml': 'env: [{ name: RESTATE_A, value: 1 }]' }, /only accepts text/],
  ])('%s', reads)
})

describe('a workload', () => {
  const workload = (container: string, volume = '') => ({
    'w.yaml': `kind: Deployment\nspec:\n  template:\n    spec:\n      containers: [{ image: envoy }, { image: restate, ${container} }]\n      volumes: [${volume}]`,
  })
  const map = (data: string, kind = 'ConfigMap') => ({
    'm.yaml': `kind: ${kind}\nmetadata: { name: m }\ndata:\n  ${data}\n`,
  })
  const mounted = 'args: [-c, /r.toml], volumeMounts: [{ name: v, mountPath: /r.toml, subPath: p }]'

  it.for<Case>([
    [
      'envFrom',
      { ...workload('envFrom: [{ prefix: RESTATE_, configMapRef: { name: m } }]'), ...map('A: b') },
      { a: 'b' },
    ],
    ['envFrom without its Secret', workload('envFrom: [{ secretRef: { name: m } }]'), /can set any variable/],
    [
      'one key',
      {
        ...workload('env: [{ name: RESTATE_A, valueFrom: { configMapKeyRef: { name: m, key: k } } }]'),
        ...map('k: b\n  alert: |\n    {{ $value }}'),
      },
      { a: 'b' },
    ],
    [
      'references',
      workload(
        'env: [{ name: X, value: x }, { name: RESTATE_A, value: $(X)$$(X)$(Z) }, { name: Z, value: z }]',
      ),
      { a: 'x$(X)$(Z)' },
    ],
    [
      'an item',
      {
        ...workload(mounted, '{ name: v, configMap: { name: m, items: [{ key: k, path: p }] } }'),
        ...map('k: a = 1\n  p: a = 2'),
      },
      { a: '1' },
    ],
    [
      'TOML in a Secret',
      {
        ...workload(mounted, '{ name: v, secret: { secretName: m } }'),
        ...map(`p: ${btoa('a = 1')}`, 'Secret'),
      },
      { a: '1' },
    ],
    ['a generated file', workload(mounted, '{ name: v, emptyDir: {} }'), /was not found/],
    ['a patch', { ...workload(''), 'p.yaml': 'kind: Deployment' }, /defined twice/],
  ])('%s', reads)
})

describe('systemd', () => {
  const unit = { 'r.service': '[Service]\nEnvironmentFile=HERE/r.env\nExecStart=/bin/restate-server $OPTS\n' }
  const env = { 'r.env': 'RESTATE_A=file' }
  const dropIn = '[Service]\nEnvironment=RESTATE_A=drop-in RESTATE_B=2'

  it.for<Case>([
    ['export', unit, /r.env:1: systemd ignores/, { 'r.env': 'export RESTATE_A=b' }],
    [
      'another section',
      { 'r.service': '[Service]\n[Install]\nEnvironment=RESTATE_A=b' },
      /:3: systemd ignores/,
    ],
    ['no section', { 'o.conf': 'Environment=RESTATE_A=b' }, /:1: systemd ignores/],
    ['a comment', unit, { a: '4GiB # half' }, { 'r.env': 'RESTATE_A=4GiB # half ' }],
    [
      'quotes',
      unit,
      { a: '["b"]', b: '$X"c', c: 'de' },
      { 'r.env': 'RESTATE_A=["b"]\nRESTATE_B = "$X\\"" \'c\'\nRESTATE_C=d\\\ne' },
    ],
    [
      'a space without quotes',
      { 'r.service': '[Service]\nEnvironment=RESTATE_A=4 GiB' },
      /:2: systemd ends the value/,
    ],
    ['an open quote', { 'r.service': '[Service]\nEnvironment="RESTATE_A=b' }, /quote is not closed/],
    ['a named drop-in', { ...unit, 'o.conf': dropIn }, { a: 'file', b: '2' }, env],
    [
      'a drop-in next to the unit',
      unit,
      { b: '2' },
      { ...env, 'r.service.d/o.conf': `${dropIn}\nUnsetEnvironment=RESTATE_A` },
    ],
    [
      'flags in a variable',
      unit,
      { a: '1', 'node-name': 'n1' },
      { 'r.env': 'OPTS="-c HERE/r.toml --node-name n1"', 'r.toml': 'a = 1' },
    ],
    ['a relative path', { 'r.service': '[Service]\nEnvironmentFile=r.env' }, /absolute path/, env],
    [
      'a second ExecStart',
      { ...unit, 'o.conf': '[Service]\nExecStart=/bin/restate-server' },
      /second ExecStart/,
      env,
    ],
  ])('%s', reads)
})
