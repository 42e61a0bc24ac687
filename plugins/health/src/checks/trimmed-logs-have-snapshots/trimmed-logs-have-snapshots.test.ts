import { facts } from '@restate-preflight/core'
import { evaluateCheck, lifecycleOf } from '@restate-preflight/core/host'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { expect, it } from 'vitest'
import { withRegistration } from '../../../test/broken-clusters.ts'
import { withPartitionSnapshots } from '../../../test/partition-snapshots.ts'
import { trimmedLogsHaveSnapshots } from './trimmed-logs-have-snapshots.ts'

/** A cluster in which the log of partition 0 was trimmed. */
const trimmed = (trimPoint = '30', builder = clusterBuilder()): ClusterBuilder =>
  builder.set(facts.trimPoint, trimPoint, '0')

const hourly = { 'worker.snapshots.snapshot-interval': '1h' }

checkTester(trimmedLogsHaveSnapshots, {
  passes: [
    { name: 'logs that were never trimmed', snapshot: clusterBuilder() },
    {
      name: 'a trimmed log with a snapshot',
      snapshot: withPartitionSnapshots(trimmed(), hourly, { leader: { archivedLsn: '30' } }),
    },
    {
      name: 'a snapshot that only the last leader knows',
      snapshot: withPartitionSnapshots(trimmed(), hourly, { follower: { archivedLsn: '35' } }),
    },
    { name: 'a single worker', snapshot: trimmed('30', clusterBuilder({ nodes: 1 })) },
    {
      name: 'a single worker next to a node with other roles',
      snapshot: withRegistration(trimmed('30', clusterBuilder({ nodes: 2 })), 2, { roles: ['admin'] }),
    },
  ],
  finds: [
    {
      name: 'a trimmed log in a cluster without snapshots',
      snapshot: trimmed(),
      findings: [
        {
          message: 'no-snapshot',
          targets: ['0'],
          data: {
            partition: 0,
            gap: 'Partition 0: records up to LSN 30 were trimmed, and there is no snapshot',
            replicas: ['N1', 'N2'],
          },
        },
      ],
    },
    {
      name: 'a trimmed log without a snapshot in the repository',
      snapshot: withPartitionSnapshots(trimmed(), hourly, { leader: { archivedLsn: '0' } }),
      findings: [{ message: 'no-snapshot', targets: ['0'] }],
    },
    {
      name: 'a leader that may only know an older snapshot since a failover',
      snapshot: withPartitionSnapshots(trimmed(), hourly, { leader: { archivedLsn: '12' } }),
      findings: [
        {
          message: 'snapshot-not-known',
          severity: 'info',
          targets: ['0'],
          data: {
            gap: 'Partition 0: records up to LSN 30 were trimmed, and the latest snapshot that its replicas know ends at LSN 12',
          },
        },
      ],
    },
    {
      name: 'a log that was trimmed further than its latest snapshot by hand, without a recent failover',
      snapshot: withPartitionSnapshots(trimmed(), hourly, {
        leader: { archivedLsn: '12' },
        uptimeSeconds: 90_000,
      }),
      findings: [
        {
          message: 'no-snapshot',
          severity: 'high',
          targets: ['0'],
          data: {
            gap: 'Partition 0: records up to LSN 30 were trimmed, and the latest snapshot ends at LSN 12',
          },
        },
      ],
    },
    {
      name: 'a log that was trimmed further than its latest snapshot, which this mode allows',
      snapshot: withPartitionSnapshots(
        trimmed(),
        { ...hourly, 'worker.durability-mode': 'replica-set-only' },
        { leader: { archivedLsn: '12' } },
      ),
      findings: [
        {
          message: 'no-snapshot',
          targets: ['0'],
          data: {
            gap: 'Partition 0: records up to LSN 30 were trimmed, and the latest snapshot ends at LSN 12',
          },
        },
      ],
    },
    {
      name: 'a trimmed log of two workers',
      snapshot: trimmed('30', clusterBuilder({ nodes: 2 })),
      findings: [{ message: 'no-snapshot', targets: ['0'] }],
    },
    {
      name: 'an older snapshot if one worker trims without snapshots',
      snapshot: withPartitionSnapshots(trimmed(), hourly, { leader: { archivedLsn: '12' } }).change(
        facts.settings,
        (own) => ({ ...own, 'worker.durability-mode': 'replica-set-only' }),
        'N2',
      ),
      findings: [{ message: 'no-snapshot', targets: ['0'] }],
    },
  ],
  unknown: [
    {
      name: 'a leader that has not read its latest snapshot',
      snapshot: withPartitionSnapshots(trimmed(), hourly, { follower: { archivedLsn: '12' } }),
      targets: ['0'],
    },
    {
      name: 'a trim point that could not be read',
      snapshot: clusterBuilder().lose(facts.trimPoint, '1', 'RP3001'),
      targets: ['1'],
    },
    {
      name: 'workers that do not report their settings',
      snapshot: ['N1', 'N2', 'N3'].reduce(
        (builder, node) => builder.lose(facts.settings, node, 'RP3002'),
        trimmed(),
      ),
      targets: ['0'],
    },
  ],
})

it.each([
  ['is about to read', hourly, 20, 'RP6009'],
  ['should have read', hourly, 90, 'RP6004'],
  ['never reads', {}, 20, 'RP6004'],
])(
  'lets the run wait only for a result that is near, if the leader %s the repository',
  (_, settings, uptimeSeconds, code) => {
    const snapshot = withPartitionSnapshots(trimmed(), settings, { uptimeSeconds }).build()
    const input = { snapshot, lifecycle: lifecycleOf(snapshot), options: { maxAgeMs: 10_000 } }
    expect(evaluateCheck(trimmedLogsHaveSnapshots, input)[0]?.outcome).toMatchObject({ error: { code } })
  },
)
