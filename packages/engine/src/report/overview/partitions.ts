import {
  facts,
  leadersOf,
  type Lifecycle,
  nodeKey,
  type Snapshot,
  valueOf,
  valuesOf,
} from '@restate-preflight/core'
import { newestView } from '@restate-preflight/core/helpers'
import { type StoppedPartition, stoppedPartitions } from '@restate-preflight/core/host'
import { formatReplication } from '@restate-preflight/core/model'

/** Statistics of the partitions. Lists have at most 100 items. */
export interface PartitionsReport {
  readonly count: number
  readonly version: number
  /** `{node: 2}`; null for the deprecated replication `everywhere`. */
  readonly replication: string | null
  /**
   * Number of partitions with a leader; null if no admin node has a view of the cluster, or if only the leader itself reports its
   * leadership for some partitions.
   */
  readonly led: number | null
  /** IDs of partitions for which no admin node sees a leader. */
  readonly leaderless: readonly number[]
  /** Partitions that do not execute calls. */
  readonly stopped: readonly StoppedPartition[]
  /** IDs of partitions whose replica set is changing. */
  readonly reconfiguring: readonly number[]
  /** IDs of partitions that do not have a replica set yet. */
  readonly unplaced: readonly number[]
}

const maxListed = 100

/** Null if the partition table could not be read. `stuck`: partitions that make no progress according to the checks. */
export const partitionsOf = (
  snapshot: Snapshot,
  lifecycle: Pick<Lifecycle, 'nodes'>,
  stuck: readonly StoppedPartition[] = [],
): PartitionsReport | null => {
  const table = valueOf(snapshot, facts.partitionTable)
  if (table === undefined) return null
  const leaders = findReportedLeaders(snapshot)
  const epochs = valuesOf(snapshot, facts.epoch)
  const ids = table.partitions.map(({ id }) => id)
  const leaderless = leaders === null ? [] : ids.filter((id) => !leaders.has(id))
  const idsWhere = (holds: (id: string) => boolean) =>
    ids.filter((id) => holds(String(id))).slice(0, maxListed)
  return {
    count: ids.length,
    version: table.version,
    replication: table.replication === null ? null : formatReplication(table.replication),
    led: leaders === null || [...leaders.values()].includes(null) ? null : ids.length - leaderless.length,
    leaderless: leaderless.slice(0, maxListed),
    stopped: [...stoppedPartitions(snapshot, lifecycle), ...stuck].slice(0, maxListed),
    reconfiguring: idsWhere((id) => epochs.get(id)?.next != null),
    unplaced: idsWhere((id) => epochs.get(id) === null || epochs.get(id)?.current.version === 0),
  }
}

/** The partitions of a node, as seen by the admin nodes. */
export interface NodePartitions {
  readonly leads: number
  readonly follows: number
}

/** By node. Empty if no admin node has a view. */
export const partitionsByNode = (snapshot: Snapshot): ReadonlyMap<string, NodePartitions> => {
  const leaders = findReportedLeaders(snapshot) ?? new Map<number, null>()
  const ledBy = Map.groupBy(leaders, ([, leader]) => leader)
  const alive = (newestView(valuesOf(snapshot, facts.clusterState))?.nodes ?? []).filter(
    (node) => node.state === 'alive',
  )
  return new Map(
    alive.map(({ id, partitions }) => [
      nodeKey(id),
      {
        leads: ledBy.get(id)?.length ?? 0,
        follows: partitions.filter(
          ({ partitionId, effectiveMode }) => effectiveMode === 'follower' && leaders.get(partitionId) !== id,
        ).length,
      },
    ]),
  )
}

/** Null if no admin node has a view. */
const findReportedLeaders = (snapshot: Snapshot): ReturnType<typeof leadersOf> =>
  leadersOf(valuesOf(snapshot, facts.clusterState), valuesOf(snapshot, facts.epoch))
