/** A pass waits for what it can still see within `--for`. If the time runs out first, the pass stands. */
import { agree, facts, valueOf } from '@restate-preflight/core'
import {
  changedAgo,
  countOf,
  fixedShare,
  handlerKey,
  type HandlerVerdict,
  pValueOf,
  startedAgo,
  thresholds,
} from '@restate-preflight/core/host'
import type { ReleaseEvidence } from './evidence.ts'
import { rhythmOf } from './rate-changes.ts'
import { listHandlerNames } from './release-words.ts'
import { ownCallsOf, registeredSecondsOf } from './rollout.ts'
import { listUnjudgedFailures } from './unjudged-failures.ts'

const { graceSeconds, callsOfEach } = thresholds

/** What a further read could bring, as a clause after "because"; null if nothing. */
export const awaitedByPass = (evidence: ReleaseEvidence): string | null => {
  const those = (holds: (own: HandlerVerdict, evidence: ReleaseEvidence) => boolean) =>
    evidence.verdicts.filter((own) => !own.limits.isOff && holds(own, evidence))
  const [rare, open, erring, due] = [
    those(expectsMoreCalls),
    those(hasFirstCallsOpen),
    those(mayHideRise),
    dueHandlers(evidence),
  ]
  if (rare.length > 0) return `${listHandlerNames(rare)} ${agree(rare.length, 'has', 'have')} had few calls`
  if (open.length > 0) return `the first calls to ${listHandlerNames(open)} have not ended`
  if (erring.length > 0) return `a rise of the usual errors of ${listHandlerNames(erring)} is not ruled out`
  const retried = those(hasEarlyFailures)
  if (retried.length > 0) return `some calls to ${listHandlerNames(retried)} have not recovered yet`
  const waiting = those(mayHideMoreWaits)
  if (waiting.length > 0) return `a rise of the usual waits of ${listHandlerNames(waiting)} is not ruled out`
  if (due.length > 0) return `a scheduled call to ${listHandlerNames(due)} is due`
  const likely = those(isLikelyCalled)
  return likely.length > 0 ? `${listHandlerNames(likely)} will probably be called soon` : null
}

/** For how long calls have been able to pass the release. */
const watchedSeconds = (own: HandlerVerdict, { snapshot, release, aloneSeconds }: ReleaseEvidence): number =>
  Math.min(own.releaseSeconds, registeredSecondsOf(snapshot, release), aloneSeconds)

/** A busy handler must not pass a release alone. So wait up to 20 s for 20 calls to each active handler. */
const expectsMoreCalls = (own: HandlerVerdict, evidence: ReleaseEvidence): boolean => {
  const { aloneSeconds, minCalls, smoke } = evidence
  const { groups, releaseSeconds, limits } = own
  const lastMinute = groups.filter((group) => {
    const { newest } = changedAgo(group)
    return newest > releaseSeconds && newest <= releaseSeconds + 60
  })
  const expected = Math.floor((countOf(lastMinute) * graceSeconds) / 60)
  // A smoke test lowers the number of calls for a pass, which must not cut short the comparison of a busy handler.
  const wanted = Math.min(expected, callsOfEach, smoke === undefined ? minCalls : Infinity)
  // A restart at a fixed address also repeats the earlier calls that wait.
  const arrived = countOf(groups.filter((group) => startedAgo(group).oldest <= releaseSeconds))
  return (
    watchedSeconds(own, evidence) < graceSeconds &&
    expected >= limits.calls &&
    Math.min(ownCallsOf(own, aloneSeconds), arrived) < wanted
  )
}

/** A handler that was called regularly gets the time for one call, until its calls have clearly stopped. A smoke test chooses its own. */
const isLikelyCalled = (own: HandlerVerdict, evidence: ReleaseEvidence): boolean => {
  const { smoke, isSuperseded, aloneSeconds, forSeconds } = evidence
  if (smoke !== undefined || isSuperseded || ownCallsOf(own, aloneSeconds) > 0) return false
  const { gapSeconds = Infinity } = rhythmOf(own.groups, own.releaseSeconds, forSeconds) ?? {}
  return gapSeconds < forSeconds && watchedSeconds(own, evidence) < thresholds.missedCalls * gapSeconds
}

/** The calls of those 20 s are followed until they end or are late. */
const hasFirstCallsOpen = (own: HandlerVerdict, evidence: ReleaseEvidence): boolean =>
  ownCallsOf(own, evidence.aloneSeconds) < callsOfEach &&
  (own.baseline.p90Seconds ?? Infinity) <= evidence.forSeconds &&
  own.groups.some((group) => {
    const { oldest } = startedAgo(group)
    const isFirst = oldest <= own.releaseSeconds && oldest > watchedSeconds(own, evidence) - graceSeconds
    return isFirst && own.results.get(group) === 'open' && group.seconds < own.lateSeconds
  })

/** In those 20 s, a failure that the judge leaves out gets the time to show whether it lasts. */
const hasEarlyFailures = (own: HandlerVerdict, evidence: ReleaseEvidence): boolean =>
  watchedSeconds(own, evidence) < graceSeconds && listUnjudgedFailures(own, evidence).length > 0

/** A new error shows with one call, but the rise of a usual one needs many. */
const mayHideRise = (own: HandlerVerdict, evidence: ReleaseEvidence): boolean => {
  const { calls = 0, open = 0, errors = 0 } = evidence.handlers[evidence.verdicts.indexOf(own)]?.after ?? {}
  return (
    changedAgo(...own.groups).oldest > own.releaseSeconds &&
    areCallsArriving(own, evidence) &&
    mayBeAbove(own.baseline.failingShare, { calls: calls - open, failed: errors })
  )
}

const mayHideMoreWaits = (own: HandlerVerdict, evidence: ReleaseEvidence): boolean => {
  if (own.waitShares === undefined) return false
  const { before, after } = own.waitShares
  return areCallsArriving(own, evidence) && mayBeAbove(before.failed / before.calls, after)
}

const areCallsArriving = (own: HandlerVerdict, evidence: ReleaseEvidence): boolean => {
  const { calls = 0 } = evidence.handlers[evidence.verdicts.indexOf(own)]?.after ?? {}
  return (
    startedAgo(...own.groups).newest < thresholds.outageSeconds &&
    (calls / own.releaseSeconds) * evidence.forSeconds >= callsOfEach
  )
}

/** Whether these calls leave open that a usual share has risen by much. */
const mayBeAbove = (usualShare: number, after: Parameters<typeof pValueOf>[0]): boolean => {
  const risen = usualShare + thresholds.excludedRise
  return usualShare > 0 && risen < 1 && pValueOf(after, fixedShare(risen)) > thresholds.excludedChance
}

/** The handlers that have not been seen, and whose scheduled call can end before the run does. */
const dueHandlers = ({
  snapshot,
  release,
  verdicts,
  aloneSeconds,
  leftSeconds,
  isSuperseded,
}: ReleaseEvidence) =>
  (valueOf(snapshot, facts.invocations)?.open ?? []).filter((calls) => {
    const own = verdicts.find((one) => handlerKey(one) === handlerKey(calls))
    const dueSeconds = calls.firstDueInSeconds ?? calls.lastDueInSeconds ?? Infinity
    return (
      !isSuperseded &&
      release.deployment.services.includes(calls.service) &&
      dueSeconds + (own?.baseline.p90Seconds ?? 0) + thresholds.freshSeconds < leftSeconds &&
      (own === undefined || ownCallsOf(own, aloneSeconds) === 0)
    )
  })
