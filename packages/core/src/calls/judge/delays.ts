import type { CallGroup } from '../../model/index.ts'
import { changedAgo, startedAgo } from './ages.ts'
import { withoutBurst } from './baseline.ts'
import type { CallEvidence } from './evidence.ts'
import { hasRecovered } from './recovery.ts'
import { countOf, countOlder, hasSucceeded, isOpen, quantileSeconds } from './series.ts'
import type { FailureCount } from './shares.ts'
import { thresholds } from './thresholds.ts'

/** The calls that late calls are compared with. Undefined if the delay is over, is acceptable, was brief, or is a batch that makes progress. */
export const findDelayBaseline = (evidence: CallEvidence): FailureCount | undefined => {
  const { bad: late, sinceFirst, after: sinceRelease } = evidence.trends.late
  if (late.length === 0 || (!late.some(isOpen) && hasRecovered(sinceFirst, evidence))) return undefined
  // A wait that is acceptable while it is open stays so. An ended call does not show whether it has waited.
  if (evidence.waits === 'unlimited' && late.every(hasSucceeded)) return undefined
  const { makesProgress, isBatch, isBrief } = classifyDelay(evidence)
  // If even the first call of a release was slow, no queue explains it.
  const isAllSlow =
    sinceRelease.failed === sinceRelease.calls &&
    late.every((group) => !isOpen(group) && group.erredSeconds === undefined)
  if ((isBatch || isBrief) && !isAllSlow) return undefined
  return countCallsBeforeDelay(evidence, makesProgress)
}

/** Whether the late calls get their answers, and are either few or came with a surge of work that builds no queue. */
export const isMerelySlow = ({ groups, limits, trends }: CallEvidence): boolean => {
  const { bad: late, sinceFirst, onsetSeconds } = trends.late
  const lateCount = sinceFirst.failed
  const unanswered = late.filter((group) => !hasSucceeded(group))
  if (lateCount < thresholds.manyCalls) return countOf(unanswered) < limits.calls
  const longestSuccess = Math.max(0, ...late.filter(hasSucceeded).map(({ seconds }) => seconds))
  const mayStillSucceed = ({ state, seconds }: CallGroup): boolean =>
    (state === 'running' || state === 'in-step') && seconds < thresholds.lateFactor * longestSuccess
  // A surge has more calls than a much longer window just before it.
  const surgeSeconds = onsetSeconds - startedAgo(...late).newest
  const windowStartAgo = onsetSeconds + thresholds.surgeFactor * surgeSeconds
  const callsInWindow =
    countOlder(groups, 'started', onsetSeconds) - countOlder(groups, 'started', windowStartAgo)
  const isWindowCovered = startedAgo(...groups).oldest > windowStartAgo
  return unanswered.every(mayStillSucceed) && isWindowCovered && lateCount > callsInWindow
}

/** Whether most of these late calls are still open, and have outlasted those that ended. */
export const mostlyHang = (late: readonly CallGroup[]): boolean => {
  const ended = late.filter((group) => !isOpen(group))
  if (ended.length === 0) return true
  const seconds = Math.min(quantileSeconds(ended, 0.5), thresholds.firstCallSeconds)
  const hanging = late.filter((group) => isOpen(group) && !isInMovingQueue(group) && group.seconds > seconds)
  return 2 * countOf(hanging) > countOf(late)
}

/** Whether these calls are in a queue that has moved since they arrived. Its head counts as failing for the moment before it starts. */
export const isInMovingQueue = (group: CallGroup): boolean =>
  (group.state.startsWith('behind') || group.state === 'unstarted') &&
  changedAgo(group).newest < startedAgo(group).newest - 1

interface DelayTraits {
  /** Whether calls have ended, or have advanced in a queue, until shortly before the end of the delay. */
  readonly makesProgress: boolean
  /** Whether it makes progress, and most of its calls arrived in its first half. */
  readonly isBatch: boolean
  /** Whether it has ended within the time limit. */
  readonly isBrief: boolean
}

/** All points in time are in seconds before the snapshot, so a larger number is earlier. */
const classifyDelay = ({ trends, limits, groupsWith, lateSeconds }: CallEvidence): DelayTraits => {
  const { bad: late, onsetSeconds: beganAgo } = trends.late
  const endedAgo = late.some(isOpen) ? 0 : changedAgo(...late).newest
  const middleAgo = (beganAgo + endedAgo) / 2
  // The first calls of a batch end before they are late.
  const endedInTime = groupsWith('ok').filter(
    (group) =>
      hasSucceeded(group) && startedAgo(group).newest > middleAgo && changedAgo(group).newest < middleAgo / 2,
  )
  const progressed = [...late.filter((group) => !isOpen(group) || isInMovingQueue(group)), ...endedInTime]
  const makesProgress = changedAgo(...progressed).newest - endedAgo < Math.max(lateSeconds, limits.seconds)
  const delayed = [...late, ...groupsWith('open')]
  return {
    makesProgress,
    isBatch:
      makesProgress && countOlder(delayed, 'started', middleAgo) >= thresholds.batchShare * countOf(delayed),
    isBrief: endedAgo > 0 && beganAgo - endedAgo < limits.seconds,
  }
}

/** The first calls in a queue are quick, but show nothing about the time before it. So if calls make progress, they must have ended before it. */
const countCallsBeforeDelay = (
  { trends, lateSeconds }: CallEvidence,
  makesProgress: boolean,
): FailureCount => {
  const { onsetSeconds, usual: baseline, now: lastPeriod } = trends.late
  const earlier = withoutBurst(
    [...baseline.slices, ...lastPeriod.slices].filter(
      ({ ageSeconds, parts }) =>
        parts.every(({ group }) => ageSeconds - (makesProgress ? group.seconds : 0) > onsetSeconds) ||
        ageSeconds > onsetSeconds + lateSeconds,
    ),
  )
  return makesProgress && earlier.calls < thresholds.minBaselineCalls ? { calls: 0, failed: 0 } : earlier
}
