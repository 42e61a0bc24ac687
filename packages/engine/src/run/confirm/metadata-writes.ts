/**
 * Derives whether an external metadata store accepts writes, from its own health and the counters of the nodes. A counter of failures
 * alone proves nothing: it includes old failures, and races that another node has won.
 * @packageDocumentation
 */

import { type Fact, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { collectedAt, factOf } from '@restate-preflight/core/host'
import type { MetadataWrites, WritesOfNode } from '@restate-preflight/core/model'
import { askForRecheck, type OtherSnapshot } from './undecided.ts'

/** Derives `facts.metadataWrites`. It is undecided while a node that has had failures has recently tried to write. */
export const metadataWritesIn = (
  snapshot: Snapshot,
  others: readonly OtherSnapshot[],
): Fact<MetadataWrites> => {
  const result = (value: MetadataWrites) => collectedAt(value, snapshot.endedAt)
  // An alarm makes all members unhealthy. A minority may only be cut off from the others.
  const { healthy = 0, unhealthy = 0, unknown = 0 } = valueOf(snapshot, facts.storeHealth) ?? {}
  if (healthy === 0 && unhealthy > unknown) return result({ state: 'refused', nodes: [], failed: 0 })
  const own = factOf(snapshot, facts.writeCounts)
  if (own.status === 'unavailable') return own
  const reads = [{ counts: own.value, atMs: Date.parse(snapshot.endedAt), isConclusive: false }]
  for (const other of nearestFirst(snapshot, others)) {
    if (hasCompleted(own.value, other.counts)) return result({ state: 'accepted' })
    reads.push(other)
    if (other.isConclusive) return result(withoutSuccess(reads.toSorted(oldestFirst)))
  }
  return own.value.some(({ failed, isRecent }) => failed > 0 && isRecent)
    ? askForRecheck(snapshot, 'writes to the metadata store have failed, and may still fail')
    : result({ state: 'not-seen' })
}

interface CountsRead {
  readonly counts: readonly WritesOfNode[]
  readonly atMs: number
  readonly isConclusive: boolean
}

/** The counters only rise, so they order reads with the same time. */
const oldestFirst = (a: CountsRead, b: CountsRead): number =>
  a.atMs - b.atMs ||
  pairsOf(a.counts, b.counts).reduce((sum, [own, other]) => sum + own.failed - other.failed, 0)

const nearestFirst = ({ endedAt }: Snapshot, others: readonly OtherSnapshot[]): readonly CountsRead[] => {
  const distance = ({ atMs }: CountsRead): number => Math.abs(atMs - Date.parse(endedAt))
  return others
    .flatMap(({ snapshot, isConclusive }) => {
      const counts = valueOf(snapshot, facts.writeCounts)
      return counts === undefined ? [] : [{ counts, atMs: Date.parse(snapshot.endedAt), isConclusive }]
    })
    .toSorted((a, b) => distance(a) - distance(b))
}

/** A node gets a new generation by a write. */
const hasCompleted = (some: readonly WritesOfNode[], others: readonly WritesOfNode[]): boolean =>
  pairsOf(some, others).some(([a, b]) => a.completed !== b.completed || a.generation !== b.generation)

/**
 * Judges reads, oldest first, between which no write has succeeded. The losers of a race can fail right after the first read, and a single
 * race can be lost against `restatectl`. Nodes repeat a refused write about every 1.5 s (seen on 1.8.1).
 */
const withoutSuccess = (reads: readonly CountsRead[]): MetadataWrites => {
  const since = (index: number) =>
    pairsOf(reads[index]?.counts ?? [], reads.at(-1)?.counts ?? [])
      .map(([before, after]) => ({ node: after.node, failed: after.failed - before.failed }))
      .filter(({ failed }) => failed > 0)
  const failing = since(0)
  const failed = failing.reduce((sum, own) => sum + own.failed, 0)
  const hasLasted = reads.length < 3 || since(1).length > 0
  return failed > 1 && hasLasted
    ? { state: 'refused', nodes: failing.map(({ node }) => node), failed }
    : { state: 'not-seen' }
}

/** The counts of the nodes that are in both reads. */
const pairsOf = (
  some: readonly WritesOfNode[],
  others: readonly WritesOfNode[],
): readonly (readonly [WritesOfNode, WritesOfNode])[] => {
  const byNode = new Map(others.map((own) => [own.node, own]))
  return some.flatMap((own) => {
    const other = byNode.get(own.node)
    return other === undefined ? [] : [[own, other] as const]
  })
}
