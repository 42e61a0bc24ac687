import type { CallGroup } from '../../model/index.ts'
import { type CallLimits, defaultOutageLimit } from './limits.ts'
import { counting, countOf, groupsIn, isOpen, periodsOf, seriesOf, type Slice } from './series.ts'
import { finePeriods, totalOf } from './shares.ts'

/** What is usual for a handler. */
export interface Habits {
  /** The duration from which a call is late; infinite if nothing shows how long calls take. */
  readonly lateSeconds: number
  /** For how long calls may poll by retries. */
  readonly pollSeconds: number
  readonly expectedCodes: ReadonlySet<number>
  /** Whether the release is held to the calls before it: its own calls set no habit, and small rises count. */
  readonly isOnProbation: boolean
}

const probationSeconds = 3_600

/** A call that has made progress within this time is not stuck. A late call takes at least this much longer than usual. */
export const freshSeconds = 2

/** A late call takes at least this many times as long as usual. */
export const lateFactor = 3

/** The code with which a long poll ends. */
export const timeoutCode = 408

/** The habits that the calls of a handler show, unless the limits set them. */
export const habitsOf = (all: readonly CallGroup[], limits: CallLimits, releaseSeconds: number): Habits => {
  const before = all.filter(({ started }) => started[0] > releaseSeconds)
  const isOnProbation = releaseSeconds < probationSeconds && before.some(({ state }) => state === 'succeeded')
  const groups = isOnProbation ? before : all
  const successes = groups.filter(({ state }) => state === 'succeeded')
  const lastSuccess = Math.min(...successes.map(({ changed }) => changed[1]))
  const isLongPoll = groups.some(
    ({ error, changed }) => error?.status === timeoutCode && changed[0] > lastSuccess,
  )
  // A slow minority must not hide that a release has made most calls several times slower.
  const median = quantileSeconds(successes, 0.5)
  const released = all.filter(({ state, started }) => state === 'succeeded' && started[0] <= releaseSeconds)
  const hasSlowed =
    isOnProbation && released.length > 0 && quantileSeconds(released, 0.25) >= lateAfter(median)
  const usual = Math.min(
    usualSecondsOf(groups.filter(({ state }) => state !== 'failed')),
    hasSlowed ? median : Infinity,
  )
  // A long poll is open until its timeout. An expected code may be one too, unless it was quick before the release.
  const timeouts = [...endedWith([timeoutCode], all), ...endedWith(limits.codes, groups)]
  // A longer time for outages declares that shorter delays are normal.
  const allowed = limits.seconds > defaultOutageLimit.seconds ? limits.seconds : 0
  return {
    lateSeconds:
      limits.durationSeconds ??
      Math.max(lateAfter(usual), allowed, ...timeouts.map(({ seconds }) => 2 * seconds)),
    pollSeconds: limits.durationSeconds ?? pollSecondsOf(successes),
    expectedCodes: new Set([...limits.codes, ...(isLongPoll ? [timeoutCode] : [])]),
    isOnProbation,
  }
}

const lateAfter = (usualSeconds: number): number =>
  Math.max(lateFactor * usualSeconds, usualSeconds + freshSeconds)

const endedWith = (codes: readonly number[], groups: readonly CallGroup[]): readonly CallGroup[] =>
  groups.filter(({ state, error }) => state === 'failed' && codes.includes(error?.status ?? 0))

/** The duration within which this share of the calls has ended; infinite if too many are open. */
export const quantileSeconds = (groups: readonly CallGroup[], share: number): number =>
  quantileOf(
    groups.map((group) => ({ group, count: group.count })),
    share,
  )

const quantileOf = (parts: Slice['parts'], share: number): number => {
  let left = share * countOf(parts)
  const ended = parts.filter(({ group }) => !isOpen(group))
  const sorted = ended.sort((a, b) => a.group.seconds - b.group.seconds)
  return sorted.find(({ count }) => (left -= count) < 1e-6)?.group.seconds ?? Infinity
}

const blockCalls = 10

/** The time within which 9 of 10 calls succeeded when the handler was at its best, so that no incident adds to it. */
const usualSecondsOf = (groups: readonly CallGroup[]): number => {
  let [best, block]: [number, Slice['parts']] = [Infinity, []]
  for (const { parts } of seriesOf(groups, 'started')) {
    block = [...block, ...parts]
    if (countOf(block) >= blockCalls) [best, block] = [Math.min(best, quantileOf(block, 0.9)), []]
  }
  if (best < Infinity || groups.some(({ state }) => state === 'waiting')) return best
  const durations = groups.flatMap(({ state, seconds }) => (state === 'succeeded' ? seconds : []))
  return durations.length === 0 ? Infinity : Math.max(...durations)
}

/** A handler polls if, outside of incidents, at least one in twenty successes came after retries. */
const pollSecondsOf = (successes: readonly CallGroup[]): number => {
  const wasRetried = ({ erredSeconds }: CallGroup): boolean => erredSeconds !== undefined
  if (!successes.some(wasRetried)) return 0
  // Calls that poll end late, so the newest successes are only the quick ones.
  const retried = successes.filter(wasRetried)
  const longest = Math.max(...retried.map(({ seconds }) => seconds))
  const newest = Math.min(2 * longest, ...retried.map(({ started }) => started[1]))
  const series = seriesOf(successes, 'started').filter(({ ageSeconds }) => ageSeconds >= newest)
  const periods = periodsOf(counting(series, wasRetried), 'past')
  // A few calls can find at once what others poll for.
  const long = periods.filter(({ calls }) => calls >= blockCalls)
  const fine = long.length === 0 ? periods : finePeriods(long)
  const { calls, failed } = totalOf(fine)
  const polled = groupsIn(fine.flatMap(({ slices }) => slices)).filter(wasRetried)
  return 20 * failed < calls ? 0 : lateFactor * Math.max(0, ...polled.map(({ seconds }) => seconds))
}
