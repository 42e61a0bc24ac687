import { facts } from '@restate-preflight/core'
import { findAllPartitionSnapshotsAhead } from '@restate-preflight/core/host'
import { expect, it } from 'vitest'
import { clusterBuilder, type ClusterBuilder } from '../src/index.ts'
import { seeReplicas } from './what-if-clusters.ts'

/** The log servers have 42 records, and the latest snapshot has 30. */
const leaderAt = (lastAppliedLsn: string | null) =>
  seeReplicas(clusterBuilder({ partitions: 1 }), 3, (id) =>
    id === 1 ? { archivedLsn: '30', lastAppliedLsn } : null,
  )

it.each<[string, ClusterBuilder, readonly number[]]>([
  ['is not ahead if the log servers have its records', leaderAt('20'), []],
  ['is ahead if the partition table cannot be read', leaderAt('20').lose(facts.partitionTable), [0]],
  ['is ahead if the logs cannot be read', leaderAt('20').lose(facts.logs), [0]],
  [
    'is ahead if its log is missing',
    leaderAt('20').change(facts.logs, (logs) => ({ ...logs, logs: [] })),
    [0],
  ],
  ['is not ahead of a leader that reports no progress yet', leaderAt(null).lose(facts.logletTails), []],
])('a snapshot that no replica has reached %s', (_, builder, partitions) => {
  expect([...findAllPartitionSnapshotsAhead(builder.build())]).toEqual(partitions)
})
