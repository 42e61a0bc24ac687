import type { CallGroup } from '../../model/index.ts'
import {
  beforeDelay,
  type Evidence,
  largeRise,
  minPromptCalls,
  newErrors,
  recentSeconds,
} from './evidence.ts'
import type { Fate } from './fates.ts'
import { countOf, groupsIn, isOpen } from './series.ts'
import { doubtfulChance, hasRisen, type Share } from './shares.ts'
import { hasRecovered, recoveryCalls, type Trend } from './trend.ts'

/** Why a handler without a clear trouble is not known to work. `unsettled`: more calls will show whether a rise is chance. */
export interface CallDoubt {
  readonly because: 'new-error' | 'new-delay' | 'few-succeed' | 'few-end' | 'unsettled'
  readonly groups: readonly CallGroup[]
}

/** A share above this may be a majority with the next few calls. */
const nearlyHalf = 0.4

const isRunning = ({ state }: CallGroup): boolean => state === 'running' || state === 'in-step'

/** The bad calls of a lasting incident that only a few good calls have followed. */
const beforeShortRecovery = (trend: Trend, { limits }: Evidence): readonly CallGroup[] => {
  const { now, sinceFirst, previous, badAfter } = trend
  const hasImproved = previous.failed * now.calls > now.failed * previous.calls
  if (!hasImproved && !hasRecovered(trend)) return []
  const [incident, last] = hasImproved ? [previous, now] : [sinceFirst, sinceFirst]
  if (last.calls - last.failed >= recoveryCalls) return []
  const hasLasted = (incident.slices[0]?.ageSeconds ?? 0) >= limits.seconds
  return hasLasted && incident.failed >= limits.calls
    ? groupsIn(incident.slices).filter((group) => badAfter.includes(group))
    : []
}

/** The first doubt that applies. */
export const doubtIn = (evidence: Evidence): CallDoubt | undefined => {
  const { limits, trends, having, releaseSeconds, isOnProbation } = evidence
  const { failed, retried, late } = trends
  const { failingShare } = limits
  const since = (...fates: readonly Fate[]) =>
    having(...fates).filter(({ changed }) => changed[1] <= releaseSeconds)
  const isLasting = ({ changed }: CallGroup): boolean => changed[0] >= limits.seconds
  const exceeds = ({ sinceFirst: own }: Trend, share: number): boolean =>
    own.failed >= limits.calls && own.failed > Math.max(share, failingShare ?? 0) * own.calls
  // With few calls, a short incident cannot be told from the baseline, and keeps even a large rise from being clear.
  const hasDoubled = (before: Share, { calls, failed }: Share): boolean => {
    const usual = before.failed / before.calls
    return failed >= limits.calls && failed / calls >= Math.max(2 * usual, usual + largeRise)
  }
  const mayRise = ({ usual, now }: { readonly usual: Share; readonly now: Share }): boolean =>
    failingShare === undefined
      ? hasRisen(usual, now, doubtfulChance) ||
        hasDoubled(usual, now) ||
        (usual.calls > 0 && usual.failed === 0 && 50 * now.failed > now.calls)
      : now.failed > failingShare * now.calls
  const lasting = since('retried').filter(isLasting)
  const errors = isOnProbation ? [...since('failed'), ...lasting] : failed.bad
  const queued = since('open')
    .filter(({ state }) => state === 'unstarted')
    .filter(isLasting)
  // A call is pinned by the first message of its service.
  const unanswered = since('open').filter(
    (group) => group.state === 'running' && group.deployment === null && isLasting(group),
  )
  const hanging = late.bad.filter(isRunning).filter(isLasting)
  const hasSuccess = since('ok', 'late').some((group) => !isOpen(group) || group.state === 'waiting')
  const prompt = beforeDelay(evidence) ?? { calls: 0, failed: 0 }
  const wasPrompt =
    prompt.calls >= minPromptCalls && hasDoubled(prompt, late.sinceFirst) && late.onsetSeconds < recentSeconds
  const delayed = beforeShortRecovery(late, evidence)
  const rising = Object.values(trends)
    .map((trend) =>
      isOnProbation && (trend.now.calls < recoveryCalls || trend.badAfter.some(isRunning))
        ? { ...trend, now: trend.after, bad: trend.badAfter }
        : trend,
    )
    .filter((trend) => (trend !== late || isOnProbation) && mayRise(trend))
  const rules: readonly (readonly [CallDoubt['because'], applies: boolean, readonly CallGroup[]])[] = [
    ['new-error', failingShare === undefined, errors.filter(newErrors(evidence))],
    ['few-succeed', !hasSuccess, [...since('failed', 'refused', 'deferred'), ...lasting]],
    [
      'few-succeed',
      exceeds(failed, nearlyHalf) && failed.now.failed > nearlyHalf * failed.now.calls,
      failed.bad,
    ],
    ['few-end', !hasSuccess && countOf(queued) >= limits.calls, queued],
    ['few-end', !hasSuccess && countOf(unanswered) >= limits.calls, unanswered],
    ['new-delay', wasPrompt && exceeds(late, largeRise) && late.onsetSeconds >= limits.seconds, late.bad],
    ['few-succeed', true, beforeShortRecovery(retried, evidence)],
    ['new-delay', late.usual.calls >= minPromptCalls && delayed.some(isRunning), delayed],
    ['few-end', late.usual.calls === 0 && exceeds(late, 0.5), hanging],
    ['unsettled', !hasSuccess, since('retried', 'stuck', 'late')],
    ['unsettled', retried.now.failed >= largeRise * retried.now.calls, retried.bad],
    ['unsettled', true, rising.flatMap(({ bad }) => bad)],
  ]
  const rule = rules.find(([, applies, groups]) => applies && groups.length > 0)
  return rule && { because: rule[0], groups: rule[2] }
}
