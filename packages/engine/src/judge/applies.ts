import { type Check, facts, type Snapshot, type Target } from '@restate-preflight/core'
import { findOutcomeOutsideScope, type Outcome } from '@restate-preflight/core/host'
import { satisfies, validRange } from 'semver'

/** Whether a text is a range of versions. */
export const isVersionRange = (text: string): boolean => validRange(text) !== null

/** The outcomes for targets that a check does not apply to; see `findOutcomeOutsideScope`. */
export const createScopeRule = (check: Check, snapshot: Snapshot): ((target: Target) => Outcome | null) => {
  if (lacksEarlierRun(check, snapshot))
    return () => ({ kind: 'skipped', reason: 'there is no earlier run to compare with' })
  return (target) =>
    findOutcomeOutsideScope(check, snapshot, target, (version, range) =>
      satisfies(version, range, { includePrerelease: true }),
    )
}

/** Whether a check cannot do without the past, and the run has none. Nothing has failed to be read, so the check is not unknown. */
const lacksEarlierRun = ({ facts: declared, absence }: Check, snapshot: Snapshot): boolean =>
  Object.entries(declared).some(
    ([name, { id }]) =>
      (id === facts.history.id || id === facts.earlierSnapshot.id) &&
      snapshot.facts[id] === undefined &&
      absence?.spared?.includes(name) !== true &&
      absence?.handled?.includes(name) !== true,
  )
