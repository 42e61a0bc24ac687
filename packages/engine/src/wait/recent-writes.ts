/**
 * Whether metadata writes fail only shows within 6 s, and the polls of a wait are closer together than that.
 * @packageDocumentation
 */

import { facts, type Snapshot } from '@restate-preflight/core'
import { factOf } from '@restate-preflight/core/host'
import { withDerivedFacts } from '../run/confirm/derived-facts.ts'
import { needsRecheck } from '../run/confirm/undecided.ts'
import { stuckAfterMs } from '../run/confirm/stuck-leaders.ts'

/** Adds `facts.metadataWrites`, from the snapshots that `recentWrites` has kept. */
export const withMetadataWrites = (snapshot: Snapshot, earlier: readonly Snapshot[]): Snapshot =>
  withDerivedFacts(
    snapshot,
    earlier.map((other) => ({ snapshot: other, isConclusive: isOld(other, snapshot) })),
    [facts.metadataWrites],
  )

/** The snapshots to compare the next one with, oldest first. They only keep the write counts. */
export const recentWrites = (earlier: readonly Snapshot[], latest: Snapshot): readonly Snapshot[] => {
  const { id } = facts.writeCounts
  const newestOld = earlier.findLastIndex((other) => isOld(other, latest))
  return [...earlier.slice(Math.max(newestOld, 0)), { ...latest, facts: { [id]: latest.facts[id] ?? {} } }]
}

/** Why the polls so far cannot rule out that writes fail; null if they can. */
export const whyWritesMayFail = (snapshot: Snapshot): string | null => {
  const writes = factOf(snapshot, facts.metadataWrites)
  return writes.status === 'unavailable' && needsRecheck(writes.error) ? writes.error.message : null
}

const isOld = (other: Snapshot, latest: Snapshot): boolean =>
  Date.parse(latest.endedAt) - Date.parse(other.endedAt) >= stuckAfterMs
