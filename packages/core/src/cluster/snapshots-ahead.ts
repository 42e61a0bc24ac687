import { derived } from '../facts/derived.ts'
import type { ClusterStateView } from '../model/index.ts'

/**
 * The IDs of the partitions whose latest snapshot has records that their log lacks, as after a restore of the volumes without the bucket.
 * Only a leader that has caught up shows where the log ends.
 */
export const findSnapshotsAhead = derived(({ nodes }: ClusterStateView): ReadonlySet<number> => {
  const replicas = nodes.flatMap((node) => (node.state === 'alive' ? node.partitions : []))
  const ahead = new Set<number>()
  for (const [partition, own] of Map.groupBy(replicas, ({ partitionId }) => partitionId)) {
    const leader = own.find(
      ({ effectiveMode, replayStatus }) => effectiveMode === 'leader' && replayStatus === 'active',
    )
    if (leader?.archivedLsn == null || leader.lastAppliedLsn === null) continue
    const archived = BigInt(leader.archivedLsn)
    if (own.every(({ lastAppliedLsn }) => BigInt(lastAppliedLsn ?? 0) < archived)) ahead.add(partition)
  }
  return ahead
})
