import { facts } from '@restate-preflight/core'
import { delayedSends } from '@restate-preflight/core/host'
import { sourceOf, testClock } from '@restate-preflight/engine/test/runs'
import { judgeSettingChange, judgeVersionChange } from '@restate-preflight/maintenance'
import { canIConfigure } from '@restate-preflight/node-settings'
import { type ClusterBuilder, clusterBuilder, service } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'

const vqueues = 'experimental-enable-vqueues'
const variable = 'RESTATE_EXPERIMENTAL_ENABLE_VQUEUES'

/** A cluster with a recent delayed send, whose partitions have these features. */
const sending = (version = '1.7.12', enabledFeatures: readonly string[] = []): ClusterBuilder =>
  ['N1', 'N2', 'N3'].reduce(
    (builder, admin) =>
      builder.change(
        facts.clusterState,
        (view) => ({
          ...view,
          nodes: view.nodes.map((node) =>
            node.state === 'dead'
              ? node
              : { ...node, partitions: node.partitions.map((own) => ({ ...own, enabledFeatures })) },
          ),
        }),
        admin,
      ),
    clusterBuilder({ version }).set(delayedSends, [
      { sender: 'Cart', service: 'Mail', handler: 'remind', count: 1, newestSeconds: 3 },
    ]),
  )
const quiet = () => sending().set(delayedSends, [])
const switchedOnN1 = () => sending().set(facts.settings, { [vqueues]: 'true' }, 'N1')

interface File {
  readonly key?: string
  readonly value?: string
  readonly node?: string
  readonly server?: string
  readonly accept?: readonly string[]
}

const ask = (
  cluster: ClusterBuilder | null,
  { key = vqueues, value = 'true', node = '', server = '1.7.12', accept = [] }: File = {},
) =>
  canIConfigure({
    tool: { name: 'restate-preflight', version: '0.0.0' },
    files: ['restate.env'],
    settings: 1,
    examinations: [
      {
        version: server,
        problems: [],
        notes: [],
        applied: new Map([
          ['node-name', { value: node, origin: null, isOpen: node === '' }],
          [key, { value, origin: { key: variable, file: 'restate.env', line: 2 } }],
        ]),
      },
    ],
    accept,
    source: cluster && sourceOf(cluster).source,
    hostName: 'laptop',
    judgeVersion: judgeVersionChange,
    judgeSettings: judgeSettingChange,
    signal: new AbortController().signal,
    clock: testClock().clock,
  })

// From v1.7.3 to v1.7.14, a new leader with this setting runs `migrate_to_vqueues`, which deletes the timers of delayed sends.
// `version_barrier.rs` keeps the actions that register them, which is the fault that Restate's commit 4db7345de describes.
describe('turning on vqueues in can-i configure', () => {
  it.each(['1.7.3', '1.7.12', '1.7.14'])('is refused after delayed sends on %s', async (server) => {
    const { exitCode, blockers, nextSteps } = await ask(sending(server), { server })
    expect([exitCode, blockers]).toMatchObject([
      5,
      [{ rule: 'delayed-sends', line: 2, details: [expect.stringContaining('from Cart to Mail/remind')] }],
    ])
    expect(nextSteps.map(({ text }) => text).join('\n')).toMatch(
      /^To avoid the crash.* until all nodes run with experimental-enable-vqueues.*--accept RESTATE_EXPERIMENTAL_ENABLE_VQUEUES$/s,
    )
  })

  it.each<[string, ClusterBuilder, File]>([
    ['together with a version that has the migration', sending('1.7.2'), {}],
    ['if only the program in --server lacks the migration', sending(), { server: '1.7.2' }],
    ['for a further node', switchedOnN1(), { node: 'n2' }],
  ])('is refused %s', async (_, cluster, file) => {
    expect(await ask(cluster, file)).toMatchObject({ exitCode: 5, rule: 'delayed-sends' })
  })

  it.each([
    ['cannot be read', quiet().lose(delayedSends, undefined, 'RP4022')],
    ['leave no trace', quiet().set(facts.services, [service({ journalRetention: null })])],
  ])('is unknown if the sends %s', async (_, cluster) => {
    const report = await ask(cluster)
    expect(report).toMatchObject({ exitCode: 3, rule: 'sends-unread' })
    expect(JSON.stringify(report.nextSteps)).not.toContain('upgrade')
    expect(await ask(cluster, { accept: [variable] })).toMatchObject({ exitCode: 0 })
  })

  it.each<[string, ClusterBuilder | null, File]>([
    ['the sends are accepted', sending(), { accept: [variable] }],
    ['there were no sends', quiet(), {}],
    ['the partitions have migrated', sending('1.7.12', ['vqueues']), {}],
    ['the node already has the setting', switchedOnN1(), { node: 'n1' }],
    ['the nodes run 1.8', sending('1.8.1'), {}],
    ['the setting is off', sending(), { value: 'false' }],
    ['it is another setting', sending(), { key: 'experimental-enable-protocol-v7' }],
    ['no cluster is named', null, {}],
  ])('is allowed if %s', async (_, cluster, file) => {
    expect(await ask(cluster, file)).toMatchObject({ exitCode: 0, nextSteps: [] })
  })
})
