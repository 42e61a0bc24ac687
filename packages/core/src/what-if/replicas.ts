import { replicasIn } from '../facts/derived.ts'
import type { ClusterStateView, EpochMetadata } from '../model/index.ts'
import { backlogOf } from '../cluster/leader-progress.ts'
import type { Readiness } from './component.ts'
import type { ClusterParts } from './parts-of.ts'

/** What is known about the replicas of all partitions. `views` are the fresh ones. */
interface KnownReplicas extends Pick<
  ClusterParts,
  'configuration' | 'views' | 'earlierViews' | 'isBeforeStep'
> {
  readonly workers: ReadonlyMap<number, Readiness>
}

/**
 * The nodes with a replica, and whether it can lead. During a reconfiguration, old and new replicas count. But as soon as one of the new set has
 * caught up, Restate switches to this set and stops the others. Source: `should_complete_reconfiguration` in `scheduler.rs`.
 */
export const replicaReadiness = (
  partition: number,
  { current, next }: EpochMetadata,
  lastSegment: bigint,
  seen: KnownReplicas,
): ReadonlyMap<number, Readiness> => {
  const { configuration, views, workers } = seen
  const replicas = listViewedReplicas(partition, views)
  const backlogs = replicas.map(({ replica }) => backlogOf(replica) ?? 0n)
  const least = backlogs.reduce((a, b) => (a < b ? a : b), backlogs[0] ?? 0n)
  const readinessOn = (id: number): Readiness => {
    const worker = workers.get(id) ?? 'down'
    if (worker === 'down') return worker
    // For a moment after a restart, admin nodes still show the replicas of the previous process.
    const generation = configuration.nodes.find((node) => node.id === id)?.currentGeneration.generation ?? 0
    const own = replicas
      .filter(({ node }) => node.id === id && node.nodeId.generation >= generation)
      .map(({ replica }) => replica)
    if (own.length === 0) return views.size === 0 ? 'unknown' : 'arriving'
    if (own.some(({ brokenReason }) => brokenReason !== null)) return 'down'
    // Restate never takes `active` back, not even if the replica falls behind later.
    const isActive = own.every(
      (replica) => replica.replayStatus === 'active' && (backlogOf(replica) ?? 0n) <= least + maxBacklog,
    )
    const isInLastSegment = own.some(({ lastAppliedLsn }) => BigInt(lastAppliedLsn ?? 0) + 1n >= lastSegment)
    return isActive && isInLastSegment && keepsUp(partition, id, seen) ? worker : 'arriving'
  }
  const readinessIn = (ids: readonly number[]) => new Map(ids.map((id) => [id, readinessOn(id)]))
  const following = readinessIn(next?.replicaSet ?? [])
  if ([...following.values()].includes('ready')) return following
  return new Map([...readinessIn(current.replicaSet), ...following].toSorted(([a], [b]) => a - b))
}

/** The last record that any replica has applied, or the replica on this node. */
export const lastLsnOf = (partition: number, views: KnownReplicas['views'], id?: number): bigint =>
  listViewedReplicas(partition, views)
    .filter(({ node }) => id === undefined || node.id === id)
    .reduce((last, { replica }) => {
      const applied = BigInt(replica.lastAppliedLsn ?? 0)
      return applied > last ? applied : last
    }, 0n)

/**
 * A replica that is cut off from its log reports no backlog, because it has not heard of newer records. So it is compared with the other
 * replicas. Under load, they are never level, because each reports at its own time. It then has to advance, and reach where the others were.
 */
const keepsUp = (
  partition: number,
  id: number,
  { views, earlierViews, isBeforeStep }: KnownReplicas,
): boolean => {
  const applied = lastLsnOf(partition, views, id)
  const lag = lastLsnOf(partition, views) - applied
  if (lag > maxBacklog) return false
  if (lag === 0n || isBeforeStep !== true) return true
  if (earlierViews === undefined || listViewedReplicas(partition, earlierViews).length === 0) return false
  return applied > lastLsnOf(partition, earlierViews, id) && applied >= lastLsnOf(partition, earlierViews)
}

const listViewedReplicas = (partition: number, views: ReadonlyMap<string, ClusterStateView>) =>
  [...views.values()].flatMap((view) => replicasIn(view, partition))

/** Number of records. A replica that is this far behind another one needs much longer than usual before it can lead. */
const maxBacklog = 100_000n
