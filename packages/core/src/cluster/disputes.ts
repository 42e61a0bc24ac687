import { facts } from '../facts/facts.ts'
import type { GossipView } from '../model/index.ts'
import { nodeKey, type Snapshot, valuesOf } from '../snapshot/snapshot.ts'
import { type WrongClock, wrongClocks } from './clocks.ts'

/** Why the cluster may not use a node, whatever the node reports about itself. */
export interface Dispute {
  /** The admin nodes whose gossip does not count it as alive. */
  readonly deniedBy: readonly string[]
  readonly clock: WrongClock | null
}

/**
 * The nodes that their peers do not count as alive, or whose clock is wrong, by node key. A node that all its peers reject may not hear them
 * either, so its own opinion of them is ignored.
 */
export const disputesIn = (snapshot: Snapshot): ReadonlyMap<string, Dispute> => {
  const views = valuesOf(snapshot, facts.gossip)
  const denials = collectDenials(views)
  const disputes = new Map<string, Dispute>()
  const rejected = findRejected(views, denials)
  for (const clock of wrongClocks(valuesOf(snapshot, facts.clock), valuesOf(snapshot, facts.settings))) {
    disputes.set(clock.node, { deniedBy: [], clock })
    if (views.has(clock.node)) rejected.add(clock.node)
  }
  for (const [node, viewers] of denials) {
    const trusted = viewers.filter((viewer) => !rejected.has(viewer))
    const deniedBy = rejected.has(node) ? viewers : trusted
    if (deniedBy.length > 0) disputes.set(node, { deniedBy, clock: disputes.get(node)?.clock ?? null })
  }
  return disputes
}

/** The gossip of each admin node, by node key. */
type Views = ReadonlyMap<string, GossipView>

/** Node key → the admin nodes that see it as suspect or dead. */
type Denials = ReadonlyMap<string, readonly string[]>

const collectDenials = (views: Views): Denials => {
  const denials = new Map<string, string[]>()
  for (const [viewer, { nodes }] of views) {
    for (const { id, state } of nodes) {
      if (state !== 'alive') denials.getOrInsert(nodeKey(id), []).push(viewer)
    }
  }
  return denials
}

/** The admin nodes that all other admin nodes deny. */
const findRejected = (views: Views, denials: Denials): Set<string> => {
  const rejected = new Set<string>()
  const peerCount = views.size - 1
  for (const node of views.keys()) {
    const denyingPeers = (denials.get(node) ?? []).filter((viewer) => viewer !== node)
    if (peerCount > 0 && denyingPeers.length === peerCount) rejected.add(node)
  }
  return rejected
}
