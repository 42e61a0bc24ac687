import type { CallGroup } from '../../model/index.ts'
import { changedAgo, startedAgo } from './ages.ts'
import { withoutBurst } from './baseline.ts'
import type { CallEvidence } from './evidence.ts'
import { hasRecovered } from './recovery.ts'
import { countOf, countOlder, hasSucceeded, isOpen, quantileSeconds } from './series.ts'
import { type FailureCount, totalOf } from './shares.ts'
import { thresholds } from './thresholds.ts'

/** The calls that late calls are compared with. Undefined if the delay is over or was brief, or if it is work that moves. */
export const findDelayBaseline = (evidence: CallEvidence): FailureCount | undefined => {
  const { limits, groupsWith, lateSeconds, waits } = evidence
  const { bad, onsetSeconds, sinceFirst, after, usual, now } = evidence.trends.late
  if (bad.length === 0 || (!bad.some(isOpen) && hasRecovered(sinceFirst, evidence))) return undefined
  // A wait that is acceptable while it is open stays so. An ended call does not show whether it has waited.
  if (waits === 'unlimited' && bad.every(hasSucceeded)) return undefined
  const end = bad.some(isOpen) ? 0 : changedAgo(...bad).newest
  const halfway = (onsetSeconds + end) / 2
  // The first calls of a batch end before they are late.
  const done = groupsWith('ok').filter((group) => {
    const { newest } = startedAgo(group)
    return hasSucceeded(group) && newest > halfway && changedAgo(group).newest < halfway / 2
  })
  const moving = [...bad.filter((group) => !isOpen(group) || isInMovingQueue(group)), ...done]
  const isMoving = changedAgo(...moving).newest - end < Math.max(lateSeconds, limits.seconds)
  const delayed = [...bad, ...groupsWith('open')]
  const isBatch =
    isMoving && countOlder(delayed, 'started', halfway) >= thresholds.batchShare * countOf(delayed)
  const isBrief = end > 0 && onsetSeconds - end < limits.seconds
  // If even the first call of a release was slow, no queue explains it.
  const isAllSlow =
    after.failed === after.calls && bad.every((group) => !isOpen(group) && group.erredSeconds === undefined)
  if ((isBatch || isBrief) && !isAllSlow) return undefined
  // The first calls in a queue are quick, but show nothing about the time before it.
  const earlier = withoutBurst(
    [...usual.slices, ...now.slices].filter(
      ({ ageSeconds, parts }) =>
        parts.every(({ group }) => ageSeconds - (isMoving ? group.seconds : 0) > onsetSeconds) ||
        ageSeconds > onsetSeconds + lateSeconds,
    ),
  )
  return isMoving && earlier.calls < thresholds.minBaselineCalls ? totalOf([]) : earlier
}

/** Whether the late calls get their answers, and are either few or came with a surge of work that builds no queue. */
export const isMerelySlow = ({ groups, limits, trends }: CallEvidence): boolean => {
  const { bad, sinceFirst, onsetSeconds } = trends.late
  const unanswered = bad.filter((group) => !hasSucceeded(group))
  if (sinceFirst.failed < thresholds.manyCalls) return countOf(unanswered) < limits.calls
  const longest = Math.max(0, ...bad.filter(hasSucceeded).map(({ seconds }) => seconds))
  const isAtWork = ({ state, seconds }: CallGroup): boolean =>
    (state === 'running' || state === 'in-step') && seconds < thresholds.lateFactor * longest
  const length = onsetSeconds - startedAgo(...bad).newest
  const before =
    countOlder(groups, 'started', onsetSeconds) -
    countOlder(groups, 'started', onsetSeconds + thresholds.surgeFactor * length)
  const hasPast = startedAgo(...groups).oldest > onsetSeconds + thresholds.surgeFactor * length
  return unanswered.every(isAtWork) && hasPast && sinceFirst.failed > before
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
