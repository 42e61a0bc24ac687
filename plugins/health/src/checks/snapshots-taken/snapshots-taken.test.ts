import { facts } from '@restate-preflight/core'
import type { NodeSettings, ReplicaView } from '@restate-preflight/core/model'
import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { withIdent, withRegistration } from '../../../test/broken-clusters.ts'
import { withPartitionSnapshots } from '../../../test/partition-snapshots.ts'
import { snapshotsTaken } from './snapshots-taken.ts'

const hourly: NodeSettings = { 'worker.snapshots.snapshot-interval': '1h' }

const trimming = (settings: NodeSettings): NodeSettings => ({
  ...settings,
  'worker.durability-mode': 'replica-set-only',
})

/** N1 leads partitions 0 and 3. Its followers do not know the snapshots. */
const archived = (archivedLsn: ReplicaView['archivedLsn']) => ({ leader: { archivedLsn } })

const with182 = () => clusterBuilder({ nodes: 1, version: '1.8.2' })
const manual: NodeSettings = { 'worker.snapshots.snapshot-interval': '0s' }

checkTester(snapshotsTaken, {
  passes: [
    {
      name: 'the default schedule of 1.8.2 before its first snapshot',
      snapshot: withPartitionSnapshots(with182(), {}, archived('0')),
    },
    {
      name: 'snapshots that are manual on 1.8.2, if there are some',
      snapshot: withPartitionSnapshots(with182(), manual, archived('40')),
    },
    {
      name: 'a leader that is still catching up with the latest snapshot',
      snapshot: withPartitionSnapshots(clusterBuilder({ nodes: 1 }), hourly, {
        leader: { archivedLsn: '712', lastAppliedLsn: '162', replayStatus: 'catching-up' },
      }),
    },
    {
      name: 'a snapshot of the last record',
      snapshot: withPartitionSnapshots(clusterBuilder(), hourly, {
        leader: { archivedLsn: '712', lastAppliedLsn: '712' },
      }),
    },
    {
      // As on a busy real cluster: the log servers have 42 records, and the leader reports its progress only once a second.
      name: 'a snapshot that is newer than the last status of its leader',
      snapshot: withPartitionSnapshots(clusterBuilder({ nodes: 1 }), hourly, {
        leader: { archivedLsn: '42', lastAppliedLsn: '28' },
      }),
    },
    { name: 'a single worker without a snapshot destination', snapshot: clusterBuilder({ nodes: 1 }) },
    {
      name: 'workers that trim logs without snapshots, which another check reports',
      snapshot: clusterBuilder({ nodes: 2 })
        .change(facts.settings, trimming, 'N1')
        .change(facts.settings, trimming, 'N2'),
    },
    { name: 'snapshots', snapshot: withPartitionSnapshots(clusterBuilder(), hourly, archived('40')) },
    {
      name: 'a repository without snapshots, as long as it can be read',
      snapshot: withPartitionSnapshots(clusterBuilder(), hourly, archived('0')),
    },
    {
      name: 'snapshots that are only taken on request, if there are some',
      snapshot: withPartitionSnapshots(clusterBuilder(), {}, archived('40')),
    },
    {
      name: 'a worker that has just started and not read its latest snapshots yet',
      snapshot: withPartitionSnapshots(clusterBuilder(), hourly, { ...archived(null), uptimeSeconds: 40 }),
    },
  ],
  finds: [
    {
      name: 'manual snapshots on 1.8.2, whose leaders do not read the repository',
      snapshot: withPartitionSnapshots(with182(), manual, archived(null)),
      findings: [{ message: 'not-scheduled', targets: ['N1'], severity: 'info' }],
    },
    {
      name: 'a repository that cannot be read under the default schedule of 1.8.2',
      snapshot: withPartitionSnapshots(with182(), {}, archived(null)),
      findings: [{ message: 'repository-unreadable', targets: ['N1'], severity: 'high' }],
    },
    {
      name: 'snapshots from after the backup that was restored',
      snapshot: withPartitionSnapshots(clusterBuilder({ nodes: 1, partitions: 1 }), hourly, {
        leader: { archivedLsn: '712', lastAppliedLsn: '162' },
      }),
      findings: [
        {
          message: 'ahead-of-log',
          targets: ['N1'],
          severity: 'medium',
          data: { gaps: ['Partition 0: the snapshot ends at LSN 712, and the log at LSN 162'] },
        },
      ],
    },
    {
      name: 'a snapshot with one record more than the log servers have',
      snapshot: withPartitionSnapshots(clusterBuilder({ nodes: 1, partitions: 1 }), hourly, {
        leader: { archivedLsn: '43', lastAppliedLsn: '28' },
      }),
      findings: [{ message: 'ahead-of-log', targets: ['N1'], severity: 'medium' }],
    },
    ...(
      [
        ['info', 600],
        ['medium', 90_000],
      ] as const
    ).map(([severity, uptimeSeconds]) => ({
      name: `no known snapshot ${uptimeSeconds} s after a start as ${severity}`,
      snapshot: withPartitionSnapshots(
        clusterBuilder({ nodes: 1 }),
        {},
        { ...archived(null), uptimeSeconds },
      ),
      findings: [{ message: 'not-scheduled' as const, targets: ['N1'], severity }],
    })),
    {
      name: 'workers without a snapshot destination',
      snapshot: clusterBuilder({ nodes: 2 }),
      findings: ['N1', 'N2'].map((node) => ({
        message: 'no-destination',
        severity: 'info',
        targets: [node],
        data: { node },
      })),
    },
    {
      name: 'workers with a destination and no interval',
      snapshot: withPartitionSnapshots(clusterBuilder(), {}, { ...archived(null), uptimeSeconds: 90_000 }),
      findings: [
        { message: 'not-scheduled', targets: ['N1'], data: { node: 'N1', partitions: ['0', '3'] } },
        { message: 'not-scheduled', targets: ['N2'], data: { partitions: ['1'] } },
        { message: 'not-scheduled', targets: ['N3'], data: { partitions: ['2'] } },
      ],
    },
    {
      name: 'a leader that cannot read the repository',
      snapshot: withPartitionSnapshots(clusterBuilder({ partitions: 1 }), hourly, archived(null)),
      findings: [
        {
          message: 'repository-unreadable',
          severity: 'high',
          targets: ['N1'],
          data: { node: 'N1', partitions: ['0'] },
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
      name: 'no fresh view of the partitions',
      snapshot: withPartitionSnapshots(clusterBuilder({ nodes: 1 }), hourly, archived('40')).lose(
        facts.clusterState,
        'N1',
        'RP4004',
      ),
      targets: ['N1'],
    },
  ],
  skipped: [
    {
      name: 'a node that is not a worker',
      snapshot: withIdent(withPartitionSnapshots(clusterBuilder(), {}, archived('40')), 'N2', {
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
