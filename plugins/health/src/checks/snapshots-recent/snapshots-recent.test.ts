import { facts } from '@restate-preflight/core'
import type { NodeSettings, ReplicaView } from '@restate-preflight/core/model'
import { clusterBuilder, memberReads, type ClusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { withIdent, withRegistration } from '../../../test/broken-clusters.ts'
import { withPartitionSnapshots } from '../../../test/partition-snapshots.ts'
import { snapshotsRecent } from './snapshots-recent.ts'

const hourly: NodeSettings = { 'worker.snapshots.snapshot-interval': '1h' }
const everyThousand: NodeSettings = { 'worker.snapshots.snapshot-interval-num-records': '1000' }

/** N1 leads partitions 0 and 3. Its followers do not know the snapshots. */
const archived = (archivedLsn: ReplicaView['archivedLsn'], lastAppliedLsn = '42') => ({
  leader: { archivedLsn, lastAppliedLsn },
})

const withAge = (seconds: number | null, builder: ClusterBuilder): ClusterBuilder =>
  builder.change(facts.metrics, (metrics) => ({ ...metrics, snapshotAgeSeconds: seconds }), 'N1')

/** N1 leads partitions 0 to 3. Only partition 0 gets many records. */
const oneBusyPartition = (settings: NodeSettings): ClusterBuilder =>
  withPartitionSnapshots(clusterBuilder({ nodes: 1, partitions: 4 }), settings, archived('40')).change(
    facts.clusterState,
    (view) => ({
      ...view,
      nodes: view.nodes.map((node) =>
        node.state === 'dead'
          ? node
          : {
              ...node,
              partitions: node.partitions.map((replica) =>
                replica.partitionId === 0 ? { ...replica, lastAppliedLsn: '600000' } : replica,
              ),
            },
      ),
    }),
    'N1',
  )

/** N1 retains two snapshots, so their age shows nothing. In each read, it has counted these successful and failed uploads. */
const withUploads = (...counts: readonly (readonly [number, number])[]): ClusterBuilder => {
  const all = counts.map(([succeeded, failed]) => ({ succeeded, failed }))
  const reads = memberReads({ nodes: 1, reads: all.length }).map((read, index) => ({
    ...read,
    nodes: read.nodes.map((node) => ({ ...node, uploads: all[index] })),
  }))
  const settings = { ...hourly, 'worker.snapshots.num-retained': '2' }
  return withAge(500_000, withPartitionSnapshots(clusterBuilder({ nodes: 1 }), settings, archived('40')))
    .change(facts.metrics, (metrics) => ({ ...metrics, uploads: all.at(-1)! }), 'N1')
    .set(facts.memberReads, reads)
}

const failing = [
  { message: 'overdue', targets: ['N1'], data: { lag: 'n1 (N1) keeps failing to upload its snapshots' } },
] as const

const byDefault = (ageSeconds: number, lastAppliedLsn: string): ClusterBuilder =>
  withAge(
    ageSeconds,
    withPartitionSnapshots(
      clusterBuilder({ nodes: 1, version: '1.8.2' }),
      {},
      archived('40', lastAppliedLsn),
    ),
  )

checkTester(snapshotsRecent, {
  passes: [
    {
      name: 'old snapshots of quiet partitions under the default schedule',
      snapshot: byDefault(500_000, '90000'),
    },
    {
      name: 'recent snapshots of busy partitions under the default schedule',
      snapshot: byDefault(4_000, '900000'),
    },
    { name: 'uploads that failed long ago', snapshot: withUploads([9, 250], [9, 250]) },
    { name: 'uploads that succeed again', snapshot: withUploads([4, 240], [4, 250], [5, 251]) },
    { name: 'one failure long after an incident', snapshot: withUploads([9, 250], [9, 251], [10, 251]) },
    { name: 'a hiccup of the object store', snapshot: withUploads([4, 0], [4, 2], [4, 2]) },
    { name: 'workers without a snapshot destination', snapshot: clusterBuilder() },
    {
      name: 'recent snapshots',
      snapshot: withAge(4_000, withPartitionSnapshots(clusterBuilder(), hourly, archived('40'))),
    },
    {
      name: 'a repository without snapshots until the first one is due',
      snapshot: withAge(3_500, withPartitionSnapshots(clusterBuilder(), hourly, archived('0'))),
    },
    {
      name: 'a leader that cannot read the repository, which is another finding',
      snapshot: withAge(500_000, withPartitionSnapshots(clusterBuilder(), hourly, archived(null))),
    },
    {
      name: 'old snapshots of partitions without new records',
      snapshot: withAge(
        500_000,
        withPartitionSnapshots(clusterBuilder(), { ...hourly, ...everyThousand }, archived('40')),
      ),
    },
    {
      name: 'an old snapshot of idle partitions, because Restate does not store an equal one again',
      snapshot: withAge(
        500_000,
        withPartitionSnapshots(
          clusterBuilder(),
          { ...hourly, 'worker.durability-mode': 'none' },
          archived('40'),
        ),
      ),
    },
    {
      name: 'as many retained snapshots as configured',
      snapshot: withPartitionSnapshots(
        clusterBuilder(),
        { ...everyThousand, 'worker.snapshots.num-retained': '5' },
        archived('1000', '7500'),
      ),
    },
    {
      name: 'busy partitions that get many records until their next snapshot is ready',
      snapshot: withAge(
        8,
        withPartitionSnapshots(clusterBuilder({ partitions: 1 }), everyThousand, archived('1000', '14000')),
      ),
    },
  ],
  finds: [
    {
      name: 'old snapshots of busy partitions under the default schedule',
      snapshot: byDefault(500_000, '900000'),
      findings: [{ message: 'overdue', targets: ['N1'] }],
    },
    {
      name: 'the rare attempts of one partition',
      snapshot: withUploads([4, 7], [4, 7], [4, 8]),
      findings: failing,
    },
    { name: 'uploads that keep failing', snapshot: withUploads([4, 246], [4, 250]), findings: failing },
    {
      name: 'uploads that keep failing on a version without the age',
      snapshot: withRegistration(withUploads([0, 1], [0, 3], [0, 5]), 1, { binaryVersion: '1.6.2' }),
      findings: failing,
    },
    {
      name: 'snapshots that are much older than the interval',
      snapshot: withAge(18_000, withPartitionSnapshots(clusterBuilder(), hourly, archived('40'))),
      findings: [
        {
          message: 'overdue',
          targets: ['N1'],
          data: { lag: 'n1 (N1) takes a snapshot every 1h, but has taken none for 5 hours' },
        },
      ],
    },
    {
      name: 'a first snapshot that is never uploaded',
      snapshot: withAge(
        350_000,
        withPartitionSnapshots(
          clusterBuilder(),
          { 'worker.snapshots.snapshot-interval': '1d' },
          archived('0'),
        ),
      ),
      findings: [
        {
          message: 'overdue',
          targets: ['N1'],
          data: { lag: 'n1 (N1) takes a snapshot every 1d, but has taken none for 4 days' },
        },
      ],
    },
    {
      name: 'old snapshots of partitions with many new records, if both are required',
      snapshot: withAge(
        18_000,
        withPartitionSnapshots(
          clusterBuilder({ partitions: 1 }),
          { ...hourly, ...everyThousand },
          archived('1000', '5000'),
        ),
      ),
      findings: [
        {
          message: 'overdue',
          targets: ['N1'],
          data: { lag: 'n1 (N1) takes a snapshot every 1h, but has taken none for 5 hours' },
        },
      ],
    },
    {
      name: 'many more records than a snapshot is due for',
      snapshot: withPartitionSnapshots(
        clusterBuilder({ partitions: 1 }),
        everyThousand,
        archived('1000', '5000'),
      ),
      findings: [
        {
          message: 'overdue',
          targets: ['N1'],
          data: { lag: 'n1 (N1) takes a snapshot every 1000 records, but has taken none for 4000 records' },
        },
      ],
    },
  ],
  unknown: [
    {
      name: 'settings that could not be read',
      snapshot: withPartitionSnapshots(clusterBuilder(), hourly, archived('40')).lose(
        facts.settings,
        'N1',
        'RP3002',
      ),
      targets: ['N1'],
    },
    {
      name: 'an interval in an unknown unit',
      snapshot: withPartitionSnapshots(
        clusterBuilder({ nodes: 1 }),
        { 'worker.snapshots.snapshot-interval': '2 moons' },
        archived('40'),
      ),
      targets: ['N1'],
    },
    {
      name: 'no fresh view of the partitions',
      snapshot: withPartitionSnapshots(clusterBuilder({ nodes: 1 }), hourly, archived('40')).lose(
        facts.clusterState,
        'N1',
        'RP4004',
      ),
      targets: ['N1'],
    },
    {
      name: 'metrics that could not be read',
      snapshot: withPartitionSnapshots(clusterBuilder(), hourly, archived('40')).lose(
        facts.metrics,
        'N1',
        'RP3002',
      ),
      targets: ['N1'],
    },
  ],
  skipped: [
    {
      name: 'an old snapshot, if the newest of several retained ones is not known',
      targets: ['N1', 'N2', 'N3'],
      snapshot: withAge(
        500_000,
        withPartitionSnapshots(
          clusterBuilder(),
          { ...hourly, 'worker.snapshots.num-retained': '2' },
          archived('4000', '5000'),
        ),
      ),
    },
    {
      name: 'old snapshots that may all belong to partitions with too few records for a new one',
      targets: ['N1'],
      snapshot: withAge(18_000, oneBusyPartition({ ...hourly, ...everyThousand })),
    },
    {
      name: 'old snapshots that may all belong to idle partitions',
      targets: ['N1'],
      snapshot: withAge(18_000, oneBusyPartition({ ...hourly, 'worker.durability-mode': 'none' })),
    },
    {
      name: 'old snapshots of partitions that were busy before, if several are retained',
      targets: ['N1', 'N2', 'N3'],
      snapshot: withAge(
        18_000,
        withPartitionSnapshots(
          clusterBuilder(),
          { ...hourly, ...everyThousand, 'worker.snapshots.num-retained': '2' },
          archived('1000', '9000'),
        ),
      ),
    },
    {
      name: 'old snapshots of partitions that another node leads now',
      targets: ['N1', 'N2', 'N3'],
      snapshot: withAge(
        500_000,
        withPartitionSnapshots(clusterBuilder({ partitions: 3 }), hourly, {
          ...archived('40'),
          follower: { archivedLsn: '9' },
        }),
      ),
    },
    {
      name: 'a worker that takes snapshots only on request',
      snapshot: withPartitionSnapshots(clusterBuilder({ nodes: 1 }), {}, archived('40')),
      targets: ['N1'],
    },
    {
      name: 'a node that is not a worker',
      snapshot: withIdent(withPartitionSnapshots(clusterBuilder(), everyThousand, archived('40')), 'N2', {
        roles: ['admin'],
      }),
      targets: ['N2'],
    },
    { name: 'a node that does not answer', snapshot: clusterBuilder().down('N3'), targets: ['N3'] },
    {
      name: 'a node that does not report its settings because of its version',
      snapshot: withRegistration(clusterBuilder(), 2, { binaryVersion: '1.6.2' }),
      targets: ['N2'],
    },
  ],
})
