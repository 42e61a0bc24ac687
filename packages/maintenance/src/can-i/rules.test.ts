import { errorRecord, facts } from '@restate-preflight/core'
import { delayedSends, lifecycleOf } from '@restate-preflight/core/host'
import type { ReplicaView } from '@restate-preflight/core/model'
import {
  clusterBuilder,
  type ClusterBuilder,
  memberReads,
  seeingDead,
  withExternalMetadata,
} from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { answerFor, bannedBy, withoutResult } from '../../test/answers.ts'
import { beforeUpgrade, withDelayedSends, withVersions } from '../../test/upgrades.ts'
import type { RuleAnswer, Question } from '../question/question.ts'
import { rules } from './rules.ts'
import type { Asking } from '../question/situation.ts'

const stop = (...nodes: readonly number[]): Question => ({ step: 'stop', nodes: new Set(nodes) })
const remove = (...nodes: readonly number[]): Question => ({ step: 'remove', nodes: new Set(nodes) })
const pause = (node: number): Question => ({ step: 'restart', nodes: new Set([node]), downtimeMs: 120_000 })

/** A live cluster that looked like this some time ago. */
const after = (builder: ClusterBuilder, agoMs = 100): Partial<Asking> => {
  const snapshot = builder.build()
  return { earlier: [{ snapshot, lifecycle: lifecycleOf(snapshot), agoMs }] }
}

const onAll = (
  change: (builder: ClusterBuilder, node: string) => ClusterBuilder,
  builder = clusterBuilder(),
) => builder.build().nodes.reduce((changed, { key }) => change(changed, key), builder)

const withDestination = (destination: string | null, builder: ClusterBuilder): ClusterBuilder =>
  onAll(
    (own, node) => own.set(facts.settings, { 'worker.snapshots.destination': destination }, node),
    builder,
  )

const withEpoch = (change: object): ClusterBuilder =>
  clusterBuilder().change(facts.epoch, (epoch) => epoch && { ...epoch, ...change }, '1')

const onlyReplica = (): ClusterBuilder =>
  withEpoch({ current: { version: 2, replication: null, replicaSet: [2], modifiedAt: null } })

/** Changes the replicas of a partition in all views. */
const withReplicas = (
  partition: number,
  change: (node: number) => Partial<ReplicaView>,
  cluster = clusterBuilder(),
): ClusterBuilder =>
  onAll(
    (builder, admin) =>
      builder.change(
        facts.clusterState,
        (view) => ({
          ...view,
          nodes: view.nodes.map((node) =>
            node.state === 'dead'
              ? node
              : {
                  ...node,
                  partitions: node.partitions.map((replica) =>
                    replica.partitionId === partition ? { ...replica, ...change(node.id) } : replica,
                  ),
                },
          ),
        }),
        admin,
      ),
    cluster,
  )

const leaderless = (): ClusterBuilder => withReplicas(1, () => ({ effectiveMode: 'follower' }))

/** N3 has stored a new epoch for partition 1, but N2 still leads it. */
const claimed = (plannedMode: ReplicaView['plannedMode']): ClusterBuilder =>
  withReplicas(
    1,
    (node) => (node === 3 ? { plannedMode } : {}),
    withEpoch({ epoch: '9', leader: { nodeId: { id: 3, generation: 1 }, partitionId: 1 } }),
  )

/** N1 is the sequencer of log 0, and N3 lacks its last records. Without N2, the log would have no write quorum. */
const logServerCutOff = (committed = 46): ClusterBuilder =>
  clusterBuilder({ partitions: 1 }).set(facts.logletTails, {
    copies: [committed, committed, 25].map((tail, index) => ({
      logId: 0,
      segment: 0,
      node: index + 1,
      tail,
      globalTail: tail,
      isSealed: false,
      silentSeconds: 1,
    })),
    unanswered: [],
  })

/** The leader of the only partition, on N1, has records to apply. */
const leaderStuck = (): ClusterBuilder =>
  withReplicas(0, () => ({ targetTailLsn: '9999' }), clusterBuilder({ partitions: 1 }))

const disabled = (): ClusterBuilder =>
  clusterBuilder().change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.map((node) => ({ ...node, storageState: 'disabled' as const })),
  }))

/** N4 has no role that stores anything. */
const withSpare = (): ClusterBuilder =>
  clusterBuilder().change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.flatMap((node) =>
      node.id < 3
        ? [node]
        : [
            node,
            {
              ...node,
              id: 4,
              name: 'n4',
              roles: [],
              workerState: 'disabled' as const,
              storageState: 'disabled' as const,
              metadataServerState: 'standby' as const,
            },
          ],
    ),
  }))

const silentStore = () => onAll((builder, node) => builder.lose(facts.linearizableRead, node, 'RP4099'))
const parted = () =>
  clusterBuilder({ partitions: 1 })
    .change(facts.clusterState, seeingDead(3), 'N1')
    .change(facts.clusterState, seeingDead(1), 'N3')

/** Calls through N2 do not reach N3, which leads partition 2. */
const cutLink = () => clusterBuilder().unanswered('N2', [2])

/** N1 has tried to write to an external store within the last minute. */
const writing = (completed: number, failed: number) =>
  withExternalMetadata(clusterBuilder()).set(facts.writeCounts, [
    { node: 'N1', generation: 1, completed, failed, isRecent: true },
  ])

/** Gossip on these admin nodes counts the nodes as dead, although they answer. */
const denying = (admins: readonly string[], ids: readonly number[], cluster = clusterBuilder()) =>
  admins.reduce(
    (builder, admin) =>
      builder.change(
        facts.gossip,
        ({ nodes }) => ({
          nodes: nodes.map((node) => (ids.includes(node.id) ? { ...node, state: 'dead' as const } : node)),
        }),
        admin,
      ),
    cluster,
  )

/** N3 and the other nodes do not hear each other. */
const outcast = () => denying(['N3'], [1, 2], denying(['N1', 'N2'], [3]))

const clockBehind = () => clusterBuilder().set(facts.clock, { minAheadMs: -3_000, maxAheadMs: -2_990 }, 'N3')

type Row = readonly [
  rule: string,
  answer: RuleAnswer['answer'],
  builder: ClusterBuilder,
  question: Question,
  asking?: Partial<Asking>,
]

const upgrade: Question = { ...stop(1), step: 'upgrade', to: '1.8.1' }

const table: readonly Row[] = [
  ['node-may-not-start-again', 'no', clusterBuilder().lose(facts.logs), stop(1), bannedBy('acme/a')],
  ['metadata-unread', 'unknown', clusterBuilder().lose(facts.logs), stop(1)],
  ['version-unsupported', 'no', clusterBuilder(), { ...pause(1), step: 'upgrade', to: '1.6.2' }],
  ['version-unknown', 'unknown', withVersions(null), { ...pause(1), step: 'upgrade', to: '1.6.2' }],
  [
    'migration-too-long',
    'no',
    beforeUpgrade({ largest: 9e6 }),
    { ...pause(1), step: 'upgrade', to: '1.8.1' },
  ],
  ['delayed-sends', 'no', withDelayedSends(), upgrade],
  ['node-would-exit', 'no', disabled(), pause(1)],
  ['no-node-left', 'no', clusterBuilder(), remove(1, 2, 3)],
  ['too-few-nodes-left', 'no', clusterBuilder(), remove(1, 2)],
  ['metadata-writes-refused', 'no', writing(9, 7), stop(1), after(writing(9, 3), 6_000)],
  ['metadata-writes-refused', 'no', writing(9, 7), pause(1), after(writing(9, 3), 6_000)],
  ['only-node', 'no', clusterBuilder({ nodes: 1 }), stop(1)],
  ['component-stops', 'no', clusterBuilder().down('N3'), stop(1), withoutResult],
  ['metadata-store-silent', 'no', silentStore(), stop(1)],
  ['metadata-store-silent', 'no', silentStore().down('N3'), pause(1)],
  ['metadata-writes-in-doubt', 'not-now', writing(9, 7), stop(1), after(writing(9, 6), 2_000)],
  [
    'node-hidden',
    'unknown',
    clusterBuilder().down('N2', 'RP2103').down('N3', 'RP2103').lose(facts.clusterState, 'N1', 'RP4001'),
    stop(2),
  ],
  ['node-unread', 'unknown', clusterBuilder().lose(facts.metrics, 'N2', 'RP3001'), stop(1)],
  ['node-disputed', 'not-now', outcast(), stop(2)],
  ['node-disputed', 'not-now', denying(['N1'], [3]), stop(2)],
  ['node-disputed', 'not-now', clusterBuilder(), stop(2), after(outcast())],
  ['node-disputed', 'not-now', clockBehind(), stop(2)],
  [
    'replica-crashing',
    'no',
    withReplicas(0, (node) => (node === 2 ? { replayStatus: 'starting' } : {})).set(facts.crashingReplicas, [
      { node: 'N2', partition: 0, errors: 5 },
    ]),
    stop(1),
  ],
  [
    'member-stuck',
    'not-now',
    clusterBuilder().set(facts.memberReads, memberReads({ behind: ['N3'] })),
    stop(1),
  ],
  [
    'node-not-ready',
    'not-now',
    clusterBuilder().change(facts.metadataServer, (view) => ({ ...view, leader: null }), 'N3'),
    stop(1),
  ],
  ['connection-broken', 'not-now', parted(), stop(2)],
  ['node-out-of-reach', 'unknown', clusterBuilder().down('N3', 'RP6006'), stop(1)],
  ['repository-needed', 'unknown', withDestination('s3:#1', onlyReplica()), stop(2)],
  [
    'member-slow',
    'not-now',
    // With five voters, only the logs need N3.
    clusterBuilder({ nodes: 5 })
      .set(facts.memberReads, memberReads({ nodes: 5, fsyncMs: { N3: 700 } }))
      .change(facts.logs, (all) => ({
        ...all,
        logs: all.logs.map((log) => ({
          ...log,
          chain: log.chain.map((segment) => ({
            ...segment,
            loglet: { ...segment.loglet, nodeset: [1, 2, 3] },
          })),
        })),
      })),
    stop(1),
  ],
  [
    'custom-check',
    'no',
    clusterBuilder(),
    stop(1),
    {
      custom: {
        refusals: [{ answer: 'no', consequence: 'check:a/b', reason: 'never', details: [], steps: [] }],
        notes: [],
      },
    },
  ],
  ['snapshots-ahead', 'not-now', withReplicas(1, () => ({ archivedLsn: '9000' })), stop(2)],
  ['snapshots-missing', 'no', withDestination(null, clusterBuilder({ nodes: 4 })), remove(4)],
  ['node-still-used', 'no', clusterBuilder({ nodes: 4 }), remove(4)],
  ['replicas-unread', 'unknown', withSpare().lose(facts.epoch, '1'), remove(4)],
  ['check-without-result', 'unknown', clusterBuilder(), stop(1), withoutResult],
  [
    'largest-out-of-reach',
    'unknown',
    clusterBuilder().down('N2', 'RP6006'),
    { ...stop(), withLargest: true },
  ],
  ['calls-hang', 'not-now', cutLink(), stop(1)],
  ['calls-hang', 'not-now', onAll((builder, node) => builder.unanswered(node, [1])), stop(1)],
  ['leaders-changing', 'not-now', leaderless(), stop(1)],
  [
    'leaders-changing',
    'not-now',
    withEpoch({ leader: { nodeId: { id: 3, generation: 1 }, partitionId: 1 } }),
    stop(1),
  ],
  ['leaders-changing', 'not-now', clusterBuilder(), stop(1), after(withEpoch({ epoch: '2' }))],
  ['leaders-changing', 'not-now', leaderless(), pause(1)],
  ['leaders-changing', 'not-now', claimed('follower'), stop(1), after(claimed('follower'), 3_000)],
  ['leaders-changing', 'not-now', claimed('leader'), stop(1), after(claimed('leader'), 4_500)],
  ['leaders-changing', 'not-now', leaderless(), stop(1), after(leaderless(), 4_500)],
  ['records-stuck', 'not-now', logServerCutOff(), stop(2), after(logServerCutOff())],
  ['records-stuck', 'not-now', logServerCutOff(), stop(2), after(logServerCutOff(40), 6_000)],
  ['records-stuck', 'not-now', leaderStuck(), stop(3), after(leaderStuck(), 6_000)],
  ['read-once', 'not-now', clusterBuilder(), stop(1), { earlier: [] }],
  [
    'view-overdue',
    'not-now',
    clusterBuilder().change(facts.clusterState, (view) => ({ ...view, refreshedAgoMs: 3_000 }), 'N1'),
    stop(3),
    after(clusterBuilder()),
  ],
  ['placement-moving', 'not-now', clusterBuilder(), stop(1), after(onlyReplica())],
  ['calls-unread', 'unknown', withVersions('1.7.12').lose(facts.deployments), upgrade],
  ['sends-unread', 'unknown', beforeUpgrade().lose(delayedSends), upgrade],
  ['nothing-left-on-node', 'yes', withSpare(), remove(4)],
  ['pause-accepted', 'yes', clusterBuilder({ nodes: 1 }), pause(1)],
  ['others-take-over', 'yes', claimed('follower'), stop(1), after(claimed('follower'), 4_500)],
  ['others-take-over', 'yes', clusterBuilder(), stop(1), after(clusterBuilder())],
  ['others-take-over', 'yes', clusterBuilder(), pause(1)],
  ['others-take-over', 'yes', outcast(), stop(3)],
  ['others-take-over', 'yes', writing(9, 7), stop(1), after(writing(9, 7), 6_000)],
  ['others-take-over', 'yes', leaderless().down('N1'), stop(1)],
  ['others-take-over', 'yes', leaderless(), pause(1), { hasWaited: true }],
]

it.each(table.map(([rule, answer, ...given]) => ({ rule, answer, given })))(
  'the rule $rule answers $answer',
  ({ rule, answer, given }) => {
    const asked = answerFor(...given)
    expect({ rule: asked.rule, answer: asked.answer }).toEqual({ rule, answer })
  },
)

it('does not rely on a node whose port-forward broke after it had identified itself', () => {
  const broken = [facts.linearizableRead, facts.metadataServer].reduce(
    (cluster, fact) => cluster.lose(fact, 'N3', 'RP2505'),
    clusterBuilder(),
  )
  expect(answerFor(broken, stop(1)).answer).toBe('unknown')
})

it('names the node that its peers reject, and not those that it rejects', () => {
  expect(answerFor(outcast(), stop(2)).because).toBe(
    'the cluster would need n3 (N3), but gossip on n1 (N1) and n2 (N2) does not count it as alive',
  )
})

it('says so if an external store has accepted a write', () => {
  expect(answerFor(writing(10, 7), stop(1), after(writing(9, 6))).notes).toContain(
    'The metadata is stored outside of the cluster, and the store has just accepted a write.',
  )
})

it('has a row for each rule, in their order', () => {
  expect([...new Set(table.map(([rule]) => rule))]).toEqual(rules.map(({ name }) => name))
})

it.each([
  ['a partition has no leader', leaderless(), pause(1)],
  ['calls to the node hang', cutLink(), stop(3)],
  ['calls hang', cutLink(), pause(1)],
  ['two nodes cannot reach each other', parted(), stop(1)],
])('does not say that everything keeps working while %s', (_, builder, question) => {
  expect(answerFor(builder, question, { hasWaited: true })).toMatchObject({
    answer: 'yes',
    because: 'something is broken already, but nothing else stops',
  })
})

it('allows stopping the log server that is cut off, but does not say that everything keeps working', () => {
  expect(answerFor(logServerCutOff(), stop(3), after(logServerCutOff(40), 6_000))).toMatchObject({
    answer: 'yes',
    because: 'something is broken already, but nothing else stops',
  })
})

it('claims less, but still says yes, if the ingress ports are closed to this machine', () => {
  const error = errorRecord('RP2401', { message: 'port 8080 is closed' })
  const closed = clusterBuilder().change(facts.probes, (probes) => ({
    ...probes,
    ingresses: probes.ingresses.map((ingress) => ({ ...ingress, answered: [], error })),
  }))
  expect(answerFor(closed, stop(1))).toMatchObject({
    answer: 'yes',
    because: 'logs and partitions stay available on n2 (N2) and n3 (N3)',
    notes: expect.arrayContaining(['Calls were not tried: port 8080 is closed.']),
  })
})

it('lets a node stop that would not start again, and says so', () => {
  const cluster = clusterBuilder().change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.map((node) =>
      node.id === 3 ? { ...node, storageState: 'disabled' as const } : node,
    ),
  }))
  expect(answerFor(cluster, stop(3))).toMatchObject({
    answer: 'yes',
    because: expect.stringContaining(
      'but n3 (N3) has the storage state disabled, and would exit when it starts',
    ),
    wouldNotStart: true,
  })
  expect(answerFor(clusterBuilder(), stop(3))).not.toHaveProperty('wouldNotStart')
})
