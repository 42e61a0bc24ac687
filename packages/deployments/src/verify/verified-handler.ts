import type { Snapshot } from '@restate-preflight/core'
import {
  changedAgo,
  countOf,
  describeCalls,
  type HandlerVerdict,
  pValueOf,
  quantileSeconds,
  thresholds,
} from '@restate-preflight/core/host'
import type { CallGroup } from '@restate-preflight/core/model'
import { reasoningOf } from '@restate-preflight/engine/parts'
import { hasFailedAgain } from './inheritance.ts'
import type { ServiceOfRelease } from './release.ts'
import type { RevisionCalls, VerifiedHandler } from './verify-report.ts'

/** A verdict as the report shows it. */
export const verifiedHandler = (
  verdict: HandlerVerdict,
  { revision = 1, earlierRevision = 0 }: Partial<ServiceOfRelease>,
  snapshot: Snapshot,
): VerifiedHandler => {
  const { service, handler, groups, releaseSeconds, trouble, doubt } = verdict
  const earlier = withoutLaterWaits(
    ofLastDeployment(groups.filter(({ changed }) => changed[0] > releaseSeconds)),
    verdict,
  )
  const recent = earlier.filter(({ changed }) => changed[1] <= releaseSeconds + recentSeconds)
  const before = callsOf(countOf(recent) >= minRecentCalls ? recent : earlier, verdict, releaseSeconds)
  const after = callsOf(
    groups.filter(({ changed }) => changed[0] <= releaseSeconds),
    verdict,
    0,
  )
  const shown = (trouble ?? doubt)?.groups
  return {
    service,
    handler,
    reasoning: reasoningOf(verdict),
    result: resultOf(verdict, after.calls),
    before: earlierRevision === 0 ? null : { revision: earlierRevision, ...before },
    after: { revision, ...after },
    pValue: before.calls === 0 || after.calls === 0 ? null : pValueOf(before, after),
    error: shown === undefined ? null : describeCalls(shown, verdict, snapshot),
    isErrorNew:
      doubt?.because === 'new-error' && shown?.some((group) => doubt.groups.includes(group)) === true,
  }
}

/** Whether so many calls of the previous revision have failed that it does not count as working. */
export const hasFailedBefore = ({ before }: VerifiedHandler): boolean =>
  before !== null &&
  (2 * before.failed > before.calls ||
    before.failed - (before.refused ?? 0) > thresholds.largeRise * before.calls)

/** Open calls get their signals from the latest code. If a wait was not late at the release, the previous code has not failed in it. */
const withoutLaterWaits = (
  groups: readonly CallGroup[],
  { results, releaseSeconds, lateSeconds }: HandlerVerdict,
): readonly CallGroup[] =>
  groups.some(({ state }) => state === 'succeeded')
    ? groups.filter(
        (group) =>
          group.state !== 'waiting' ||
          results.get(group) !== 'late' ||
          group.started[1] > releaseSeconds + lateSeconds,
      )
    : groups

/** The calls of this time stand for the previous revision, unless they are too few. */
const [recentSeconds, minRecentCalls] = [900, 100]

/** The calls of the deployment that was called last, and the calls without a pin. */
const ofLastDeployment = (groups: readonly CallGroup[]): readonly CallGroup[] => {
  const pinned = groups.filter(
    ({ deployment, erredSeconds }) => deployment !== null && erredSeconds === undefined,
  )
  const [last] = pinned.sort((a, b) => a.started[1] - b.started[1])
  return groups.filter(
    ({ deployment }) => last === undefined || deployment === null || deployment === last.deployment,
  )
}

const resultOf = (verdict: HandlerVerdict, calls: number): VerifiedHandler['result'] => {
  const { trouble, doubt, inherited, provenCalls, limits, releaseSeconds } = verdict
  // Calls that have ended with an error or are paused do not recover, so there is nothing to wait for.
  const isFinal = trouble?.groups.every(({ state }) => state === 'failed' || state === 'paused') === true
  if (trouble?.beganWithRelease === true && (trouble.hasLasted || isFinal)) return 'worse'
  if (trouble?.hasLasted === true) return 'failing'
  if (keepsFailing(verdict)) return 'worse'
  if (trouble !== undefined || doubt !== undefined) return 'undecided'
  if (provenCalls > 0) return 'no-worse'
  // Inherited calls cannot fail a release. But a handler that has only failed on them is not known to work.
  const failedAgain = countOf(inherited.filter((group) => hasFailedAgain(group, releaseSeconds)))
  return !limits.isOff && (calls > 0 || failedAgain >= limits.calls) ? 'undecided' : 'not-called'
}

/**
 * Attempt after attempt with a new error is as clear as many calls, if the handler worked until the release and has hardly succeeded
 * since. A journal that does not fit the code is always the release's fault.
 */
const keepsFailing = ({ doubt, groups, results, releaseSeconds }: HandlerVerdict): boolean => {
  const retried =
    doubt?.rule === 'new-error' ? doubt.groups.filter((group) => results.get(group) === 'retried') : []
  const isEarlier = (group: CallGroup): boolean => changedAgo(group).newest > releaseSeconds
  const good = groups.filter((group) => group.state === 'succeeded' || results.get(group) === 'ok')
  const lastGood = changedAgo(...good.filter(isEarlier)).newest
  const lastBad = groups.filter(
    (group) => isEarlier(group) && results.get(group) !== 'open' && changedAgo(group).oldest < lastGood,
  )
  const areFew = (own: readonly CallGroup[]): boolean => countOf(own) < thresholds.outageCalls
  return (
    retried.some(({ error }) => error?.code === 'RT0016') ||
    (retried.length > 0 && areFew(lastBad) && areFew(good.filter((group) => !isEarlier(group))))
  )
}

const callsOf = (
  groups: readonly CallGroup[],
  { results, releaseSeconds }: HandlerVerdict,
  untilSeconds: number,
): Omit<RevisionCalls, 'revision'> => {
  // A call that has waited for a fix does not show how long the fix takes.
  const timed = groups.filter(
    (group) =>
      group.state !== 'succeeded' ||
      (group.erredSeconds ?? 0) <= releaseSeconds ||
      changedAgo(group).oldest > releaseSeconds,
  )
  const count = (...wanted: readonly string[]) =>
    countOf(timed.filter((group) => wanted.includes(results.get(group) ?? '')))
  const successes = timed.filter(({ state }) => state === 'succeeded')
  const slow = countOf(successes.filter((group) => results.get(group) === 'late'))
  const seconds = Math.max(...groups.map(({ changed }) => changed[0])) - untilSeconds
  return {
    calls: countOf(groups),
    failed: count('failed', 'refused', 'deferred', 'retried', 'stuck', 'late') - slow,
    late: count('stuck', 'late'),
    errors: count('failed', 'refused', 'deferred', 'retried'),
    retried: count('retried'),
    refused: count('refused', 'deferred'),
    open: count('open'),
    usualMs: successes.length === 0 ? null : Math.round(1_000 * quantileSeconds(successes, 0.5)),
    perMinute: Math.round((600 * countOf(groups)) / Math.max(seconds, 1)) / 10,
  }
}
