import { derived, logWithId } from '../facts/derived.ts'
import { facts } from '../facts/facts.ts'
import type { ClusterStateView, LogletTails, Logs, PartitionTable } from '../model/index.ts'
import { type Snapshot, valueOf, valuesOf } from '../snapshot/snapshot.ts'

/** The facts that show how far the log servers have received each log. */
export interface LogFacts {
  readonly table?: PartitionTable | undefined
  readonly logs?: Logs | undefined
  readonly tails?: LogletTails | undefined
}

/**
 * The IDs of the partitions whose latest partition snapshot has records that their log lacks, as after a restore of the volumes without the bucket.
 * Replicas report their progress about a second late, so each new snapshot of a busy partition seems to be ahead. The log servers rule that out.
 */
export const findSnapshotsAhead = (
  view: ClusterStateView,
  { table, logs, tails }: LogFacts = {},
): ReadonlySet<number> => {
  const { ids, lsns } = findAheadOfReplicas(view)
  if (ids.size === 0 || table === undefined || logs === undefined || tails === undefined) return ids
  const copiesByLog = Map.groupBy(tails.copies, ({ logId }) => logId)
  const ahead = new Set(ids)
  for (const { id, logId } of table.partitions) {
    const [archived, last] = [lsns.get(id), logWithId(logs, String(logId))?.chain.at(-1)]
    if (archived === undefined || last === undefined) continue
    const copies = copiesByLog.get(logId)?.filter(({ segment }) => segment === last.index) ?? []
    const records = Math.max(firstOffset, ...copies.map(({ tail }) => tail)) - firstOffset
    if (archived < BigInt(last.baseLsn) + BigInt(records)) ahead.delete(id)
  }
  return ahead
}

/** The same in the views of all admin nodes. */
export const findAllPartitionSnapshotsAhead = (snapshot: Snapshot): ReadonlySet<number> => {
  const logFacts: LogFacts = {
    table: valueOf(snapshot, facts.partitionTable),
    logs: valueOf(snapshot, facts.logs),
    tails: valueOf(snapshot, facts.logletTails),
  }
  const views = [...valuesOf(snapshot, facts.clusterState).values()]
  return new Set(views.flatMap((view) => [...findSnapshotsAhead(view, logFacts)]))
}

/** The offset of the first record in a loglet. */
const firstOffset = 1

/** The partition snapshots that no replica has reached, with their last LSNs. Only a leader that has caught up shows where the log ends. */
const findAheadOfReplicas = derived(({ nodes }: ClusterStateView) => {
  const replicas = nodes.flatMap((node) => (node.state === 'alive' ? node.partitions : []))
  const lsns = new Map<number, bigint>()
  for (const [partition, own] of Map.groupBy(replicas, ({ partitionId }) => partitionId)) {
    const leader = own.find(
      ({ effectiveMode, replayStatus }) => effectiveMode === 'leader' && replayStatus === 'active',
    )
    if (leader?.archivedLsn == null || leader.lastAppliedLsn === null) continue
    const archived = BigInt(leader.archivedLsn)
    if (own.every(({ lastAppliedLsn }) => BigInt(lastAppliedLsn ?? 0) < archived))
      lsns.set(partition, archived)
  }
  return { ids: new Set(lsns.keys()), lsns }
})
