/**
 * What a reader asks about the calls of one handler, to decide whether to read more. It knows no configured limits.
 * @packageDocumentation
 */

import type { CallGroup } from '../../model/index.ts'
import { changedAgo } from './ages.ts'
import { takesTooLong } from './classify.ts'
import { learnExpectations } from './expectations.ts'
import { judgeCalls } from './judge.ts'
import { limitsFor } from './limits.ts'
import { hasSucceeded, isOpen } from './series.ts'
import { thresholds } from './thresholds.ts'

const limits = limitsFor([], '', '')

const isRecent = (group: CallGroup): boolean =>
  isOpen(group) || changedAgo(group).newest <= thresholds.recentSeconds

/** The open and recent calls that are late, unless their own timers explain it. */
export const lateGroups = (groups: readonly CallGroup[], releaseSeconds: number): readonly CallGroup[] => {
  const slow = groups.filter((group) => group.seconds >= thresholds.freshSeconds && isRecent(group))
  if (slow.length === 0) return []
  // The kind of the handler is not known here, and this one has the lower limit.
  const expected = learnExpectations(groups, limits, releaseSeconds, { kind: 'exclusive' })
  return slow.filter((group) => takesTooLong(group, expected))
}

/** Whether more calls could change the verdict on a sample. `unsampled` are the open calls that it lacks. */
export const needsMoreCalls = (
  groups: readonly CallGroup[],
  unsampled: readonly CallGroup[],
  releaseSeconds: number,
): boolean => {
  const judge = (own: readonly CallGroup[]) =>
    judgeCalls({ groups: own, limits, releaseSeconds, isServiceDown: false, stuckStates: ['behind-failure'] })
  const { trouble, doubt } = judge(groups)
  if (trouble !== undefined) return trouble.failed < thresholds.manyCalls && trouble.groups.some(isRecent)
  if (doubt?.groups.some(isRecent) === true) return true
  // Without a success, the sample does not show how long the open calls may take.
  const isUnknown = (group: CallGroup): boolean =>
    group.state !== 'waiting' && group.seconds >= limits.seconds
  if (!groups.some(hasSucceeded) && unsampled.some(isUnknown)) return true
  return unsampled.length > 0 && judge([...groups, ...unsampled]).trouble !== undefined
}
