/**
 * What earlier code has left to a release: a queue, its last errors, and the calls that a rollback has healed.
 * @packageDocumentation
 */

import type { CallGroup } from '../../model/index.ts'
import { changedAgo, startedAgo } from './ages.ts'
import type { TestedRelease } from './code-under-test.ts'
import type { HandlerCalls } from './evidence.ts'
import { type CallVerdict, judgeCalls } from './judge.ts'
import { countOf, countOlder, hasSucceeded, isOpen } from './series.ts'
import { thresholds } from './thresholds.ts'

type CallsWithVerdict = HandlerCalls & CallVerdict

/** The calls that arrived before a release. */
interface Queue {
  /** Those that were open at the release. */
  readonly waiting: readonly CallGroup[]
  /** Those of `waiting` that have succeeded since, after a long wait. */
  readonly served: readonly CallGroup[]
  /** Those that had already ended. */
  readonly ended: readonly CallGroup[]
}

/** Whether a queue from before the release is being worked off. `all` has the calls of the handler on all deployments, with their real times. */
export const worksOffQueue = (all: readonly CallGroup[], judged: CallsWithVerdict): boolean => {
  const queue = findQueue(all, judged)
  const isLong = queue.served.length > 0 && countOf(queue.waiting) >= judged.limits.calls
  if (!isLong || isMerelySlow(queue)) return false
  return isServedNow(queue, judged) || isRestShrinking(all, queue, judged)
}

const findQueue = (all: readonly CallGroup[], { releaseSeconds, lateSeconds }: CallsWithVerdict): Queue => {
  const isBeforeRelease = (secondsAgo: number): boolean => secondsAgo > releaseSeconds
  const hadEnded = (group: CallGroup): boolean => !isOpen(group) && isBeforeRelease(changedAgo(group).newest)
  const earlier = all.filter((group) => isBeforeRelease(startedAgo(group).newest))
  const waiting = earlier.filter((group) => !hadEnded(group))
  const served = waiting.filter((group) => hasSucceeded(group) && group.seconds >= lateSeconds)
  return { waiting, served, ended: earlier.filter(hadEnded) }
}

/** Calls that are merely slow are overtaken by quick ones. So are the queues behind failing keys, but their heads have had errors. */
const isMerelySlow = ({ waiting, served, ended }: Queue): boolean => {
  if (served.some(({ erredSeconds }) => erredSeconds !== undefined)) return false
  const headSecondsAgo = startedAgo(...served).oldest - thresholds.freshSeconds
  const arrivedAfterHead = ended.filter((group) => startedAgo(group).oldest < headSecondsAgo)
  return countOf(arrivedAfterHead) >= countOf(waiting)
}

/** Whether the time since the last served call is an ordinary pause, given the pace since the release. */
const isServedNow = (
  { served }: Queue,
  { releaseSeconds, lateSeconds, limits }: CallsWithVerdict,
): boolean => {
  const idleSeconds = changedAgo(...served).newest
  const workedSeconds = releaseSeconds - idleSeconds
  const pauseSeconds = Math.min((thresholds.lateFactor * workedSeconds) / countOf(served), lateSeconds)
  return idleSeconds < Math.max(limits.seconds, pauseSeconds)
}

/** The calls that have arrived meanwhile form the rest of the queue. They get a time like the one that its first part took. */
const isRestShrinking = (
  all: readonly CallGroup[],
  { served }: Queue,
  { releaseSeconds }: CallsWithVerdict,
): boolean => {
  const workedSeconds = releaseSeconds - changedAgo(...served).newest
  const isInTime = releaseSeconds < thresholds.ordinaryFactor * workedSeconds
  return isInTime && countOpen(all, 0) < countOpen(all, releaseSeconds / 2)
}

const countOpen = (all: readonly CallGroup[], secondsAgo: number): number => {
  const ended = all.filter((group) => !isOpen(group))
  return countOlder(all, 'started', secondsAgo) - countOlder(ended, 'changed', secondsAgo)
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
  { releaseSeconds, hasChangedCode }: TestedRelease,
): readonly CallGroup[] => {
  const successes = groups.filter((group) => hasSucceeded(group) && changedAgo(group).newest > releaseSeconds)
  const healed = successes.filter((group) => group.erredSeconds !== undefined && hasChangedCode(group))
  return countOf(healed) < Math.min(thresholds.manyCalls, countOf(successes) / 2)
    ? groups.filter((group) => !healed.includes(group))
    : groups
}
