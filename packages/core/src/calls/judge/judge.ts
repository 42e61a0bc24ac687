/**
 * The one judge of calls, which docs/explanation/outages.md describes. It sees counts and limits, and no query or clock.
 *
 * 1. Classify the calls: classify.ts, by what expectations.ts has learned.
 * 2. Choose the baseline: baseline.ts, from the periods that evidence.ts and trend.ts find.
 * 3. Compare: troubles.ts and doubts.ts, with the rules that rules.ts names.
 * 4. Apply the rule for recovery: recovery.ts.
 *
 * All numbers are in thresholds.ts.
 * @packageDocumentation
 */

import type { CallGroup } from '../../model/index.ts'
import { changedAgo, startedAgo } from './ages.ts'
import type { Baseline } from './baseline.ts'
import { type CallResult, classify } from './classify.ts'
import { type CallDoubt, findDoubt } from './doubts.ts'
import { findWorkingLoops } from './endless-loops.ts'
import { type ClassifiedCalls, gatherEvidence, type HandlerCalls, undecidedSeconds } from './evidence.ts'
import { learnExpectations } from './expectations.ts'
import { usualLongCalls } from './long-calls.ts'
import { ongoingShares } from './recovery.ts'
import type { JudgeRule } from './rules.ts'
import { countOf, countOlder, isOpen, type Slice } from './series.ts'
import { findTrouble, type Trouble } from './troubles.ts'

/** How a handler does. Without a trouble or a doubt, it is fine if `provenCalls` is above 0, and otherwise it was not seen. */
export interface CallVerdict {
  readonly rule: JudgeRule
  readonly baseline: Baseline
  readonly trouble: Trouble | undefined
  readonly doubt: CallDoubt | undefined
  readonly results: ReadonlyMap<CallGroup, CallResult>
  /** The present share of each bad result, even if it is usual. */
  readonly ongoing: Readonly<Record<string, number>>
  readonly lateSeconds: number
  /** The calls since the release whose result is known, without those that have overtaken an open call. */
  readonly provenCalls: number
}

/** Judges the calls of a handler. */
export const judgeCalls = (calls: HandlerCalls): CallVerdict => {
  const classified = classifyAll(calls)
  const { groups, limits, releaseSeconds, results, having, lateSeconds, isNewRelease } = classified
  const isOwn = (group: CallGroup): boolean => changedAgo(group).oldest <= releaseSeconds
  const settled = groups.filter((group) => results.get(group) !== 'open')
  const pendingSeconds = undecidedSeconds(having('open', 'retried').filter(isOwn), classified)
  // A restart or a suspension changes a call that was left waiting, but shows nothing about the release.
  const isLeftLate = (group: CallGroup): boolean =>
    isOpen(group) && results.get(group) === 'late' && startedAgo(group).newest > releaseSeconds
  const proven = settled.filter((group) => isOwn(group) && !isLeftLate(group))
  const provenCalls = countOlder(proven, 'started', pendingSeconds)

  const evidence =
    limits.isOff || having('ok').length === groups.length ? undefined : gatherEvidence(classified)
  const [trouble, doubt] = evidence === undefined ? [] : [findTrouble(evidence), findDoubt(evidence)]
  const { usual, now } = (trouble ? evidence?.trends[trouble.result] : evidence?.overall) ?? {}
  const present = (trouble ?? doubt) === undefined || (usual?.calls === 0 && !trouble) ? now?.slices : []
  const ordinary =
    usual === undefined
      ? settled.map((group) => ({ group, count: group.count }))
      : [...usual.slices, ...(present ?? [])].flatMap(({ parts }) => parts)
  return {
    rule: (trouble ?? doubt)?.rule ?? (limits.isOff ? 'off' : settled.some(isOwn) ? 'as-usual' : 'not-seen'),
    baseline: summarize(
      ordinary.filter(({ group }) => !isNewRelease || !isOwn(group)),
      classified,
    ),
    trouble,
    doubt,
    results,
    ongoing: evidence === undefined ? {} : ongoingShares(evidence),
    lateSeconds,
    provenCalls,
  }
}

const classifyAll = (calls: HandlerCalls): ClassifiedCalls => {
  const { groups, limits, releaseSeconds, stuckStates, excused = [] } = calls
  const expected = learnExpectations(groups, limits, releaseSeconds, calls)
  const results = new Map(groups.map((group) => [group, classify(group, expected, stuckStates)]))
  const long = usualLongCalls(calls, results, expected.usualSeconds)
  for (const group of [...long, ...findWorkingLoops(calls, results), ...excused]) results.set(group, 'ok')
  const having = (...wanted: readonly CallResult[]) =>
    groups.filter((group) => wanted.includes(results.get(group) ?? 'open'))
  return { ...calls, ...expected, results, having }
}

const summarize = (
  parts: Slice['parts'],
  { having, usualSeconds, lateSeconds }: ClassifiedCalls,
): Baseline => {
  const errors = new Set(having('failed', 'refused', 'deferred', 'retried'))
  const { oldest, newest } = changedAgo(...new Set(parts.map(({ group }) => group)))
  const known = (seconds: number): number | null => (seconds < Infinity ? seconds : null)
  return {
    calls: Math.round(countOf(parts)),
    seconds: Math.max(0, oldest - newest),
    failingShare: countOf(parts.filter(({ group }) => errors.has(group))) / Math.max(1, countOf(parts)),
    p90Seconds: known(usualSeconds),
    lateSeconds: known(lateSeconds),
  }
}
