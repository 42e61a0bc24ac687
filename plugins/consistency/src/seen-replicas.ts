import { nodeKey, replicasIn } from '@restate-preflight/core'
import type { ClusterStateView, NodeView, ReplicaView } from '@restate-preflight/core/model'

type AliveView = Extract<NodeView, { readonly state: 'alive' }>

/** A replica of a partition, as an admin node sees it. */
export interface SeenReplica {
  readonly admin: string
  readonly node: AliveView['nodeId']
  readonly replica: ReplicaView
}

/** The replicas of a partition in these views. Broken replicas only report defaults, so they are left out. */
export const listSeenReplicas = (
  views: ReadonlyMap<string, ClusterStateView>,
  partition: number,
): readonly SeenReplica[] =>
  [...views].flatMap(([admin, view]) =>
    replicasIn(view, partition)
      .filter(({ replica }) => replica.brokenReason === null)
      .map(({ node, replica }) => ({ admin, node: node.nodeId, replica })),
  )

/** The replicas that consider themselves the leader. */
export const leadersAmong = (replicas: readonly SeenReplica[]): readonly SeenReplica[] =>
  replicas.filter(({ replica }) => replica.effectiveMode === 'leader')

/** The epoch of the last leader that a replica knows; for a leader, its own epoch. */
export const epochOf = ({ replica }: SeenReplica): bigint => BigInt(replica.lastObservedLeaderEpoch ?? 0)

/** The replica that knows the newest epoch. */
export const newestOf = (replicas: readonly SeenReplica[]): SeenReplica | undefined =>
  replicas.toSorted((a, b) => Number(epochOf(b) - epochOf(a)))[0]

/** The nodes with a replica that has caught up with the log. */
export const activeReplicas = (views: Iterable<ClusterStateView>, partition: number): ReadonlySet<string> =>
  new Set(
    [...views].flatMap((view) =>
      replicasIn(view, partition)
        .filter(({ replica }) => replica.replayStatus === 'active')
        .map(({ node }) => nodeKey(node.id)),
    ),
  )
