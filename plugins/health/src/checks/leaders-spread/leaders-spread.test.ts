import { facts } from '@restate-preflight/core'
import type { Json } from '@restate-preflight/core/model'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { withIdent, withRegistration } from '../../../test/broken-clusters.ts'
import { leadersSpread } from './leaders-spread.ts'

/** N1 leads this number of 24 partitions, and N2 the others. Both have replicas of all. */
const withLeaders = (count: number, leadershipPolicy: Json = null, replicaSet = [1, 2]): ClusterBuilder => {
  const builder = clusterBuilder({ partitions: 24 })
  for (let id = 0; id < 24; id++) {
    const leader = { nodeId: { id: id < count ? 1 : 2, generation: 1 }, partitionId: id }
    builder.change(
      facts.epoch,
      (epoch) => epoch && { ...epoch, leader, leadershipPolicy, current: { ...epoch.current, replicaSet } },
      String(id),
    )
  }
  return builder
}

const afterRestart = (policy: string, ageSeconds: number): ClusterBuilder =>
  withIdent(withLeaders(24), 'N2', { ageSeconds }).set(
    facts.settings,
    { 'admin.leader-handover-policy': policy },
    'N1',
  )

checkTester(leadersSpread, {
  passes: [
    { name: 'leaders that have yet to return to a node', snapshot: afterRestart('catch-up-time', 120) },
    { name: 'a healthy cluster', snapshot: clusterBuilder() },
    { name: 'some more leaders on one node', snapshot: withLeaders(20) },
    {
      name: 'leaders that were pinned to one node',
      snapshot: withLeaders(24, { affinity: { Node: 1 } }),
    },
    { name: 'leaders without another replica to move to', snapshot: withLeaders(24, null, [1]) },
    {
      name: 'leaders on one of two workers that are left',
      snapshot: withRegistration(withLeaders(22), 3, { workerState: 'draining' }),
    },
  ],
  finds: [
    ...[afterRestart('immediate', 120), afterRestart('catch-up-time', 900)].map((snapshot, index) => ({
      name: `leaders that should have returned (${index})`,
      snapshot,
      findings: [{ message: 'many-leaders' as const, targets: ['cluster'] }],
    })),
    {
      name: 'nearly all leaders on one node',
      snapshot: withLeaders(22),
      findings: [
        {
          message: 'many-leaders',
          targets: ['cluster'],
          data: {
            node: 'N1',
            count: 22,
            total: 24,
            share: 8,
          },
        },
      ],
    },
  ],
  unknown: [
    {
      name: 'an epoch that could not be read',
      snapshot: clusterBuilder().lose(facts.epoch, '0', 'RP3001'),
      targets: ['cluster'],
    },
  ],
  skipped: [
    {
      name: 'versions in which leaders cannot be pinned',
      snapshot: withRegistration(clusterBuilder(), 2, { binaryVersion: '1.6.2' }),
      targets: ['cluster'],
    },
  ],
})
