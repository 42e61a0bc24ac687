import { createHash } from 'node:crypto'
import { facts } from '@restate-preflight/core'
import { shownSetting } from '@restate-preflight/core/host'
import type { NodeSettings } from '@restate-preflight/core/model'
import { sourceOf, testClock } from '@restate-preflight/engine/test/runs'
import { type ClusterBuilder, clusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { canIConfigure } from './can-i-configure.ts'
import type { SettingProblem } from './configure-report.ts'
import { type AppliedSetting, settingProblem } from './examination.ts'

interface Question {
  readonly given?: Readonly<Record<string, string>>
  readonly problems?: readonly SettingProblem[]
  readonly cluster?: ClusterBuilder
  readonly accept?: readonly string[]
  readonly hostName?: string
}

const ask = ({ given = {}, problems = [], cluster, accept = [], hostName = 'laptop' }: Question) =>
  canIConfigure({
    tool: { name: 'restate-preflight', version: '0.0.0' },
    files: ['r.toml'],
    settings: 5,
    examinations: [
      {
        version: '1.8.1',
        problems,
        notes: [],
        applied: new Map<string, AppliedSetting>([
          ['cluster-name', { value: 'localcluster', origin: null }],
          ['default-num-partitions', { value: '1000', origin: null }],
          ...Object.entries(given).map(
            ([key, value]) => [key, { value, origin: { key, file: 'r.toml', line: 1 } }] as const,
          ),
        ]),
      },
    ],
    accept,
    source: cluster === undefined ? null : sourceOf(cluster).source,
    hostName,
    judgeVersion: () => Promise.reject(new Error('there is no image')),
    judgeSettings: async () => null,
    signal: new AbortController().signal,
    clock: testClock().clock,
  })

const cluster = (running: NodeSettings = {}) =>
  ['N1', 'N2', 'N3']
    .reduce(
      (builder, node) => builder.set(facts.settings, { 'base-dir': null, ...running }, node),
      clusterBuilder(),
    )
    .change(facts.nodesConfiguration, (config) => ({ ...config, clusterName: 'shop' }))
const atAddress = (addressOf: (name: string) => string) =>
  cluster().change(facts.nodesConfiguration, (config) => ({
    ...config,
    nodes: config.nodes.map((node) => ({ ...node, address: addressOf(node.name) })),
  }))
const shared = { 'cluster-name': 'shop' }
const n1 = { ...shared, 'node-name': 'n1' }
const ignored = settingProblem('key-ignored', 'a is ignored', { key: 'a' })
const refused = settingProblem('value-refused', 'b is refused', { key: 'b' })

describe('can-i configure', () => {
  it.each<[Question, number, string]>([
    [{}, 0, 'Restate 1.8.1 reads all 5 settings. The server was not started'],
    [{ problems: [ignored] }, 5, 'Restate 1.8.1 ignores 1 of 5 settings'],
    [
      { problems: [ignored], accept: ['a'] },
      0,
      'Restate 1.8.1 reads 4 of 5 settings, and the rest is accepted. The server was not started',
    ],
    [
      { problems: [ignored, refused], accept: ['b'] },
      5,
      'Restate 1.8.1 would not start. It refuses 1 of 5 settings, and ignores 1',
    ],
  ])('answers %#', async (question, exitCode, because) => {
    expect(await ask(question)).toMatchObject({ exitCode, because })
  })

  const byIp = atAddress(() => 'http://10.0.0.1:5122')

  it.each<[string, Question, number, readonly (string | null)[]]>([
    ['the same names', { given: n1 }, 0, []],
    ['the default name of a cluster', { given: { 'node-name': 'n1' } }, 5, ['cluster-name']],
    ['another name of a node', { given: { ...n1, 'node-name': 'n9' } }, 5, ['node-name']],
    ['a new node', { given: { ...n1, 'node-name': 'n9' }, accept: ['node-name'] }, 0, []],
    ['another ID', { given: { ...n1, 'force-node-id': '7' } }, 5, ['force-node-id']],
    [
      'nodes named after pods',
      { given: shared, cluster: atAddress((name) => `http://${name}.shop:5122`) },
      0,
      [],
    ],
    ['a node named after this machine', { given: shared, cluster: byIp, hostName: 'n2' }, 0, []],
    ['a name that is not known', { given: shared, cluster: byIp }, 3, ['node-name']],
    [
      'a cluster that cannot be read',
      { given: n1, cluster: cluster().lose(facts.nodesConfiguration) },
      3,
      [null],
    ],
  ])('compares %s', async (_, question, exitCode, keys) => {
    const report = await ask({ cluster: cluster(), ...question })
    expect([report.exitCode, report.blockers.map(({ key }) => key)]).toEqual([exitCode, keys])
  })

  it('notes what has no effect after provisioning, unless it is a default or the same', async () => {
    const notesFor = async (given: Question['given']) =>
      (await ask({ cluster: cluster(), given: { ...n1, ...given } })).notes.slice(1)
    expect(await notesFor({ 'default-replication': '2', 'bifrost.default-provider': 'replicated' })).toEqual(
      [],
    )
    expect(await notesFor({ 'default-replication': '{node: 3, zone: 2}' })).toEqual(
      ['logs', 'partitions'].map(
        (what) =>
          `r.toml:1: default-replication has no effect after provisioning. The replication of ${what} stays {node: 2}, not {zone: 2, node: 3}. Only \`restatectl config set\` changes it.`,
      ),
    )
  })
})

describe('the running settings', () => {
  const etcd = (...addresses: readonly string[]) => ({
    'metadata-client.type': 'etcd',
    'metadata-client.addresses': JSON.stringify(addresses),
  })
  const digest = (text: string) => createHash('sha256').update(text).digest('hex')
  const onEtcd = () =>
    cluster({
      ...etcd(),
      'metadata-client.addresses': shownSetting('metadata-client.addresses', '["a","b"]', digest),
    })

  it.each([
    [etcd('b', 'a'), []],
    [etcd('b', 'c'), []],
    [etcd('c'), ['metadata-client.addresses']],
    [{ 'metadata-client.type': 'replicated' }, ['metadata-client.type']],
    [{ ...etcd('a', 'b'), 'base-dir': '/new' }, ['base-dir']],
  ])('with %j cut the node off through %j', async (given, keys) => {
    const { blockers } = await ask({ cluster: onEtcd(), given: { ...n1, ...given } })
    expect(blockers).toMatchObject(keys.map((key) => ({ key, rule: 'cut-off-from-data' })))
  })
})

it.each([
  ['waiting', [expect.stringContaining('The RestateCluster shop is not Ready: FailedReconcile.')]],
  ['ready', []],
] as const)('keeps its answer, and notes only what blocks the operator (%s)', async (state, expected) => {
  const resource = {
    kind: 'RestateCluster',
    name: 'shop',
    namespace: null,
    state,
    reason: 'FailedReconcile',
    explanation: null,
    since: '2026-01-01T00:00:00.000Z',
  } as const
  const pods = { pods: [], error: null, operator: { resources: [resource], unread: [] } }
  const { answer, notes } = await ask({ given: n1, cluster: cluster().set(facts.pods, pods) })
  expect([answer, notes.filter((note) => note.includes('operator'))]).toEqual(['yes', expected])
})
