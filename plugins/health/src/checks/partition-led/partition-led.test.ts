import { facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { seenDead, withReplica, withViewAge } from '../../../test/broken-clusters.ts'
import { partitionLed } from './partition-led.ts'

const all = ['N1', 'N2', 'N3']
const follower = { effectiveMode: 'follower' } as const
const leader = { effectiveMode: 'leader' } as const
const notStarting = (destination: string | null) =>
  [1, 2].reduce(
    (builder, node) =>
      withReplica(builder, all, node, 0, { ...follower, replayStatus: 'starting', lastAppliedLsn: null }).set(
        facts.settings,
        { 'worker.snapshots.destination': destination },
        `N${node}`,
      ),
    clusterBuilder(),
  )
/** N1 still sees itself as the leader of partition 0, which N2 has claimed, and the other nodes have no view. */
const ownWord = (code: 'RP6005' | 'RP3001') =>
  clusterBuilder({ partitions: 1 })
    .lose(facts.clusterState, 'N2', code)
    .lose(facts.clusterState, 'N3', code)
    .change(
      facts.epoch,
      (epoch) =>
        epoch && { ...epoch, epoch: '4', leader: { nodeId: { id: 2, generation: 1 }, partitionId: 0 } },
      '0',
    )
/** Partition 0 has its replicas on N1, which leads it, and N2. */
const leaderless = () => withReplica(clusterBuilder(), all, 1, 0, follower)

checkTester(partitionLed, {
  passes: [
    { name: 'a cluster whose partitions all have a leader', snapshot: clusterBuilder() },
    {
      name: 'a leader that only one admin has seen so far',
      snapshot: withReplica(clusterBuilder(), ['N1', 'N2'], 1, 0, follower),
    },
    {
      name: 'a replaced leader of an older epoch next to the new one',
      snapshot: withReplica(clusterBuilder(), all, 2, 0, { ...leader, lastObservedLeaderEpoch: '4' }),
    },
    {
      name: 'a leader that moved between the views of different admins',
      snapshot: withReplica(withReplica(clusterBuilder(), ['N1'], 1, 0, follower), ['N1'], 2, 0, leader),
    },
  ],
  finds: [
    {
      name: 'a replica that is about to lead',
      snapshot: withReplica(clusterBuilder(), all, 1, 0, { effectiveMode: 'becoming-leader' }),
      findings: [{ message: 'no-leader', targets: ['0'] }],
    },
    {
      name: 'partitions whose leader has just stopped answering',
      snapshot: clusterBuilder().down('N1', 'RP3001'),
      findings: [
        { message: 'leader-silent', targets: ['0'], data: { node: 'N1' }, follows: ['health/node-alive N1'] },
        { message: 'leader-silent', targets: ['3'], follows: ['health/node-alive N1'] },
      ],
    },
    {
      name: 'a partition without a leader',
      snapshot: leaderless(),
      findings: [
        { message: 'no-leader', targets: ['0'], data: { partition: 0, replicas: ['N1', 'N2'] }, follows: [] },
      ],
    },
    {
      name: 'a partition whose replica set an operator emptied',
      snapshot: leaderless().change(
        facts.epoch,
        (epoch) => epoch && { ...epoch, current: { ...epoch.current, replicaSet: [] } },
        '0',
      ),
      findings: [
        {
          message: 'no-leader',
          targets: ['0'],
          data: { replicas: [] },
          follows: ['consistency/replica-set-complete 0'],
        },
      ],
    },
    {
      name: 'partitions whose leader is dead',
      snapshot: seenDead(clusterBuilder().down('N1'), 1, ['N2', 'N3']),
      findings: [
        { message: 'no-leader', targets: ['0'], follows: ['health/node-alive N1'] },
        { message: 'no-leader', targets: ['3'], follows: ['health/node-alive N1'] },
      ],
    },
    {
      name: 'a leader that only a stale view shows',
      snapshot: withViewAge(withReplica(clusterBuilder(), ['N1', 'N2'], 1, 0, follower), ['N3'], 10_000),
      findings: [{ message: 'no-leader', targets: ['0'] }],
    },
    {
      name: 'a leader whose processor is broken',
      snapshot: withReplica(clusterBuilder(), all, 1, 0, { brokenReason: 'ahead-of-log' }),
      findings: [{ message: 'no-leader', targets: ['0'] }],
    },
    {
      name: 'a partition that no node has claimed yet',
      snapshot: leaderless().set(facts.epoch, null, '0'),
      findings: [
        {
          message: 'no-leader',
          targets: ['0'],
          data: { replicas: ['unknown'] },
          follows: ['consistency/partition-has-epoch 0'],
        },
      ],
    },
    {
      name: 'a partition whose replicas wait for a snapshot repository that does not answer',
      snapshot: notStarting('s3:#0c5f2d'),
      findings: [
        {
          message: 'no-replica-starts',
          targets: ['0'],
          data: { replicas: ['N1', 'N2'] },
          follows: ['health/partitions-not-blocked N1', 'health/partitions-not-blocked N2'],
        },
      ],
    },
    {
      name: 'a partition whose replicas wait for a log that too few log servers could store',
      snapshot: notStarting(null).change(facts.logs, (logs) => ({
        ...logs,
        defaultProvider: { kind: 'replicated' as const, replication: { node: 4 }, targetNodesetSize: 0 },
      })),
      findings: [
        { message: 'no-replica-starts', targets: ['0'], follows: ['consistency/partition-has-log 0'] },
      ],
    },
    {
      name: 'a partition whose election is frozen',
      snapshot: leaderless().change(
        facts.epoch,
        (epoch) => epoch && { ...epoch, leadershipPolicy: { freeze: { reason: 'migration' } } },
        '0',
      ),
      findings: [{ message: 'election-frozen', targets: ['0'], data: { reason: 'migration' } }],
    },
    {
      name: 'a missing leader, not a freeze, if the policy only pins the leader',
      snapshot: leaderless().change(
        facts.epoch,
        (epoch) => epoch && { ...epoch, leadershipPolicy: { affinity: { Node: 1 } } },
        '0',
      ),
      findings: [{ message: 'no-leader', targets: ['0'] }],
    },
    {
      name: 'two leaders of the same epoch in one view',
      snapshot: withReplica(clusterBuilder(), ['N3'], 2, 0, leader),
      findings: [{ message: 'two-leaders', targets: ['0'], data: { leaders: ['N1', 'N2'] } }],
    },
  ],
  unknown: [
    {
      name: 'a cluster without a fresh view on any admin node',
      snapshot: withViewAge(clusterBuilder({ partitions: 2 }), all, null),
      targets: ['0', '1'],
    },
    {
      name: 'a cluster whose partition table could not be read',
      snapshot: clusterBuilder().lose(facts.partitionTable),
      targets: ['*'],
    },
    {
      name: 'a partition whose leader is only reported by itself, while another node has claimed it',
      snapshot: ownWord('RP3001'),
      targets: ['0'],
    },
  ],
  skipped: [
    {
      name: 'a partition whose leader is only reported by itself, if no other node was to be asked',
      snapshot: ownWord('RP6005'),
    },
  ],
})
