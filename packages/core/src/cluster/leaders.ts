/**
 * Finds the leaders of partitions in the views of admin nodes and in the store.
 * @packageDocumentation
 */

import { derivedFromAll } from '../facts/derived.ts'
import {
  formatNodeId,
  type ClusterStateView,
  type EpochMetadata,
  type GenerationalNodeId,
  type NodeView,
} from '../model/index.ts'
import { nodeKey } from '../snapshot/snapshot.ts'

/**
 * Partition → plain ID of its leader; null if no admin node has read the partitions. `views` are by admin node. Leaders of past
 * epochs are ignored: a process that continues after SIGSTOP still reports itself as leader until it learns about its successor. An
 * epoch is past if a replica has seen a later one, or if the store has a later one and an admin node does not see the leader. The
 * store is updated before the new leader takes over. So if all admin nodes see the old leader, and its successor is not a candidate
 * yet, their views are older than the store. If the leader itself is the only queried admin node, for example with --single-address,
 * the leader is uncertain, and the partition has the leader null.
 */
export const leadersOf = (
  views: ReadonlyMap<string, ClusterStateView>,
  epochs: ReadonlyMap<string, EpochMetadata | null>,
): ReadonlyMap<number, number | null> | null => {
  const refreshed = [...views].filter(([, { refreshedAgoMs }]) => refreshedAgoMs !== null)
  if (refreshed.length === 0) return null
  const { claims, candidates } = claimsIn(refreshed.map(([, view]) => view))
  const isTakenUp = (partition: number): boolean => {
    const successor = epochs.get(String(partition))?.leader?.nodeId.id
    return candidates.has(`${partition} ${successor}`)
  }
  const isCurrent = ({ partitionId, epoch, seenBy }: Claim): boolean =>
    epoch >= BigInt(epochs.get(String(partitionId))?.epoch ?? 0) ||
    (seenBy === refreshed.length && !isTakenUp(partitionId))
  const [only, ...others] = refreshed.map(([key]) => key)
  const isOwnWord = ({ partitionId, id, nodeId, epoch }: Claim): boolean => {
    const stored = epochs.get(String(partitionId))
    if (others.length > 0 || only !== nodeKey(id) || stored == null || epoch >= BigInt(stored.epoch))
      return false
    return stored.leader === null || formatNodeId(stored.leader.nodeId) !== formatNodeId(nodeId)
  }
  return new Map(
    claims.filter(isCurrent).map((claim) => [claim.partitionId, isOwnWord(claim) ? null : claim.id] as const),
  )
}

/** A node that leads a partition according to some admin nodes. */
interface Claim {
  readonly partitionId: number
  readonly id: number
  readonly nodeId: GenerationalNodeId
  readonly epoch: bigint
  /** Number of admin nodes that see it. */
  readonly seenBy: number
}

interface Claims {
  /** Without those of epochs that a replica has seen end. */
  readonly claims: readonly Claim[]
  /** Partition and node, separated by a space. */
  readonly candidates: ReadonlySet<string>
}

/** Cached, because many checks ask for the leaders, and this visits every replica in each view. */
const claimsIn = derivedFromAll((views: readonly ClusterStateView[]): Claims => {
  const observed = new Map<number, bigint>()
  const claims = new Map<string, Claim>()
  const candidates = new Set<string>()
  for (const { id, nodeId, partitions } of views.flatMap(({ nodes }) => nodes.filter(isAlive))) {
    for (const { partitionId, effectiveMode, lastObservedLeaderEpoch } of partitions) {
      const epoch = BigInt(lastObservedLeaderEpoch ?? 0)
      if (epoch > (observed.get(partitionId) ?? 0n)) observed.set(partitionId, epoch)
      if (effectiveMode === 'candidate') candidates.add(`${partitionId} ${id}`)
      if (effectiveMode !== 'leader') continue
      const key = `${partitionId} ${id} ${epoch}`
      const seenBy = (claims.get(key)?.seenBy ?? 0) + 1
      claims.set(key, { partitionId, id, nodeId, epoch, seenBy })
    }
  }
  return {
    claims: [...claims.values()].filter(
      ({ partitionId, epoch }) => epoch >= (observed.get(partitionId) ?? 0n),
    ),
    candidates,
  }
})

const isAlive = (node: NodeView): node is Extract<NodeView, { readonly state: 'alive' }> =>
  node.state === 'alive'
