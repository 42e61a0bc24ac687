import { agree, facts, list, nodeKey, nodeNames, type Snapshot, valuesOf } from '@restate-preflight/core'
import { rejoiningSeconds } from '@restate-preflight/core/host'

/** After this time, gossip that still lacks a node is a fault for `check`, and no part of its start. */
const maxStartSeconds = 60

/**
 * A clause about the nodes that have just started, and that others may still take for dead; null if there are none. Calls already work
 * then, but SQL queries can fail. If the gossip of a node was not read, the usual time of a return takes its place.
 */
export const describeReturningNodes = (snapshot: Snapshot): string | null => {
  if (snapshot.nodes.length < 2) return null
  const views = [...valuesOf(snapshot, facts.gossip).values()]
  const hasAllViews = views.length === snapshot.nodes.length
  const returning: string[] = []
  for (const [key, { ageSeconds }] of valuesOf(snapshot, facts.ident)) {
    const isSeenAlive = views.every(({ nodes }) =>
      nodes.some(({ id, state }) => nodeKey(id) === key && state === 'alive'),
    )
    if (isSeenAlive && hasAllViews) continue
    if (ageSeconds < (isSeenAlive ? rejoiningSeconds : maxStartSeconds)) returning.push(key)
  }
  if (returning.length === 0) return null
  const names = list(returning.map(nodeNames(snapshot.nodes)))
  return `${names} ${agree(returning.length, 'has', 'have')} just started, and other nodes may not see ${agree(returning.length, 'it', 'them')} as alive yet`
}
