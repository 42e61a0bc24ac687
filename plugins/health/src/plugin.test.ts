import { facts } from '@restate-preflight/core'
import { clusterBuilder, memberReads } from '@restate-preflight/testkit'
import { pluginTester } from '@restate-preflight/testkit/vitest'
import { withRegistration, withReplica } from '../test/broken-clusters.ts'
import { daysAgo, withOldSegment } from '../test/old-segment.ts'
import { recordedCluster } from '../test/recorded.ts'
import { withPartitionSnapshots } from '../test/partition-snapshots.ts'
import plugin from './plugin.ts'

const certificate = { validFrom: '2025-01-01T00:00:00.000Z', validTo: '2035-01-01T00:00:00.000Z' }
const address = 'https://n1.example:5122'

/** Only a node with TLS has a certificate. */
const withTls = clusterBuilder()
  .nodes((nodes) => nodes.map((node) => (node.key === 'N1' ? { ...node, address } : node)))
  .change(facts.advertised, (contact) => ({ ...contact, address, certificate }), 'N1')
  .build()

const withSchedule = withPartitionSnapshots(
  clusterBuilder(),
  { 'worker.snapshots.snapshot-interval': '1h' },
  { leader: { archivedLsn: '40' } },
)

const trimmed = clusterBuilder().set(facts.trimPoint, '30', '0')

const blocked = clusterBuilder().change(
  facts.metrics,
  (metrics) => ({ ...metrics, blockedPartitions: [{ partition: '1', reason: 'version_barrier' }] }),
  'N1',
)

const restarted = clusterBuilder().set(facts.restarts, { count: 1, seconds: 20 }, 'N1')

const untrimmed = withOldSegment(daysAgo, '40')

const notStarting = [1, 2].reduce(
  (builder, node) =>
    withReplica(builder, ['N1', 'N2', 'N3'], node, 0, {
      effectiveMode: 'follower',
      replayStatus: 'starting',
      lastAppliedLsn: null,
    }),
  clusterBuilder(),
)

const clockBehind = clusterBuilder()
  .set(facts.clock, { minAheadMs: -30_005, maxAheadMs: -29_995 }, 'N3')
  .change(facts.metrics, (metrics) => ({ ...metrics, failureDetector: { nodes: {}, lonely: true } }), 'N3')
  .unanswered('N3', [0])

pluginTester(plugin, {
  snapshots: [
    withTls,
    withRegistration(clusterBuilder(), 3, { roles: ['admin', 'metadata-server'] }).build(),
    clusterBuilder()
      .set(facts.memberReads, memberReads({ fsyncMs: { N1: 700 } }))
      .build(),
    clockBehind.build(),
    ...[withSchedule, trimmed, untrimmed, blocked, notStarting, restarted, recordedCluster({})].map(
      (builder) => builder.build(),
    ),
  ],
})
