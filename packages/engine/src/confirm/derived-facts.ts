import { type FactDefinition, facts, type Snapshot } from '@restate-preflight/core'
import { withStuckLeaders } from '@restate-preflight/core/host'
import { type OtherSnapshot, withBrokenLogLinks } from '../log-links/broken-log-links.ts'

const derivations = [
  [facts.stuckLeaders, withStuckLeaders],
  [facts.brokenLogLinks, withBrokenLogLinks],
] as const

/** Adds the needed facts that are not read, but derived by comparing snapshots. */
export const withDerivedFacts = (
  snapshot: Snapshot,
  others: readonly OtherSnapshot[],
  needs: readonly FactDefinition<unknown>[],
): Snapshot =>
  derivations
    .filter(([fact]) => needs.some(({ id }) => id === fact.id))
    .reduce((extended, [, derive]) => derive(extended, others), snapshot)
