import { writeFile } from 'node:fs/promises'
import { basename } from 'node:path'
import { describe, expect, it } from 'vitest'
import { readConfigurations } from '../src/read/read-configuration.ts'
import { temporaryFolder } from './support/folder.ts'

type Files = Readonly<Record<string, string>>

/** The settings of each server in the first file. A value that is only known at the start is `?`. */
const read = async (files: Files, as: 'argument' | 'env-file' = 'argument') => {
  await using folder = await temporaryFolder()
  for (const [name, text] of Object.entries(files))
    await writeFile(folder.file(name), text.replaceAll('HERE', folder.path))
  const first = folder.file(Object.keys(files)[0] ?? '')
  const servers = await (as === 'argument'
    ? readConfigurations(first, [])
    : readConfigurations(undefined, [first]))
  return servers.map(({ settings, invalid }) =>
    invalid === null
      ? settings.map(
          ({ file, line, id, scalar, isOpen }) => `${basename(file)}:${line} ${id}=${isOpen ? '?' : scalar}`,
        )
      : `${invalid.rule} in line ${invalid.line}`,
  )
}

const compose = `x-common: &common
  RESTATE_CLUSTER_NAME: \${CLUSTER}
  RESTATE_AUTO_PROVISION: false
services:
  one:
    image: restatedev/restate:\${TAG:-1.8.1}
    environment:
      <<: *common
      RESTATE_AUTO_PROVISION: true
    command: --node-name=one --config-file /etc/restate/r.toml
    volumes: [".:/etc/restate:ro"]
  two:
    image: restatedev/restate
    env_file: two.env
    environment:
      - RESTATE_LOCATION=\${ZONE:-eu}
      - RESTATE_NODE_NAME
      - RESTATE_CONFIG=/inline
    configs: [inline]
  shop:
    image: shop
    environment: { RESTATE_LOGGING: debug }
configs:
  inline:
    content: |
      b = 2
`

const restateCluster = (toml: string) => `kind: Namespace
---
kind: RestateCluster
metadata:
  name: shop
spec:
  compute:
    env:
      - name: RESTATE_KEY
        valueFrom: { secretKeyRef: { name: s3, key: key } }
  config: |
    [worker]
    ${toml}
`

const unit = String.raw`[Service]
Environment=RESTATE_FORGOTTEN=1
Environment=
Environment="RESTATE_ROLES=[\"admin\"]" \
  RESTATE_NODE_NAME=%H
EnvironmentFile=-HERE/missing.env
EnvironmentFile=HERE/r.env
WorkingDirectory=HERE
ExecStart=/usr/bin/restate-server -c r.toml
`

const forms: readonly (readonly [string, Files, unknown])[] = [
  [
    'a Compose file',
    { 'c.yml': compose, '.env': 'CLUSTER=shop', 'r.toml': 'a = 1', 'two.env': 'RESTATE_C=3' },
    [
      ['r.toml:1 a=1', 'c.yml:2 cluster-name=shop', 'c.yml:9 auto-provision=true', 'c.yml:10 node-name=one'],
      ['c.yml:26 b=2', 'two.env:1 c=3', 'c.yml:16 location=eu', 'c.yml:17 node-name=?'],
    ],
  ],
  [
    'Helm values',
    { values: 'replicaCount: 3\nenv:\n  - name: RESTATE_A\n    value: "1.0"\n' },
    [['values:1 node-name=?', 'values:1 log-filter=info', 'values:1 advertised-address=?', 'values:3 a=1.0']],
  ],
  [
    'a RestateCluster',
    { 'r.yaml': restateCluster('a = 1') },
    [
      [
        'r.yaml:13 worker.a=1',
        'r.yaml:5 cluster-name=shop',
        'r.yaml:3 node-name=?',
        'r.yaml:3 base-dir=/restate-data',
        'r.yaml:9 key=?',
      ],
    ],
  ],
  ['broken TOML in a RestateCluster', { 'r.yaml': restateCluster('a = b') }, ['file-refused in line 13']],
  [
    'a systemd unit',
    { 'r.service': unit, 'r.env': 'RESTATE_B=2', 'r.toml': 'a = 1' },
    [['r.toml:1 a=1', 'r.service:4 roles=["admin"]', 'r.service:4 node-name=?', 'r.env:1 b=2']],
  ],
  ['a line of a unit', { line: 'Environment="RESTATE_A=b c"' }, [['line:1 a=b c']]],
  ['RESTATE_CONFIG', { env: 'RESTATE_CONFIG=bad.toml', 'bad.toml': '\na = b' }, ['file-refused in line 2']],
  [
    'several variables on a line',
    {
      env: 'export PATH=/bin RESTATE_A="1 B=2" RESTATE_C=3; export RESTATE_D=4 \\\n  RESTATE_E=5 token=secret',
    },
    [['env:1 a=1 B=2', 'env:1 c=3', 'env:1 d=4', 'env:2 e=5']],
  ],
]

describe.each(['argument', 'env-file'] as const)('as the %s', (as) => {
  it.each(forms)('%s is read with its lines, also as Windows saves it', async (_, files, expected) => {
    const ofWindows = Object.entries(files).map(
      ([name, text]) => [name, `\uFEFF${text.replaceAll('\n', '\r\n')}`] as const,
    )
    expect(await read(files, as)).toEqual(expected)
    expect(await read(Object.fromEntries(ofWindows), as)).toEqual(expected)
  })

  it.each([
    ['kind: StatefulSet\nspec: secret', /no RestateCluster, StatefulSet or Deployment runs/],
    ['```yaml\ncontent: |\n  a = secret\n```', /Markdown/],
    ['Remember the secret', /this is not TOML|expected NAME=VALUE/],
    ['services:\n  db:\n    image: secret', /no service has the image/],
    ['services:\n  restate:\n    extends: secret', /:3: `include` and `extends` are not followed/],
    ['services:\n  restate:\n    entrypoint: sh secret', /:3: the entrypoint/],
    ['services:\n  restate:\n    command: -c /r.toml', /:3: the configuration file "\/r.toml" was not found/],
    ['env:\n  - name: RESTATE_A\n    value: *secret', /:3: invalid YAML/],
    ['env:\n  - name: RESTATE_A\n    value: {{ .secret }}', /:3: .* template/],
    ['RESTATE_A={{ secret }}', /:1: .* template/],
    ['export RESTATE_A=1\u00A0RESTATE_B=secret', /:1: a value contains another variable/],
    ['RESTATE_CONFIG=missing.toml', /missing.toml" was not found/],
    ['[Service]\nExecStart=/usr/bin/docker run -e RESTATE_A=secret restate', /:2: ExecStart does not run/],
    ['[Service]\nEnvironmentFile=HERE/missing.env', /:2: .* was not found/],
  ])('%j gets no answer, but the cause', async (text, cause) => {
    const reading = read({ file: text }, as)
    await expect(reading).rejects.toThrow(cause)
    await expect(reading).rejects.toMatchObject({
      code: 'RP1081',
      message: expect.not.stringContaining('secret') as unknown,
    })
  })
})

it.each(['a = {{ size }}', 'a = "${NAME}"', '{% if x %}\na = 1', 'a = $SIZE'])(
  'takes %j for a template',
  async (text) => {
    await expect(read({ 'r.toml': text })).rejects.toThrow(/r.toml:1: .* template/)
  },
)

it('does not take an empty unit for TOML', async () => {
  await expect(read({ 'r.service': '' })).rejects.toThrow('no settings of Restate were found')
})

it('does not take TOML for a file without variables', async () => {
  await expect(read({ 'r.toml': 'node-name = "n1"' }, 'env-file')).rejects.toThrow('expected NAME=VALUE')
})
