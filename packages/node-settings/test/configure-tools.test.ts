import { readFileSync } from 'node:fs'
import { execa, execaSync } from 'execa'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { temporaryFolder } from './support/folder.ts'
import { type Files, valuesIn, writeFiles } from './support/settings-files.ts'

const lacks = (program: string): boolean => {
  if (!execaSync(program, ['version'], { reject: false, timeout: 60_000 }).failed) return false
  const reason = `${program} is not installed; tools/programs.sh installs it`
  if (process.env['CI'] === 'true') throw new Error(reason)
  console.warn(`SKIPPED tests: ${reason}`)
  return true
}

const runIn = (cwd: string) =>
  execa({ cwd, env: { PATH: process.env['PATH'], HOME: cwd }, extendEnv: false, timeout: 60_000 })
const cases = 50
const timeout = 600_000
const oneOf = (...texts: string[]) => fc.constantFrom(...texts)
const mostly = (usual: fc.Arbitrary<string>, ...rare: string[]) =>
  fc.oneof({ arbitrary: usual, weight: 15 }, oneOf(...rare))
const joined = (...parts: fc.Arbitrary<string>[]) => fc.tuple(...parts).map((texts) => texts.join(''))
const maybe = (text: fc.Arbitrary<string>) => fc.oneof(oneOf(''), text)
const variables = (line: (name: string) => fc.Arbitrary<string>) =>
  fc
    .shuffledSubarray(['RESTATE_A', 'RESTATE_B', 'RESTATE_C'], { minLength: 1 })
    .chain((names) => joined(...names.map(line)))

/** The settings of a process with these variables and arguments. Each TOML file has the one key `source`. */
const settingsOf = (
  env: Files,
  [flag, value = '']: readonly string[],
  tomlAt: (path: string) => string,
): Files => ({
  ...(flag === '-c' && { source: tomlAt(value).split('"')[1] ?? '' }),
  ...Object.fromEntries(
    Object.entries(env).map(([name, text]) => [name.slice(8).toLowerCase().replaceAll('_', '-'), text]),
  ),
  ...(flag === '--node-name' && { 'node-name': value }),
})

/** Returns 1 if the files were read, and 0 if they were refused with the pipe. */
const compare = async (
  named: readonly string[],
  output: string,
  expected: Files,
  files: Files,
): Promise<number> => {
  const context = Object.entries(files).flat().join('\n')
  expect(await valuesIn(['-'], output), output).toEqual([expected])
  const direct = await valuesIn(named)
  const isRead = typeof direct !== 'string'
  expect(direct, context).toEqual(
    isRead ? [expected] : expect.stringContaining('| restate-preflight can-i configure -'),
  )
  return Number(isRead)
}

interface ComposeService {
  readonly environment?: Files
  readonly command?: readonly string[] | null
  readonly volumes: readonly { readonly source: string; readonly target: string }[]
}

// Needs Compose, but no Docker engine.
it.skipIf(lacks('docker-compose'))(
  'gives the settings that Compose gives, or refuses',
  { timeout },
  async () => {
    const value = mostly(
      oneOf(
        'a',
        'False',
        'yes',
        '12',
        '1.50',
        '"b c"',
        "'$SET'",
        'd # e',
        'f#g',
        'h i=j',
        '$$SET',
        '${SET}x',
        '${EMPTY-k}',
        '${EMPTY:-l}',
        '${UNSET-m}',
        '"n\\"o"',
        '10.0.0.1',
        '""',
      ),
      '010',
      '1e3',
      '1_000',
      '2020-01-01',
      '${SET:+p}',
      '${UNSET:-${SET}}',
      '"q\\tr"',
    )
    const envFile = variables((name) =>
      joined(
        oneOf(`${name}=`, `export ${name}=`, `${name} = `, `${name}: `),
        value,
        oneOf('\n', ' \r\n', '\n# note\n'),
      ),
    )
    const tag = mostly(oneOf(''), ' !override', ' !reset')
    const service = joined(
      maybe(
        joined(
          oneOf('    environment:'),
          tag,
          fc.oneof(
            variables((name) => joined(oneOf(`\n      ${name}: `), value)),
            variables((name) => joined(oneOf(`\n      - ${name}=`), value)),
            oneOf(' [RESTATE_C]'),
          ),
          oneOf('\n'),
        ),
      ),
      maybe(
        joined(
          oneOf('    env_file: '),
          oneOf('a.env', '[b.env, a.env]', '[a.env, b.env]', '[{ path: no.env, required: false }]'),
          oneOf('\n'),
        ),
      ),
      maybe(
        joined(
          oneOf('    command: '),
          oneOf('-c /etc/r/r.toml', '[-c, /etc/r/r.toml]', '--node-name "n $SET"', '[]', 'null'),
          oneOf('\n'),
        ),
      ),
    )
    const override = joined(
      oneOf('services:\n  runtime:\n    ports: !reset []\n'),
      service,
      oneOf(
        '',
        '    volumes: [./prod:/etc/r:ro]\n',
        '    volumes: [{ type: bind, source: prod/r.toml, target: /etc/r/r.toml }]\n',
      ),
    )
    const projects = fc.record({
      'compose.yaml': joined(
        oneOf('services:\n  runtime:\n    image: restatedev/restate\n    volumes: [./dev:/etc/r]\n'),
        service,
      ),
      '.env': joined(
        oneOf('EMPTY=\nRESTATE_C=passed\n'),
        oneOf('SET=s', 'SET = s # t', 'export SET="s t"', 'S=u\nSET=${S}v'),
      ),
      'a.env': envFile,
      'b.env': envFile,
    })
    let read = 0
    for (const [project, text, name] of await fc.sample(
      fc.tuple(projects, override, oneOf('o.yaml', 'sub/o.yaml', 'sub/o.yml', 'compose.override.yaml')),
      { numRuns: cases },
    )) {
      await using folder = await temporaryFolder()
      const files = {
        ...project,
        [name]: text,
        'dev/r.toml': 'source = "dev"',
        'prod/r.toml': 'source = "prod"',
      }
      await writeFiles(folder.path, files)
      const named = name.includes('override') ? [] : ['compose.yaml', name]
      const config = async (...more: string[]) =>
        (
          await runIn(folder.path)('docker-compose', [
            ...named.flatMap((file) => ['-f', file]),
            'config',
            ...more,
          ])
        ).stdout
      const { services } = JSON.parse((await config('--format', 'json')).replaceAll('$$', '$')) as {
        services: { runtime: ComposeService }
      }
      const { environment = {}, command, volumes } = services.runtime
      const expected = settingsOf(environment, command ?? [], (path) =>
        readFileSync(
          volumes.find(({ target }) => target === path)?.source ?? `${volumes[0]?.source}/r.toml`,
          'utf8',
        ),
      )
      read += await compare(
        ['compose.yaml', ...named.slice(1)].map(folder.file),
        await config(),
        expected,
        files,
      )
    }
    expect(read).toBeGreaterThan(cases / 4)
  },
)

/** It takes the same values as Restate's chart, and prints in a comment how Helm has merged them. */
const chart: Files = {
  'chart/Chart.yaml': 'apiVersion: v2\nname: test\nversion: 1.0.0',
  'chart/values.yaml': JSON.stringify({
    logging: { env_filter: 'info' },
    env: Object.entries({
      LOG_FORMAT: 'json',
      CLUSTER_NAME: 'helm-single-node',
      ROCKSDB_TOTAL_MEMORY_SIZE: '3Gi',
    }).map(([name, value]) => ({ name: `RESTATE_${name}`, value })),
  }),
  'chart/templates/all.yaml': `{{- $env := list (dict "name" "RESTATE_LOG_FILTER" "value" .Values.logging.env_filter) }}
{{- with .Values.nodeName }}{{ $env = append $env (dict "name" "RESTATE_NODE_NAME" "value" .) }}{{ end }}
{{- $env = concat $env (default list .Values.env) }}
# merged: {{ dict "env" $env "args" .Values.args | toJson }}
kind: StatefulSet
spec:
  template:
    spec:
      volumes: [{ name: settings, configMap: { name: {{ .Release.Name }} } }]
      containers:
        - image: restatedev/restate
          volumeMounts: [{ name: settings, mountPath: /etc/r }]
          args: {{ toJson .Values.args }}
          env: {{ toYaml $env | nindent 12 }}
---
kind: ConfigMap
metadata: { name: {{ .Release.Name }} }
data:
  r.toml: |
    source = "map"
`,
}

// Needs Helm, but no cluster.
it.skipIf(lacks('helm'))('gives the settings that Helm gives, or refuses', { timeout }, async () => {
  const value = oneOf(
    'a',
    '"False"',
    '"010"',
    'b # c',
    `'["d"]'`,
    '""',
    '>-\n      e\n      f',
    '4 GiB',
    'long '.repeat(30),
  )
  const values = joined(
    oneOf('replicaCount: 1\n'),
    maybe(
      joined(
        oneOf('env:'),
        mostly(
          variables((name) => joined(oneOf(`\n  - name: ${name}\n    value: `), value)),
          ' []',
          ' null',
        ),
      ),
    ),
    maybe(joined(oneOf('\nnodeName: '), oneOf('n1', 'n2', '""', 'null'))),
    maybe(
      joined(oneOf('\nlogging: '), oneOf('{}', '{ env_filter: warn }', '{ env_filter: "a=debug,info" }')),
    ),
    maybe(joined(oneOf('\nargs: '), oneOf('[]', 'null', '[--node-name, n3]', '[-c, /etc/r/r.toml]'))),
  )
  let read = 0
  for (const texts of await fc.sample(fc.array(values, { minLength: 1, maxLength: 3 }), { numRuns: cases })) {
    await using folder = await temporaryFolder()
    const files = Object.fromEntries(texts.map((text, index) => [`${index}.yaml`, text]))
    await writeFiles(folder.path, { ...chart, ...files })
    const named = Object.keys(files).map(folder.file)
    const { stdout } = await runIn(folder.path)('helm', [
      'template',
      'shop',
      './chart',
      ...named.flatMap((file) => ['-f', file]),
    ])
    const { env, args } = JSON.parse(/# merged: (.*)/.exec(stdout)?.[1] ?? '') as {
      env: { name: string; value: string }[]
      args: string[] | null
    }
    const expected = settingsOf(
      Object.fromEntries(env.map((one) => [one.name, one.value])),
      args ?? [],
      () => 'source = "map"',
    )
    read += await compare(named, stdout, expected, files)
  }
  expect(read).toBeGreaterThan(cases / 2)
})
