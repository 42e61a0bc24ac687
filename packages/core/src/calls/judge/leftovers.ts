/**
 * What earlier code has left to a release: a queue, its last errors, and the calls that a rollback has healed.
 * @packageDocumentation
 */

import type { CallGroup } from '../../model/index.ts'
import { changedAgo, startedAgo } from './ages.ts'
import type { Release } from './code-under-test.ts'
import type { HandlerCalls } from './evidence.ts'
import { type CallVerdict, judgeCalls } from './judge.ts'
import { countOf, countOlder, hasSucceeded, isOpen } from './series.ts'
import { thresholds } from './thresholds.ts'

type Judged = HandlerCalls & CallVerdict

/** Whether a queue from before the release is being worked off. `all` has the calls of the handler on all deployments, with their real times. */
export const worksOffQueue = (
  all: readonly CallGroup[],
  { releaseSeconds, lateSeconds, limits }: Judged,
): boolean => {
  const earlier = all.filter((group) => startedAgo(group).newest > releaseSeconds)
  const queue = earlier.filter((group) => isOpen(group) || changedAgo(group).newest <= releaseSeconds)
  const done = queue.filter((group) => hasSucceeded(group) && group.seconds >= lateSeconds)
  if (done.length === 0 || countOf(queue) < limits.calls) return false
  // Calls that are merely slow are overtaken by quick ones. So are the queues behind failing keys, but their heads have had errors.
  const headSeconds = startedAgo(...done).oldest - thresholds.freshSeconds
  const overtakers = earlier.filter(
    (group) => !queue.includes(group) && startedAgo(group).oldest < headSeconds,
  )
  if (countOf(overtakers) >= countOf(queue) && done.every(({ erredSeconds }) => erredSeconds === undefined))
    return false
  const idleSeconds = changedAgo(...done).newest
  const workedSeconds = releaseSeconds - idleSeconds
  const pause = Math.min((thresholds.lateFactor * workedSeconds) / countOf(done), lateSeconds)
  if (idleSeconds < Math.max(limits.seconds, pause)) return true
  // The calls that have arrived meanwhile form the rest of the queue.
  const ended = all.filter((group) => !isOpen(group))
  const openAt = (age: number): number => countOlder(all, 'started', age) - countOlder(ended, 'changed', age)
  return releaseSeconds < thresholds.ordinaryFactor * workedSeconds && openAt(0) < openAt(releaseSeconds / 2)
}

/** The calls without those that failed during the overlap with an error of the incident that the release was made in. */
export const withoutOldErrors = (calls: HandlerCalls, aloneSeconds = Infinity): HandlerCalls => {
  const { groups, releaseSeconds } = calls
  const isEarlier = (group: CallGroup): boolean => changedAgo(group).oldest > releaseSeconds
  const suspects = groups.filter(
    (group) =>
      group.error !== undefined &&
      !isEarlier(group) &&
      startedAgo(group).newest > aloneSeconds &&
      (group.state !== 'retrying' || aloneSeconds <= thresholds.nextAttemptSeconds),
  )
  if (suspects.length === 0) return calls
  const { trouble, doubt } = judgeCalls({
    ...calls,
    groups: groups.filter(isEarlier),
    releaseSeconds: Infinity,
  })
  const incident = (trouble ?? (doubt?.because === 'unsettled' ? undefined : doubt))?.groups ?? []
  const kinds = new Set(incident.map(({ error }) => error?.kind))
  return {
    ...calls,
    groups: groups.filter((group) => !suspects.includes(group) || !kinds.has(group.error?.kind)),
  }
}

/** The calls of a handler without the few that another deployment has healed, which would look like polling. Many are found as an incident. */
export const withoutHealed = (
  groups: readonly CallGroup[],
  { releaseSeconds, hasChangedCode }: Release,
): readonly CallGroup[] => {
  const successes = groups.filter((group) => hasSucceeded(group) && changedAgo(group).newest > releaseSeconds)
  const healed = successes.filter((group) => group.erredSeconds !== undefined && hasChangedCode(group))
  return countOf(healed) < Math.min(thresholds.manyCalls, countOf(successes) / 2)
    ? groups.filter((group) => !healed.includes(group))
    : groups
}
