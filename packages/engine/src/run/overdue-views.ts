import { facts, type Snapshot } from '@restate-preflight/core'
import { factOf } from '@restate-preflight/core/host'

/** By default, admin nodes refresh their view every 1.5 s (`admin.heartbeat-interval`), and a snapshot takes up to 0.4 s. */
const overdueMs = 1_900

/**
 * The admin nodes whose view is outdated at the end of a snapshot, by key, although they should have refreshed it since the run began.
 * They may be waiting for the answer of a node that they saw alive, which takes up to 5 s if the connection is broken. Views with dead
 * nodes are ignored, because some dead nodes delay every refresh. `startedMs` is the start of the run, in milliseconds since the epoch.
 * With `read`, only views count that were already outdated when they were read.
 */
export const overdueViews = (
  snapshot: Snapshot,
  startedMs: number,
  at: 'end' | 'read' = 'end',
): readonly string[] =>
  Object.keys(snapshot.facts[facts.clusterState.id] ?? {}).filter((admin) => {
    const fact = factOf(snapshot, facts.clusterState, admin)
    if (fact.status === 'unavailable') return false
    const { refreshedAgoMs, nodes } = fact.value
    const refreshedMs = Date.parse(fact.readAt) - (refreshedAgoMs ?? 0)
    return (
      refreshedMs < startedMs &&
      Date.parse(at === 'end' ? snapshot.endedAt : fact.readAt) - refreshedMs > overdueMs &&
      nodes.every(({ state }) => state === 'alive')
    )
  })
