/**
 * A tunnel or a proxy can stall the connections of this machine to one node. The other nodes then know better whether it works.
 * @packageDocumentation
 */

import { errorRecord, facts, freshViews, nodeKey, type Snapshot, valuesOf } from '@restate-preflight/core'
import { errorKind, factOf, withFacts } from '@restate-preflight/core/host'

/** Admin nodes renew their views every 1.5 s. While they wait for a node that has begun to hang, they keep the last view. */
const maxViewAgeMs = 5_000

/** Whether another admin node has recently polled this node, and none counts it as dead. */
export const isSeenAlive = (snapshot: Snapshot, id: number): boolean => {
  const views = freshViews(valuesOf(snapshot, facts.clusterState), maxViewAgeMs)
  const others = [...views].filter(([admin]) => admin !== nodeKey(id))
  const states = others.flatMap(([, { nodes }]) => nodes.find((node) => node.id === id)?.state ?? [])
  return states.length > 0 && states.every((state) => state === 'alive')
}

/** Of these nodes, those that only hang for this machine become out of reach. Their stop then has to be safe, like that of any node that works. */
export const markStalledAsWorking = (snapshot: Snapshot, nodes: ReadonlySet<number>): Snapshot => {
  const stalled = [...nodes].flatMap((id) => {
    const ident = factOf(snapshot, facts.ident, nodeKey(id))
    if (ident.status !== 'unavailable' || errorKind(ident.error) !== 'hung' || !isSeenAlive(snapshot, id))
      return []
    return [[nodeKey(id), { ...ident, error: errorRecord('RP6006', { target: nodeKey(id) }) }] as const]
  })
  if (stalled.length === 0) return snapshot
  return withFacts(snapshot, {
    [facts.ident.id]: { ...snapshot.facts[facts.ident.id], ...Object.fromEntries(stalled) },
  })
}
