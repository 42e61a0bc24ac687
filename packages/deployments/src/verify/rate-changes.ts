/** A release can stop the calls of a handler, or multiply them, without a single error. */
import { facts, valueOf } from '@restate-preflight/core'
import { countOf, countOlder, handlerKey, startedAgo, thresholds } from '@restate-preflight/core/host'
import type { CallGroup } from '@restate-preflight/core/model'
import { weighted } from '@restate-preflight/engine/parts'
import type { ReleaseEvidence } from './evidence.ts'
import { registeredSecondsOf } from './rollout.ts'
import { smokeGroupsOf } from './smoke-calls.ts'
import type { RateWarning } from './verify-report.ts'

const { missedCalls, rateFactor } = thresholds

/** How often a handler was called until the release. `gapSeconds` is the time between its calls, or between their bursts. */
interface Rhythm {
  readonly perSecond: number
  readonly gapSeconds: number
}

/** Undefined if the calls were a single burst, or had stopped before the release. */
export const rhythmOf = (
  groups: readonly CallGroup[],
  releaseSeconds: number,
  forSeconds: number,
): Rhythm | undefined => {
  const horizon = releaseSeconds + Math.max(thresholds.recentSeconds, missedCalls * forSeconds)
  const earlier = groups
    .filter(({ started: [oldest, newest] }) => oldest > releaseSeconds && newest < horizon)
    .sort((a, b) => b.started[0] - a.started[0])
  const { oldest, newest } = startedAgo(...earlier)
  if (countOf(earlier) < thresholds.outageCalls || oldest - newest < thresholds.outageSeconds)
    return undefined
  let reached = oldest
  const pauses = earlier.map(({ started: [first, last] }) => {
    const pause = reached - first
    reached = Math.min(reached, last)
    return pause
  })
  // One pause alone, such as that between two smoke tests, is not a rhythm.
  const [longest = 0, repeated = 0] = pauses.sort((a, b) => b - a)
  const seconds =
    oldest - newest - Math.max(longest - Math.max(repeated, (oldest - newest) / (countOf(earlier) - 1)), 0)
  const gapSeconds = Math.max(repeated, seconds / (countOf(earlier) - 1))
  return newest - releaseSeconds < missedCalls * gapSeconds
    ? { perSecond: (countOf(earlier.map(weighted)) - 1) / seconds, gapSeconds }
    : undefined
}

/** The handlers of the release, and those that it calls, whose calls have stopped or multiplied since it has answered alone. */
export const rateWarnings = (evidence: ReleaseEvidence): readonly RateWarning[] => {
  const { snapshot, release, verdicts, aloneSeconds, forSeconds, isSuperseded } = evidence
  const [{ releaseSeconds = 0 } = {}] = verdicts
  const seconds = Math.min(releaseSeconds, registeredSecondsOf(snapshot, release), aloneSeconds)
  if (isSuperseded || seconds <= 0) return []
  const { services } = release.deployment
  const related = (valueOf(snapshot, facts.outcomes)?.groups ?? []).filter(
    ({ service, caller = '' }) => services.includes(service) || services.includes(caller),
  )
  return [...Map.groupBy(related, handlerKey)].flatMap(([key, groups]): RateWarning | [] => {
    const [[first], rhythm] = [groups, rhythmOf(groups, releaseSeconds, forSeconds)]
    if (first === undefined || rhythm === undefined) return []
    const countSince = (own: readonly CallGroup[]): number =>
      countOf(own.map(weighted)) - countOlder(own.map(weighted), 'started', seconds)
    const { perSecond, gapSeconds } = rhythm
    const [calls, expected] = [countSince(groups), perSecond * Math.max(seconds, gapSeconds)]
    const ofTest = countSince(
      smokeGroupsOf({ groups }, evidence).filter(({ caller }) => caller === undefined),
    )
    // Calls that old code has sent can arrive after the release.
    const silentSeconds = Math.min(seconds, startedAgo(...groups).newest)
    const hasStopped =
      silentSeconds >= Math.max(missedCalls * gapSeconds, thresholds.freshSeconds) &&
      rateFactor * calls < expected
    if (!hasStopped && calls - ofTest < Math.max(rateFactor * expected, thresholds.callsOfEach)) return []
    const change = hasStopped ? 'stopped' : 'multiplied'
    const [before, after] = [perMinute(perSecond), perMinute(calls / seconds)]
    return {
      service: first.service,
      handler: first.handler,
      change,
      perMinute: { before, after },
      message: `Calls to ${key} have ${change}: ${before} → ${after} calls a minute.`,
    }
  })
}

const perMinute = (perSecond: number): number => Number((60 * perSecond).toPrecision(2))
