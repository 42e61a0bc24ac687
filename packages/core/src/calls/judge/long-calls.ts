import type { CallGroup } from '../../model/index.ts'
import { startedAgo } from './ages.ts'
import type { CallResult } from './classify.ts'
import type { HandlerCalls } from './evidence.ts'
import { countOf, hasSucceeded } from './series.ts'
import { thresholds } from './thresholds.ts'

/** The open calls of a release that outlast the watch, as about the same share of the earlier calls did. They cannot be waited for. */
export const usualLongCalls = (
  { groups, releaseSeconds, watchSeconds }: HandlerCalls,
  results: ReadonlyMap<CallGroup, CallResult>,
  usualSeconds: number,
): readonly CallGroup[] => {
  if (watchSeconds === undefined) return []
  const { earlier = [], own = [] } = Object.groupBy(groups, (group) =>
    startedAgo(group).oldest > releaseSeconds ? 'earlier' : 'own',
  )
  const sleepsLong = ({ timerSeconds = 0 }: CallGroup): boolean => timerSeconds > watchSeconds
  const slowSeconds = usualSeconds + thresholds.freshSeconds
  const long = earlier.filter(
    (group) =>
      group.erredSeconds === undefined &&
      (sleepsLong(group) || (hasSucceeded(group) && group.seconds > Math.max(watchSeconds, slowSeconds))),
  )
  if (long.length === 0) return []
  const open = own.filter(
    (group) =>
      results.get(group) === 'open' &&
      group.erredSeconds === undefined &&
      (sleepsLong(group) || group.seconds > slowSeconds),
  )
  // Young calls cannot be long yet, and late ones have used up a part of the usual share.
  const grown = own.filter((group) => startedAgo(group).newest > slowSeconds)
  const late = own.filter((group) => results.get(group) === 'late')
  const expected = (countOf(grown) * countOf(long)) / countOf(earlier)
  // A smoke test tries each path once, however rare it is.
  const areFewTimers = open.every(sleepsLong) && countOf(open) < thresholds.outageCalls
  return areFewTimers || countOf([...open, ...late]) <= Math.round(thresholds.minOddsRatio * expected)
    ? open
    : []
}
