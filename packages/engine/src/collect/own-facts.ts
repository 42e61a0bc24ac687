import type { Snapshot } from '@restate-preflight/core'
import { instantOf, withFacts } from '@restate-preflight/core/host'
import type { PlannedCollector } from '../plugins/planned-collector.ts'
import type { CollectRequest, SnapshotSource } from '../source.ts'
import { collectOwn, type OpenClient } from './collect-own.ts'

export interface OwnFacts {
  readonly collectors: readonly PlannedCollector[]
  readonly openClient: OpenClient
  /** Milliseconds since the epoch. */
  readonly now: () => number
}

/**
 * A source whose snapshots also contain the requested custom facts. They are read at the same time after the nodes have answered, and
 * again for each snapshot. Never rejects: facts that cannot be read are unavailable.
 */
export const withOwnFacts = (source: SnapshotSource, own: OwnFacts): SnapshotSource => ({
  live: source.live,
  collect: async (request) => {
    const wanted = own.collectors.filter(({ collector }) => request.needs.has(collector.fact.id))
    if (wanted.length === 0) return source.collect(request)
    const needs = wanted.flatMap(({ collector }) => Object.values(collector.facts).map(({ id }) => id))
    const snapshot = await source.collect({ ...request, needs: new Set([...request.needs, ...needs]) })
    return withCollected(snapshot, wanted, own, request)
  },
})

const withCollected = async (
  snapshot: Snapshot,
  wanted: readonly PlannedCollector[],
  own: OwnFacts,
  { signal }: CollectRequest,
): Promise<Snapshot> => {
  const startedMs = own.now()
  const collected = await Promise.all(
    wanted.map((planned) =>
      collectOwn(planned, { snapshot, signal, openClient: own.openClient, now: own.now }),
    ),
  )
  const endedMs = own.now()
  return withFacts(snapshot, Object.fromEntries(collected.map(({ fact, bySubject }) => [fact, bySubject])), {
    endedAt: instantOf(endedMs),
    durationMs: endedMs - startedMs,
    effects: ['http-read'],
  })
}
