import type { CallGroup, Handler } from '../../model/index.ts'
import { changedAgo, startedAgo } from './ages.ts'
import { ordinaryPeriods, usualDuration } from './baseline.ts'
import type { CallLimits } from './limits.ts'
import {
  counting,
  countOf,
  groupsIn,
  hasSucceeded,
  isOpen,
  divideIntoPeriods,
  quantileSeconds,
  orderCalls,
} from './series.ts'
import { hasRisen, type FailureCount, totalOf } from './shares.ts'
import { thresholds } from './thresholds.ts'

/** What a single call of a handler may do. */
export interface Expectations {
  /** The usual duration, and the one from which a call is late; infinite if nothing shows how long calls take. */
  readonly usualSeconds: number
  readonly lateSeconds: number
  /** The time from which an open call counts as waiting; infinite if even the quick calls may wait for a person. */
  readonly quickSeconds: number
  readonly isDurationSet: boolean
  /** Whether no call has succeeded, or fewer than have failed one after the other without any answer. */
  readonly areAnswersRare: boolean
  /** Whether a wait for a signal or another call is part of the handler's work, and whether it may last for any time. */
  readonly waits: 'unusual' | 'usual' | 'unlimited'
  /** For how long calls may poll by retries. */
  readonly pollSeconds: number
  readonly expectedCodes: ReadonlySet<number>
  /** Whether a timeout is an error. A handler that locks its key, or runs a workflow, is not a long poll. */
  readonly isTimeoutAnError: boolean
  /** Whether the release is held to the calls before it: its own calls are not usual, and small rises count. */
  readonly isNewRelease: boolean
}

/** What is known about a handler apart from its calls. */
export interface HandlerContext {
  readonly kind?: Handler['kind'] | undefined
  /** Only set while a release is verified. */
  readonly watchSeconds?: number | undefined
}

/** The code with which a long poll ends. */
export const timeoutCode = 408

const { lateFactor, freshSeconds } = thresholds

/** What the calls of a handler show, unless the limits set it. */
export const learnExpectations = (
  all: readonly CallGroup[],
  limits: CallLimits,
  releaseSeconds: number,
  { kind = 'shared', watchSeconds }: HandlerContext = {},
): Expectations => {
  const isEarlier = (group: CallGroup): boolean => startedAgo(group).oldest > releaseSeconds
  const before = all.filter(isEarlier)
  const isNewRelease = releaseSeconds < thresholds.newReleaseSeconds && before.some(hasSucceeded)
  const groups = isNewRelease ? before : all
  const successes = groups.filter(hasSucceeded)
  const isTimeoutAnError = kind !== 'shared' && !limits.codes.includes(timeoutCode)
  const own = all.filter((group) => !isEarlier(group))
  // An idle long poll looks like one that has lost its signals, so a release is not passed with more timeouts.
  const timesOutMore =
    watchSeconds !== undefined &&
    isNewRelease &&
    hasRisen(timeoutShare(before), timeoutShare(own), thresholds.doubtfulChance)
  const isLongPoll =
    !isTimeoutAnError &&
    !timesOutMore &&
    changedAgo(...groups.filter(({ error }) => error?.status === timeoutCode)).oldest >
      changedAgo(...successes).newest
  // A slow minority must not hide that a release has made most calls several times slower.
  const median = quantileSeconds(successes, 0.5)
  const released = own.filter(hasSucceeded)
  const hasSlowed =
    isNewRelease &&
    released.length > 0 &&
    quantileSeconds(released, 1 - thresholds.slowedShare) >= lateAfter(median)
  const usualSeconds = usualDuration(groups.filter(({ state }) => state !== 'failed'))
  // Calls that arrive a moment before a release can run on its code.
  const past = groups.filter((group) => !isNewRelease || changedAgo(group).newest > releaseSeconds)
  // A long poll is open until its timeout. An expected code may be one too, unless it was usually quick before the release.
  const timeouts = [
    ...endedWith(timeoutCode, isTimeoutAnError ? [] : all).map(({ seconds }) => seconds),
    ...limits.codes.map((code) => quantileSeconds(endedWith(code, past), thresholds.usualQuantile)),
  ].filter(Number.isFinite)
  // A longer time for outages declares that shorter delays are normal.
  const minSeconds = Math.max(
    limits.seconds > thresholds.outageSeconds ? limits.seconds : 0,
    ...timeouts.map((seconds) => thresholds.timeoutFactor * seconds),
  )
  const lateSeconds =
    limits.durationSeconds ??
    Math.max(lateAfter(Math.min(usualSeconds, hasSlowed ? median : Infinity)), minSeconds)
  const quickest = quantileSeconds(successes, thresholds.quickQuantile)
  const quickSeconds =
    quickest < thresholds.longWaitSeconds ? Math.max(lateAfter(quickest), minSeconds) : Infinity
  const times = { usualSeconds, lateSeconds, quickSeconds }
  return {
    ...times,
    isDurationSet: limits.durationSeconds !== undefined,
    areAnswersRare: lateSeconds === Infinity || areMostUnanswered(all, limits),
    waits: (limits.durationSeconds === undefined ? learnWaits : allowWaits)(times, watchSeconds),
    pollSeconds: limits.durationSeconds ?? learnPolling(successes),
    expectedCodes: new Set([...limits.codes, ...(isLongPoll ? [timeoutCode] : [])]),
    isTimeoutAnError,
    isNewRelease,
  }
}

/** What is expected of the calls that wait, if their waits usually take this long. */
export const expectWaits = (all: Expectations, usualSeconds: number, watchSeconds?: number): Expectations => {
  const times = { ...all, usualSeconds, lateSeconds: Math.max(all.lateSeconds, lateAfter(usualSeconds)) }
  return { ...times, waits: learnWaits(times, watchSeconds) }
}

type Times = Pick<Expectations, 'usualSeconds' | 'lateSeconds' | 'quickSeconds'>

/** Calls that usually end within the watch have to end. */
const learnWaits = ({ usualSeconds, lateSeconds }: Times, watchSeconds = 0): Expectations['waits'] => {
  if (usualSeconds <= watchSeconds) return 'unusual'
  if (lateSeconds > lateAfter(thresholds.longWaitSeconds)) return 'unlimited'
  return lateSeconds > lateAfter(thresholds.usualWaitSeconds) ? 'usual' : 'unusual'
}

/** A configured duration that outlasts the watch accepts a new wait, once the quick calls have had their time to end. */
const allowWaits = (times: Times, watchSeconds = 0): Expectations['waits'] => {
  const isAccepted = times.quickSeconds < watchSeconds && watchSeconds < times.lateSeconds
  return isAccepted || learnWaits(times, watchSeconds) !== 'unusual' ? 'usual' : 'unusual'
}

/** A restart of the service fails all calls within a moment. */
const areMostUnanswered = (all: readonly CallGroup[], limits: CallLimits): boolean => {
  const failing = all.filter(
    (group) => isOpen(group) && group.error !== undefined && group.deployment === null,
  )
  const { oldest, newest } = changedAgo(...failing)
  return oldest - newest >= limits.seconds && countOf(failing) > countOf(all.filter(hasSucceeded))
}

const lateAfter = (usualSeconds: number): number =>
  Math.max(lateFactor * usualSeconds, usualSeconds + freshSeconds)

const endedWith = (code: number, groups: readonly CallGroup[]): readonly CallGroup[] =>
  groups.filter(({ state, error }) => state === 'failed' && error?.status === code)

const timeoutShare = (groups: readonly CallGroup[]): FailureCount => ({
  calls: countOf(groups.filter((group) => !isOpen(group))),
  failed: countOf(endedWith(timeoutCode, groups)),
})

/** For how long calls may poll; 0 unless, outside of incidents, successes regularly come after retries. */
const learnPolling = (successes: readonly CallGroup[]): number => {
  const wasRetried = ({ erredSeconds }: CallGroup): boolean => erredSeconds !== undefined
  const longest = (groups: readonly CallGroup[]): number =>
    Math.max(0, ...groups.map(({ seconds }) => seconds))
  const retried = successes.filter(wasRetried)
  if (retried.length === 0) return 0
  // Calls that poll end late, so the newest successes are only the quick ones.
  const newest = Math.min(thresholds.timeoutFactor * longest(retried), startedAgo(...retried).newest)
  const series = orderCalls(successes, 'started').filter(({ ageSeconds }) => ageSeconds >= newest)
  const periods = divideIntoPeriods(counting(series, wasRetried), 'past')
  // A few calls can find at once what others poll for.
  const long = periods.filter(({ calls }) => calls >= thresholds.minBaselineCalls)
  const ordinary = long.length === 0 ? periods : ordinaryPeriods(long)
  const { calls, failed } = totalOf(ordinary)
  const polled = groupsIn(ordinary.flatMap(({ slices }) => slices)).filter(wasRetried)
  return failed < thresholds.pollingShare * calls ? 0 : lateFactor * longest(polled)
}
