/**
 * The one judge of calls, which docs/explanation/outages.md describes. It sees counts and limits, and no query or clock.
 *
 * 1. Classify the calls: classify.ts, by what expectations.ts and waits.ts have learned.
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
import { type Expectations, learnExpectations } from './expectations.ts'
import { usualLongCalls } from './long-calls.ts'
import { findOpenWaits } from './open-waits.ts'
import { ongoingShares } from './recovery.ts'
import type { JudgeRule } from './rules.ts'
import { countOf, countOlder, isOpen, type Slice } from './series.ts'
import { findTrouble, type Trouble } from './troubles.ts'
import { compareWaits, type WaitShares } from './waits.ts'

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
  /** The open calls that wait as the calls of the handler usually do, and how their share has changed. */
  readonly usualWaits: ReadonlySet<CallGroup>
  readonly waitShares: WaitShares | undefined
  /** The calls since the release whose result is known, without those that have overtaken an open call. */
  readonly provenCalls: number
}

/** Judges the calls of a handler. */
export const judgeCalls = (calls: HandlerCalls): CallVerdict => {
  const classified = classifyAll(calls)
  const { groups, limits, releaseSeconds, results, groupsWith, lateSeconds, isNewRelease } = classified
  const { usualWaits, waitShares } = classified
  const isOwn = (group: CallGroup): boolean => changedAgo(group).oldest <= releaseSeconds
  const settled = groups.filter((group) => results.get(group) !== 'open')
  const pending = groupsWith('open', 'retried').filter(isOwn)
  const pendingSeconds = Math.max(
    undecidedSeconds(pending, classified),
    startedAgo(...pending.filter((group) => usualWaits.has(group))).oldest,
  )
  // A restart or a suspension changes a call that was left waiting, but shows nothing about the release.
  const isLeftWaiting = (group: CallGroup): boolean =>
    isOpen(group) &&
    (results.get(group) === 'late' || usualWaits.has(group)) &&
    startedAgo(group).newest > releaseSeconds
  const proven = settled.filter((group) => isOwn(group) && !isLeftWaiting(group))
  const provenCalls = countOlder(proven, 'started', pendingSeconds)

  const isCalm = groupsWith('ok').length === groups.length && (waitShares?.rise ?? 'none') === 'none'
  const evidence = limits.isOff || isCalm ? undefined : gatherEvidence(classified)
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
    usualWaits,
    waitShares,
    provenCalls,
  }
}

const classifyAll = (calls: HandlerCalls): ClassifiedCalls => {
  const { groups, limits, releaseSeconds, stuckStates, watchSeconds = 0 } = calls
  const expected = learnExpectations(groups, limits, releaseSeconds, calls)
  const open = findOpenWaits(groups)
  const waits = compareWaits(calls, expected, open)
  const expectedOf = (group: CallGroup): Expectations => (waits.groups.has(group) ? waits.expected : expected)
  // A release must not pass on waits that are too young to count in their share.
  const youngSeconds = expected.quickSeconds < watchSeconds ? expected.quickSeconds : 0
  const resultOf = (group: CallGroup): CallResult => {
    if (!open.all.has(group)) return classify(group, expectedOf(group), stuckStates)
    const result = classify({ ...group, state: 'waiting' }, expectedOf(group), stuckStates)
    return result === 'ok' && group.seconds < youngSeconds ? 'open' : result
  }
  const results = new Map(groups.map((group) => [group, resultOf(group)]))
  const isUsual = (group: CallGroup): boolean =>
    waits.groups.has(group)
      ? results.get(group) !== 'late'
      : open.signals.has(group) && results.get(group) === 'ok'
  const usualWaits = new Set([...open.all].filter(isUsual))
  const long = usualLongCalls(calls, results, expected.usualSeconds)
  for (const group of [...long, ...findWorkingLoops(calls, results)]) results.set(group, 'ok')
  const groupsWith = (...wanted: readonly CallResult[]) =>
    groups.filter((group) => wanted.includes(results.get(group) ?? 'open'))
  return { ...calls, ...expected, results, groupsWith, expectedOf, usualWaits, waitShares: waits.shares }
}

const summarize = (
  parts: Slice['parts'],
  { groupsWith, usualSeconds, lateSeconds }: ClassifiedCalls,
): Baseline => {
  const errors = new Set(groupsWith('failed', 'refused', 'deferred', 'retried'))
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
