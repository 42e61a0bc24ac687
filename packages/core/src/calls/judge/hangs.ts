/**
 * Open calls that are not going to end. Unlike late calls, they count whatever their share is.
 * @packageDocumentation
 */

import type { CallGroup } from '../../model/index.ts'
import { changedAgo, startedAgo } from './ages.ts'
import type { HandlerCalls } from './evidence.ts'
import type { CallVerdict } from './judge.ts'
import { countOf, countOlder, hasSucceeded, isOpen } from './series.ts'
import { hasRisen, type FailureCount } from './shares.ts'
import { thresholds } from './thresholds.ts'

type CallsWithVerdict = HandlerCalls & CallVerdict

const { lateFactor, longWaitSeconds, outageCalls, quickestCalls } = thresholds

/** The calls that have stood for far longer than their handler needs, and those of an incident that a release has ended. */
export const findHangs = (judged: CallsWithVerdict): readonly CallGroup[] => {
  const { groups, results, limits, releaseSeconds, kind } = judged
  const late = groups.filter((group) => !limits.isOff && results.get(group) === 'late')
  // Some calls wait for a person if long waits have ended.
  const hasLongWaits = countOf(late.filter(isUndisturbed).filter(isLong)) >= outageCalls
  const standing = late.filter(
    (group) => isOpen(group) && stoodSeconds(group) >= limits.seconds && !(hasLongWaits && isWaiting(group)),
  )
  if (standing.length === 0) return []
  const waits = standing.filter(isWaiting)
  const successes = groups.filter(hasSucceeded)
  const areWaitsNew = countOlder(successes, 'started', startedAgo(...waits).oldest) >= quickestCalls
  const limit = countOf(successes) < quickestCalls ? Infinity : hangSeconds(judged)
  const overdue = standing.filter(
    (group) => stoodSeconds(group) >= limit && (areWaitsNew || !isWaiting(group)),
  )
  const isClearAlone = (group: CallGroup): boolean =>
    stoodSeconds(group) >= thresholds.loneHangFactor * limit && !(kind === 'workflow' && isWaiting(group))
  if (countOf(overdue) >= limits.calls || overdue.some(isClearAlone)) return overdue
  const waitsGoOn = countOf(waits) - countOlder(waits, 'started', releaseSeconds) >= outageCalls
  return leftByIncidents(
    standing.filter((group) => !isQueued(group) && !(waitsGoOn && isWaiting(group))),
    judged,
  )
}

/** The rule and the message for these hanging calls. */
export const nameHangs = (
  hanging: readonly CallGroup[],
  { releaseSeconds }: CallsWithVerdict,
): 'hanging' | 'left-hanging' => (startedAgo(...hanging).newest > releaseSeconds ? 'left-hanging' : 'hanging')

/** Hanging calls that a command can select. */
export interface SelectedHangs {
  /** With the queues behind them. */
  readonly groups: readonly CallGroup[]
  /** The number of those that have started, and the time without progress that selects exactly these. */
  readonly calls: number
  readonly idleSeconds: number
}

/**
 * The hanging calls that their time without progress tells apart from all others; undefined if there are none. A group spans a range of
 * times, so the newest can overlap with calls that do not hang yet, and is then left out. The judge dates a call of an earlier release by
 * its start, but a command can only see the time that Restate stores.
 */
export const selectHangs = (
  hanging: readonly CallGroup[],
  judged: CallsWithVerdict & { readonly stored: ReadonlyMap<CallGroup, CallGroup | undefined> },
): SelectedHangs | undefined => {
  const hasStarted = (group: CallGroup): boolean => isOpen(group) && !isQueued(group)
  const older = hanging.filter((group) => isQueued(group) || changedAgo(group).newest >= hangSeconds(judged))
  for (const groups of [hanging, older]) {
    const chosen = new Set<CallGroup | undefined>(groups)
    const { started = [], others = [] } = Object.groupBy(
      [...judged.stored.keys()].filter(hasStarted),
      (group) => (chosen.has(judged.stored.get(group)) ? 'started' : 'others'),
    )
    const idleSeconds = changedAgo(...started).newest
    if (started.length > 0 && changedAgo(...others).oldest < idleSeconds)
      return { groups, calls: countOf(started), idleSeconds }
  }
  return undefined
}

/** One or two long successes may be hanging calls that a person has rescued. */
const hangSeconds = ({ groups, lateSeconds }: CallsWithVerdict): number => {
  let left: number = outageCalls
  const longest = groups
    .filter(isUndisturbed)
    .sort((a, b) => b.seconds - a.seconds)
    .find(({ count }) => (left -= count) <= 0)
  return Math.max(longWaitSeconds, lateFactor * Math.max(lateSeconds, longest?.seconds ?? 0))
}

/** A call that sleeps only stands once its timer is due. */
const stoodSeconds = (group: CallGroup): number => {
  if (group.state === 'retrying') return 0
  if (group.position?.kind === 'timer') return Math.max(0, -(group.position.dueSeconds ?? 0))
  return changedAgo(group).oldest - (group.timerSeconds ?? 0)
}

const isUndisturbed = (group: CallGroup): boolean => hasSucceeded(group) && group.erredSeconds === undefined
const isLong = ({ seconds }: CallGroup): boolean => seconds >= longWaitSeconds
const isWaiting = ({ state }: CallGroup): boolean => state === 'waiting'
const isQueued = ({ state }: CallGroup): boolean => state.startsWith('behind') || state === 'unstarted'

/** The calls of earlier releases, if far more calls hung at their time than at any other. This needs no successes from before them. */
const leftByIncidents = (
  hanging: readonly CallGroup[],
  { groups, releaseSeconds, limits }: CallsWithVerdict,
): readonly CallGroup[] => {
  const shareBetween = (oldest: number, newest: number): FailureCount => {
    const count = (own: readonly CallGroup[]): number =>
      countOlder(own, 'started', newest) - countOlder(own, 'started', oldest + 0.001)
    return { calls: count(groups), failed: count(hanging) }
  }
  const earlier = hanging.filter((group) => startedAgo(group).newest > releaseSeconds)
  return [...Map.groupBy(earlier, ({ deployment }) => deployment).values()].flatMap((own) => {
    const { oldest, newest } = startedAgo(...own)
    // Before the oldest retained result, only the open calls are left.
    const retained = startedAgo(...groups.filter(hasSucceeded)).oldest
    const [all, then] = [
      shareBetween(oldest, newest),
      shareBetween(newest < retained ? Math.min(oldest, retained) : oldest, newest),
    ]
    const other = { calls: countOf(groups) - all.calls, failed: countOf(hanging) - all.failed }
    const isIncident = hasRisen(other, then, thresholds.incidentChance, thresholds.largeRise)
    return isIncident && countOf(own) >= limits.calls ? own : []
  })
}
