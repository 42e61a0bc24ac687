/**
 * Whether partition leaders apply their records, from the views of admin nodes in two snapshots.
 * @packageDocumentation
 */

import { derived } from '../facts/derived.ts'
import { facts } from '../facts/facts.ts'
import type { ClusterStateView, ReplicaView } from '../model/index.ts'
import { nodeKey, type Snapshot, valuesOf } from '../snapshot/snapshot.ts'
import { newestView } from './newest-view.ts'

/** The position of a partition leader in its log. */
export interface LeaderPosition {
  readonly partition: number
  readonly node: string
  /** The last record that it has applied. */
  readonly applied: bigint
  /** Number of records that it still has to apply. */
  readonly backlog: bigint
}

/**
 * How a leader with records to apply has moved since an earlier view.
 * - `stuck`: it had records to apply then too, and has applied none.
 * - `unproven`: it has applied none, but its records may have just arrived; or the earlier view has no leader to compare with.
 * - `behind`: it has applied fewer records than it has left. A busy leader catches up faster, so this one may have stopped since.
 * - `busy`: it has applied at least as many as it has left.
 */
type LeaderProgress = 'stuck' | 'unproven' | 'behind' | 'busy'

/** The leaders that have records to apply in a snapshot, with their progress since an earlier one. */
export const waitingLeaders = (
  snapshot: Snapshot,
  earlier?: Snapshot,
): readonly (LeaderPosition & { readonly progress: LeaderProgress })[] => {
  const view = newestView(valuesOf(snapshot, facts.clusterState))
  const before = earlier && newestView(valuesOf(earlier, facts.clusterState))
  return (view === undefined ? [] : [...leaderPositions(view).values()].flat())
    .filter(({ backlog }) => backlog > 0n)
    .map((leader) => ({ ...leader, progress: progressOf(leader, before) }))
}

/** The progress of a leader that has records to apply. Another node may have led its partition in the earlier view. */
export const progressOf = (leader: LeaderPosition, earlier: ClusterStateView | undefined): LeaderProgress => {
  const before = (earlier && leaderPositions(earlier).get(leader.partition)) ?? []
  const unmoved = before.filter(({ applied }) => applied === leader.applied)
  if (unmoved.some(({ backlog }) => backlog > 0n)) return 'stuck'
  if (unmoved.length > 0 || before.length === 0) return 'unproven'
  return before.some(({ applied }) => leader.applied - applied < leader.backlog) ? 'behind' : 'busy'
}

/** By partition. A replica that has stopped with an error leads nothing, whatever mode it reports. */
export const leaderPositions = derived(
  ({ nodes }: ClusterStateView): ReadonlyMap<number, readonly LeaderPosition[]> => {
    const leaders = nodes.flatMap((node) =>
      (node.state === 'alive' ? node.partitions : [])
        .filter(({ effectiveMode, brokenReason }) => effectiveMode === 'leader' && brokenReason === null)
        .map((replica) => ({
          partition: replica.partitionId,
          node: nodeKey(node.id),
          applied: BigInt(replica.lastAppliedLsn ?? 0),
          backlog: backlogOf(replica) ?? 0n,
        })),
    )
    return Map.groupBy(leaders, ({ partition }) => partition)
  },
)

/** Number of log records that a replica still has to apply; null if the server does not report it. */
export const backlogOf = ({ lastAppliedLsn, targetTailLsn }: ReplicaView): bigint | null => {
  if (targetTailLsn === null) return null
  const backlog = BigInt(targetTailLsn) - BigInt(lastAppliedLsn ?? 0) - 1n
  return backlog > 0n ? backlog : 0n
}
