/**
 * Facts that are not read, but derived by comparing snapshots. To get all of them, add `derivedFacts` to the needs of each read, and
 * call `comparedWithEarlier`.
 * @packageDocumentation
 */

import { clusterSubject, type FactDefinition, facts, type Snapshot } from '@restate-preflight/core'
import { withFacts } from '@restate-preflight/core/host'
import { brokenLogLinksIn } from '../log-links/broken-log-links.ts'
import { needsRecheck, type OtherSnapshot } from './undecided.ts'
import { metadataWritesIn } from './metadata-writes.ts'
import { stuckAfterMs, stuckLeadersIn } from './stuck-leaders.ts'

/** The facts that are not read, but derived by comparing snapshots. A read that asks for them gets their sources. */
export const derivedFacts: readonly FactDefinition<unknown>[] = Object.values(facts).filter(
  (fact) => 'compares' in fact,
)

/** Adds all derived facts. `agoMs` is how long before the snapshot another one was read. */
export const comparedWithEarlier = (
  snapshot: Snapshot,
  earlier: readonly { readonly snapshot: Snapshot; readonly agoMs: number }[],
): Snapshot =>
  withDerivedFacts(
    snapshot,
    earlier.map((before) => ({ snapshot: before.snapshot, isConclusive: before.agoMs >= stuckAfterMs })),
  )

/** Adds the derived facts among `needs`. */
export const withDerivedFacts = (
  snapshot: Snapshot,
  others: readonly OtherSnapshot[],
  needs: readonly FactDefinition<unknown>[] = derivedFacts,
): Snapshot => {
  const added = derivations
    .filter(([fact]) => needs.some(({ id }) => id === fact.id))
    .map(([{ id }, derive]) => [id, derive(snapshot, others)] as const)
  return added.length === 0 ? snapshot : withFacts(snapshot, Object.fromEntries(added))
}

/** The derived facts of a snapshot that only a further read can decide. */
export const listFactsToRecheck = (snapshot: Snapshot): readonly FactDefinition<unknown>[] =>
  derivedFacts.filter(({ id }) =>
    Object.values(snapshot.facts[id] ?? {}).some(
      (fact) => fact.status === 'unavailable' && needsRecheck(fact.error),
    ),
  )

type Derive = (snapshot: Snapshot, others: readonly OtherSnapshot[]) => Snapshot['facts'][string]

const derivations: readonly (readonly [FactDefinition<unknown>, Derive])[] = [
  [facts.stuckLeaders, stuckLeadersIn],
  [facts.brokenLogLinks, (snapshot, others) => ({ [clusterSubject]: brokenLogLinksIn(snapshot, others) })],
  [facts.metadataWrites, (snapshot, others) => ({ [clusterSubject]: metadataWritesIn(snapshot, others) })],
]
