import { durations } from './durations.ts'
import { hear, isAlive, processOf } from './questions.ts'
import type { ClusterModel, NodeModel } from './state.ts'

/** A node as seen by the failure detector of another one. A node that has just started to gossip is `suspect`. */
export interface ModelGossip {
  readonly id: number
  readonly state: 'alive' | 'suspect' | 'dead'
}

/** How a running node sees all registered nodes it knows, including itself. */
export const gossipOf = (model: ClusterModel, viewer: NodeModel): readonly ModelGossip[] =>
  (viewer.cache.nodes?.nodes ?? []).map((registered) => {
    const seen = processOf(model, registered)
    return { id: registered.id, state: seen === undefined ? 'dead' : stateOf(model, viewer, seen) }
  })

/**
 * A starting node learns about the others from those it sees alive. After a silence, both sides wait until they have heard each other
 * for some time. Nodes that were disconnected together are treated as if they had also been disconnected from each other.
 */
const stateOf = (model: ClusterModel, viewer: NodeModel, seen: NodeModel): ModelGossip['state'] => {
  const { now } = model
  if (seen.gossipsSince === null) return 'dead'
  if (seen === viewer) return now >= seen.gossipsSince + ownSuspicion(viewer) ? 'alive' : 'suspect'
  if (isOutOfStep(model, seen)) return 'dead'
  const isHeard = hear(viewer, seen) && isAlive(seen)
  const heardUntil = isHeard ? now : ((seen.silence ?? viewer.silence)?.since ?? now)
  if (hasFallenSilent(model, heardUntil)) return 'dead'
  const heardSince = Math.max(seen.gossipsSince, seen.reunitedAt, viewer.reunitedAt)
  return heardUntil >= heardSince + durations.gossipSuspect ? 'alive' : 'suspect'
}

/** A node ignores gossip from its future. So a node that is ahead is not heard, and one that is behind is lonely and calls itself dead. */
const isOutOfStep = ({ nodes }: ClusterModel, seen: NodeModel): boolean =>
  nodes.every(
    (other) => other === seen || Math.abs(other.clockAheadMs - seen.clockAheadMs) > durations.gossipTimeSkew,
  )

/** In a cluster with a single node, there is no other node to wait for. */
const ownSuspicion = ({ cache }: NodeModel): number =>
  cache.nodes?.nodes.length === 1 ? 0 : durations.gossipSuspectOfItself

/** Whether a node that was last heard at this time counts as dead. */
export const hasFallenSilent = ({ now }: ClusterModel, heardUntil: number): boolean =>
  now >= heardUntil + durations.gossipFailure
