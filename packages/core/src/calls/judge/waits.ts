/**
 * Some calls of a handler wait for a person or another system, and the others end at once. No single duration describes such a handler, and
 * no single wait shows a fault. So the share of calls that wait is compared with the share before.
 * @packageDocumentation
 */

import type { CallGroup } from '../../model/index.ts'
import { changedAgo, startedAgo } from './ages.ts'
import { ordinaryPeriods, usualDuration } from './baseline.ts'
import { type HandlerContext, type Expectations, expectWaits } from './expectations.ts'
import { hasNewName, type OpenWaits } from './open-waits.ts'
import {
  type CountedSlice,
  counting,
  groupsIn,
  hasSucceeded,
  isOpen,
  type SteadyPeriod,
  periodOf,
  divideIntoPeriods,
  orderCalls,
  type Slice,
} from './series.ts'
import { hasRisen, type FailureCount, totalOf } from './shares.ts'
import { thresholds } from './thresholds.ts'

/** The waits that are part of the work of a handler. */
export interface Waits {
  /** The calls that would be late if they had not waited as usual, and what is expected of them instead. */
  readonly groups: ReadonlySet<CallGroup>
  readonly expected: Expectations
  /** Missing if the calls of the handler do not usually wait. */
  readonly shares: WaitShares | undefined
}

/** How many calls still wait for a promise or signal, and how many of the earlier calls waited as long. Both count them as `failed`. */
export interface WaitShares {
  readonly groups: readonly CallGroup[]
  readonly before: FailureCount
  readonly after: FailureCount
  readonly rise: (typeof rises)[number]
  /** Whether a rise would have come with the release. */
  readonly isOfRelease: boolean
}

const rises = ['none', 'possible', 'clear'] as const

interface Calls extends HandlerContext {
  readonly groups: readonly CallGroup[]
  readonly releaseSeconds: number
}

/** Compares the shares of calls that wait, unless a configured duration says for how long they may. */
export const compareWaits = (calls: Calls, expected: Expectations, open: OpenWaits): Waits => {
  const none: Waits = { groups: new Set(), expected, shares: undefined }
  if (expected.isDurationSet || (open.all.size === 0 && calls.kind !== 'workflow')) return none
  const subject = { ...calls, ...expected, open }
  let waits = { ...none, shares: compareAt(expected.quickSeconds, subject)?.shares }
  // If a usual share of the calls outlasts the limit for late calls, that limit was learned from the quicker calls alone.
  while (waits.expected.waits !== 'unlimited') {
    const { shares, usual } = compareAt(waits.expected.lateSeconds, subject, waits.groups) ?? {}
    if (rank(shares) > rank(waits.shares)) waits = { ...waits, shares }
    if (usual === undefined) break
    waits = {
      ...waits,
      groups: new Set([...waits.groups, ...usual.groups]),
      expected: expectWaits(expected, usual.seconds, calls.watchSeconds),
    }
  }
  return waits
}

const rank = (shares: WaitShares | undefined): number => (shares ? rises.indexOf(shares.rise) : -1)

interface Subject extends Calls, Expectations {
  readonly open: OpenWaits
}

interface Comparison {
  readonly shares: WaitShares
  /** The waits that count as usual, and their usual duration. Missing if they are rare, or have risen without a release. */
  readonly usual?: { readonly groups: ReadonlySet<CallGroup>; readonly seconds: number }
}

const { doubtfulChance, outageCalls, usualWaitShare } = thresholds

/** Compares the shares of calls that outlast this time. They must be usual among all calls, or among those with `shorter` waits. */
const compareAt = (
  seconds: number,
  subject: Subject,
  shorter: ReadonlySet<CallGroup> = new Set(),
): Comparison | undefined => {
  const waited = new Set(subject.groups.filter((group) => hasWaited(group, seconds, subject)))
  if (waited.size === 0) return undefined
  const division = divideCalls(waited, seconds, subject)
  const { usual, now, isOfRelease } = division
  const shares = measureShares(waited, division, subject)
  const known = selectUsual(division, shorter, subject)
  if (known === undefined)
    return seconds < subject.lateSeconds && subject.waits !== 'unusual' ? { shares } : undefined
  // Only a release can add a wait on purpose. Other rises are left to the rules for late calls.
  if (isClearRise(usual, now, isOfRelease) && !(isOfRelease && shares.rise !== 'none')) return { shares }
  const ordinary = groupsIn(known.slices).filter((group) => waited.has(group))
  return { shares, usual: { groups: waited, seconds: usualDuration(ordinary) } }
}

/** The calls that show that waits are usual, if there are any. */
const selectUsual = (
  { usual, now }: Division,
  shorter: ReadonlySet<CallGroup>,
  { kind }: Subject,
): SteadyPeriod | undefined => {
  const reaches = (period: SteadyPeriod, share: number): boolean => {
    const calls = shorter.size === 0 ? period.calls : countIn(period, (group) => shorter.has(group)).failed
    return period.failed >= Math.max(1, share * calls)
  }
  // There may be no earlier calls, and a few can lack a usual wait by chance.
  const isSteady = usual.calls === 0 || (now.failed >= outageCalls && !exceeds(usual, now, doubtfulChance))
  const all = periodOf([...usual.slices, ...now.slices])
  if (isSteady && reaches(all, kind === 'workflow' ? usualWaitShare : thresholds.firstWaitShare)) return all
  return reaches(usual, usualWaitShare) ? usual : undefined
}

/** Earlier waits for another promise do not explain those of a release, unless one of its calls has got an answer. */
const measureShares = (
  waited: ReadonlySet<CallGroup>,
  { usual, now, isOfRelease }: Division,
  subject: Subject,
): WaitShares => {
  const present = groupsIn(now.slices).filter((group) => waited.has(group))
  const groups = present.filter((group) => isUnanswered(group, subject))
  const earlier = [...waited].filter((group) => isOpen(group) && !present.includes(group))
  const isRenamed = isOfRelease && !present.some(hasSucceeded) && hasNewName(groups, earlier)
  const before = { calls: usual.calls, failed: isRenamed ? 0 : usual.failed }
  const after = countIn(now, (group) => groups.includes(group))
  const unclear = mayHaveRisen(before, after) ? 'possible' : 'none'
  return {
    groups,
    before,
    after,
    rise: isClearRise(before, after, isOfRelease) ? 'clear' : unclear,
    isOfRelease,
  }
}

/** An ended call does not show whether it has waited, and neither does one that has just moved on, or that restarts have interrupted. */
const hasWaited = (group: CallGroup, seconds: number, subject: Subject): boolean =>
  group.seconds - (group.timerSeconds ?? 0) >= seconds &&
  (!isOpen(group) ||
    subject.open.all.has(group) ||
    isUnanswered(group, subject) ||
    (group.state === 'retrying' && group.seconds - (group.erredSeconds ?? Infinity) >= seconds) ||
    (isAtWork(group) && changedAgo(group).oldest < seconds))

/** If so many calls wait that none can be late, only their share shows the calls that hang in a step. */
const isUnanswered = (group: CallGroup, { open, lateSeconds }: Subject): boolean =>
  open.signals.has(group) || (lateSeconds === Infinity && isAtWork(group))

const isAtWork = ({ state, error }: CallGroup): boolean =>
  (state === 'running' || state === 'in-step') && error === undefined

const countIn = ({ slices }: SteadyPeriod, isMeant: (group: CallGroup) => boolean): FailureCount =>
  totalOf(counting(slices, isMeant))

/** Shares drift in the course of a day, so a share must double or rise by ten points. */
const exceeds = (before: FailureCount, after: FailureCount, chance: number): boolean =>
  after.failed > 0 &&
  hasRisen(before, after, chance, Math.min(thresholds.largeRise, before.failed / before.calls))

const isClearRise = (before: FailureCount, after: FailureCount, isOfRelease: boolean): boolean =>
  exceeds(before, after, isOfRelease ? thresholds.clearChance : thresholds.searchedChance)

/** More calls of the release do not make up for few earlier ones, so only a large or a nearly clear rise keeps it from passing. */
const mayHaveRisen = (before: FailureCount, after: FailureCount): boolean =>
  exceeds(before, after, before.failed === 0 ? Infinity : thresholds.blameChance) ||
  hasRisen(before, after, doubtfulChance, thresholds.excludedRise)

interface Division extends Pick<WaitShares, 'isOfRelease'> {
  /** The ordinary calls of the past, and the present calls of the release. */
  readonly usual: SteadyPeriod
  readonly now: SteadyPeriod
}

/** Divides the calls into periods by their share of waits. */
const divideCalls = (waited: ReadonlySet<CallGroup>, seconds: number, subject: Subject): Division => {
  const { releaseSeconds, isNewRelease } = subject
  const series = counting(selectComparable(seconds, subject), (group) => waited.has(group))
  const released = series.filter(({ ageSeconds }) => ageSeconds <= releaseSeconds)
  const earlier = divideIntoPeriods(series.slice(0, series.length - released.length), 'present')
  const last = divideIntoPeriods(released, 'present')
  // A bad start counts against a new release until it has clearly ended.
  const isSettled = !isNewRelease || (last.at(-1)?.calls ?? 0) >= thresholds.recoveryCalls
  const own = isSettled ? last : [periodOf(released)]
  const [past, now = periodOf([])] = [[...earlier, ...own.slice(0, -1)], own.at(-1)]
  const ordinary = ordinaryPeriods(past).flatMap(({ slices }) => slices)
  const usual = periodOf(withoutEndedWaits(ordinary, now))
  return { usual, now, isOfRelease: isNewRelease || (earlier.length > 0 && own.length === 1) }
}

/** The calls that are old enough to have waited for this time, in the order of their starts. */
const selectComparable = (seconds: number, { groups, releaseSeconds }: Subject): readonly Slice[] => {
  const { open = [], ended = [] } = Object.groupBy(groups, (group) => (isOpen(group) ? 'open' : 'ended'))
  const youngSeconds = startedAgo(...open.filter((group) => group.seconds < seconds)).oldest
  // Before the oldest retained result, only the open calls are left.
  const retainedSeconds = ended.length === 0 ? Infinity : startedAgo(...ended).oldest
  // The release may have lost the signals of the calls that had only begun to wait.
  const wasInFlight = ({ started: [oldest] }: CallGroup): boolean =>
    oldest > releaseSeconds && oldest < releaseSeconds + seconds / thresholds.lateFactor
  return orderCalls([...ended, ...open.filter((group) => !wasInFlight(group))], 'started').filter(
    ({ ageSeconds }) => ageSeconds > Math.max(seconds, youngSeconds) && ageSeconds <= retainedSeconds,
  )
}

/** Waits that have clearly come and gone were an incident, however small their share was. */
const withoutEndedWaits = (past: readonly CountedSlice[], now: SteadyPeriod): readonly CountedSlice[] => {
  const hasWaits = ({ failed }: FailureCount): boolean => failed > 0
  if (hasWaits(now) || now.calls < thresholds.recoveryCalls || !past.some(hasWaits)) return past
  const [from, to] = [past.findIndex(hasWaits), past.findLastIndex(hasWaits) + 1]
  const [others, during] = [past.toSpliced(from, to - from), totalOf(past.slice(from, to))]
  return exceeds(totalOf([...others, now]), during, thresholds.incidentChance) ? others : past
}
