import { nodeKey, replicasIn, type Cause, type Lifecycle } from '@restate-preflight/core'
import { isSilent } from '@restate-preflight/core/helpers'
import type { ClusterStateView, EpochMetadata } from '@restate-preflight/core/model'
import { metadataHasNoQuorum, nodeIsDown } from '../../causes.ts'

/**
 * The causes of a partition without a leader: the nodes that are down and had the leader, and the quorum that the election of another one
 * needs. None if a live replica last followed a leader that is still there, because then there is another reason.
 */
export const causesOfLoss = (
  partition: number,
  views: readonly ClusterStateView[],
  stored: EpochMetadata | null,
  { nodes }: Lifecycle,
  canElect: boolean,
): readonly Cause[] => {
  const isLost = (node: string) => isSilent(nodes.get(node)?.state)
  const live = views
    .flatMap((view) => replicasIn(view, partition))
    .flatMap(({ node, replica }) => (isLost(nodeKey(node.id)) ? [] : [replica]))
  if (live.length === 0) {
    const silent = [...nodes.keys()].filter(isLost)
    const replicas = stored?.current.replicaSet.map(nodeKey) ?? silent
    return replicas.every(isLost) ? replicas.map(nodeIsDown) : []
  }
  const leader = live.toSorted((a, b) =>
    Number(BigInt(b.lastObservedLeaderEpoch ?? 0) - BigInt(a.lastObservedLeaderEpoch ?? 0)),
  )[0]?.lastObservedLeaderNode
  if (leader == null || !isLost(nodeKey(leader.id))) return []
  return [nodeIsDown(nodeKey(leader.id)), ...(canElect ? [] : [metadataHasNoQuorum])]
}
