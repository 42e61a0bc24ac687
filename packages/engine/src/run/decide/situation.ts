import type { FactDefinition, Lifecycle, Snapshot } from '@restate-preflight/core'
import { lifecycleOf } from '@restate-preflight/core/host'
import { withDerivedFacts } from '../confirm/derived-facts.ts'
import { afterRecheck, type Confirming, countUndecided, startConfirming } from '../confirm/rechecks.ts'
import type { ConfirmPolicy } from '../confirm/next-recheck.ts'
import type { TimedRead } from '../../drive/timeline.ts'
import { judgeSnapshot } from '../../judge/judge.ts'
import { checksFor, type PlannedCheck } from '../../select/plan.ts'
import { ageMs, type Sightings, sightingsAfter } from '../sightings.ts'
import { overdueViews } from '../overdue-views.ts'
import { type Changes, changesBetween, noChanges } from './changes.ts'
import { type Glimpses, glimpsesAfter, withRestarts } from './restarts.ts'

/** What a run is asked to do. */
export interface RunPlan extends ConfirmPolicy {
  readonly checks: readonly PlannedCheck[]
  /** Further checks for a run that fails with an outage. Default: none. */
  readonly explaining?: readonly PlannedCheck[] | undefined
  readonly needs: readonly FactDefinition<unknown>[]
  /** How long to wait for a changing cluster, in milliseconds; 0 checks the first snapshot. */
  readonly settleMs: number
}

/** What the reads of a run have shown so far. A round is the reads until the cluster has settled, and then their re-checks. */
export interface RunSituation extends Confirming {
  /** The read whose results are reported: the last one that is not a re-check. */
  readonly read: TimedRead
  readonly lifecycle: Lifecycle
  readonly sightings: Sightings
  /** The processes of the nodes in all reads, also in earlier rounds. */
  readonly glimpses: Glimpses
  /** What differs in the last re-check. */
  readonly changes: Changes
  /** When each round started, the current one last. */
  readonly roundsStartedMs: readonly number[]
  /** Whether an earlier round ended with a leader that was falling behind. */
  readonly wasBehind: boolean
  /** The brief reads of this round that did not count: their number, and how the last one ended. */
  readonly briefReads?: { readonly count: number; readonly endedMs: number; readonly hasChanged: boolean }
  /** What was read for the checks in `explaining`. */
  readonly furtherFacts?: Snapshot['facts']
}

/** Adds a read to the situation. */
export const situationAfter = (
  before: RunSituation | undefined,
  given: TimedRead,
  plan: RunPlan,
): RunSituation => {
  if (before !== undefined && given.request.isForCauses === true)
    return { ...before, furtherFacts: given.snapshot.facts }
  const glimpses = glimpsesAfter(before?.glimpses, given.snapshot)
  const { recheckAfterMs } = given.request
  if (before !== undefined && recheckAfterMs !== undefined) {
    const after = afterRecheck(before, { snapshot: given.snapshot, afterMs: recheckAfterMs })
    const rechecked = {
      ...before,
      ...after,
      glimpses,
      // The facts that are derived from re-checks can show an outage.
      lifecycle: after.snapshot === before.snapshot ? before.lifecycle : lifecycleOf(after.snapshot),
      changes: changesBetween(before.read.snapshot, given.snapshot),
    }
    return given.request.isBrief === true ? afterBriefRead(before, rechecked, given) : rechecked
  }
  const read = { ...given, snapshot: withRestarts(given.snapshot, glimpses) }
  const sameRound = before?.rechecks.length === 0 ? before : undefined
  // Earlier reads are not compared, because only the re-checks are recorded, and a recording must give the same result.
  const snapshot = withDerivedFacts(read.snapshot, [], plan.needs)
  const lifecycle = lifecycleOf(snapshot)
  const judged = judgeSnapshot(checksFor(plan.checks, snapshot, given.history), snapshot, lifecycle)
  const sightings = sightingsAfter(sameRound?.sightings, judged, snapshot)
  return {
    ...startConfirming(snapshot, judged, (found) => ageMs(found, snapshot, sightings)),
    read,
    lifecycle,
    sightings,
    glimpses,
    changes: noChanges,
    roundsStartedMs: sameRound?.roundsStartedMs ?? [...(before?.roundsStartedMs ?? []), read.startedMs],
    wasBehind: before !== undefined && (before.wasBehind || before.changes.isLeaderBehind),
  }
}

/** `after` is the situation if the read counts as a re-check. */
const afterBriefRead = (before: RunSituation, after: RunSituation, read: TimedRead): RunSituation => {
  const hasChanged = after.changes.hasNewFailure || after.changes.hasRecovery
  const isClear =
    countUndecided(after) === 0 &&
    after.findings.length === before.findings.length &&
    (!after.changes.isLeaderBehind || before.wasBehind) &&
    overdueViews(read.snapshot, before.roundsStartedMs.at(-1) ?? read.startedMs).length === 0
  if (isClear && !hasChanged && !read.isCutShort) return after
  const count = (before.briefReads?.count ?? 0) + 1
  return { ...before, glimpses: after.glimpses, briefReads: { count, endedMs: read.endedMs, hasChanged } }
}
