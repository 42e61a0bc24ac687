import type { CallGroup } from '../../model/index.ts'
import { changedAgo, startedAgo } from './ages.ts'
import type { CallResult } from './classify.ts'
import { findDelayBaseline } from './delays.ts'
import type { CallEvidence } from './evidence.ts'
import { recognizeErrors } from './known-errors.ts'
import { beforeShortRecovery } from './recovery.ts'
import type { doubtRules } from './rules.ts'
import { countOf, countOlder, isOpen } from './series.ts'
import { hasRisen, type FailureCount } from './shares.ts'
import { thresholds } from './thresholds.ts'
import type { CallTrend } from './trend.ts'
import { hasFewMoreErrors } from './troubles.ts'

/** Why a handler without a clear trouble is not known to work. */
export interface CallDoubt {
  readonly rule: keyof typeof doubtRules
  /** The message of its finding. `unsettled` has no finding, because more calls will show whether a rise is chance. */
  readonly because:
    | 'new-error'
    | 'returned-error'
    | 'few-errors'
    | 'new-delay'
    | 'more-waits'
    | 'few-succeed'
    | 'few-end'
    | 'no-answer'
    | 'unsettled'
  readonly groups: readonly CallGroup[]
}

const { largeRise, nearlyHalf, minBaselineCalls } = thresholds

/** The first doubt that applies. */
export const findDoubt = (evidence: CallEvidence): CallDoubt | undefined => {
  const { limits, trends, groupsWith, releaseSeconds, isNewRelease, waitShares } = evidence
  const { failed, retried, late } = trends
  const since = (...results: readonly CallResult[]) =>
    groupsWith(...results).filter((group) => changedAgo(group).newest <= releaseSeconds)
  const isLasting = (group: CallGroup): boolean => changedAgo(group).oldest >= limits.seconds
  const exceeds = ({ sinceFirst: own }: CallTrend, share: number): boolean =>
    own.failed >= limits.calls && own.failed > Math.max(share, limits.failingShare ?? 0) * own.calls
  const lasting = since('retried').filter(isLasting)
  const errors = Map.groupBy(
    isNewRelease ? [...since('failed'), ...lasting] : failed.bad,
    recognizeErrors(evidence),
  )
  const pending = since('open').filter(isLasting)
  const queued = pending.filter(({ state }) => state === 'unstarted')
  // A call is pinned by the first message of its service.
  const unanswered = pending.filter(({ state, deployment }) => state === 'running' && deployment === null)
  const hanging = late.bad.filter(isRunning).filter(isLasting)
  const hasNoLimit = limits.failingShare === undefined
  const hasSuccess = since('ok', 'late').some((group) => !isOpen(group) || group.state === 'waiting')
  const isNearlyHalf = exceeds(failed, nearlyHalf) && failed.now.failed > nearlyHalf * failed.now.calls
  const { rise = 'none', isOfRelease = false, groups: waiting = [] } = waitShares ?? {}
  const rules: readonly (readonly [
    CallDoubt['rule'],
    CallDoubt['because'],
    applies: boolean,
    readonly CallGroup[],
  ])[] = [
    ['new-error', 'new-error', hasNoLimit, errors.get('new') ?? []],
    ['returned-error', 'returned-error', hasNoLimit, errors.get('returned') ?? []],
    ['few-errors', 'few-errors', hasFewMoreErrors(evidence), failed.bad],
    ['only-failures', 'few-succeed', !hasSuccess, [...since('failed', 'refused', 'deferred'), ...lasting]],
    ['nearly-half', 'few-succeed', isNearlyHalf, failed.bad],
    ['never-answered', 'no-answer', hasNeverAnswered(unanswered, evidence), [...queued, ...unanswered]],
    ['not-started', 'few-end', !hasSuccess && countOf(queued) >= limits.calls, queued],
    [
      'unanswered',
      'few-end',
      !hasSuccess && evidence.lateSeconds === Infinity && countOf(unanswered) >= limits.calls,
      unanswered,
    ],
    [
      'more-waits',
      isOfRelease ? 'more-waits' : 'new-delay',
      rise === 'clear' && startedAgo(...waiting).oldest >= limits.seconds,
      waiting,
    ],
    ['new-delay', 'new-delay', exceeds(late, largeRise) && isNewDelay(evidence), late.bad],
    ['still-retried', 'few-succeed', true, beforeShortRecovery(retried, evidence)],
    ['mostly-hanging', 'few-end', late.usual.calls === 0 && exceeds(late, 0.5), hanging],
    ['young-failures', 'unsettled', !hasSuccess, since('retried', 'stuck', 'late')],
    ['young-retries', 'unsettled', retried.now.failed >= largeRise * retried.now.calls, retried.bad],
    ['may-rise', 'unsettled', true, risingCalls(evidence)],
    ['may-rise', 'unsettled', rise === 'clear' || (rise === 'possible' && isNewRelease), waiting],
  ]
  return rules.flatMap(([rule, because, applies, groups]) =>
    applies && groups.length > 0 ? { rule, because, groups } : [],
  )[0]
}

/** Calls that stand in line behind the unanswered ones count too. Without a configured duration, nothing says that this is normal. */
const hasNeverAnswered = (unanswered: readonly CallGroup[], evidence: CallEvidence): boolean => {
  const { groups, limits, isDurationSet, inactivitySeconds = 0 } = evidence
  const countSilent = (own: readonly CallGroup[]): number =>
    countOlder(own, 'started', Math.max(thresholds.silentSeconds, limits.seconds, inactivitySeconds))
  return (
    !isDurationSet &&
    groups.every((group) => isOpen(group) && group.deployment === null) &&
    countSilent(unanswered) >= limits.calls &&
    countSilent(groups) >= thresholds.manyCalls
  )
}

const isRunning = ({ state }: CallGroup): boolean => state === 'running' || state === 'in-step'

const isNewDelay = (evidence: CallEvidence): boolean => {
  const { sinceFirst, onsetSeconds } = evidence.trends.late
  const earlier = findDelayBaseline(evidence)
  return (
    earlier !== undefined &&
    earlier.calls >= minBaselineCalls &&
    hasDoubled(earlier, sinceFirst, evidence) &&
    onsetSeconds >= evidence.limits.seconds &&
    onsetSeconds < thresholds.recentSeconds
  )
}

/** The bad calls of each kind whose share may have risen. A bad start counts against a new release until it has clearly ended. */
const risingCalls = (evidence: CallEvidence): readonly CallGroup[] => {
  const { trends, isNewRelease, limits } = evidence
  const mayRise = (usual: FailureCount, now: FailureCount): boolean =>
    limits.failingShare === undefined
      ? hasRisen(usual, now, thresholds.doubtfulChance) ||
        hasDoubled(usual, now, evidence) ||
        (usual.calls > 0 && usual.failed === 0 && now.failed > thresholds.firstRise * now.calls)
      : now.failed > limits.failingShare * now.calls
  return Object.values(trends)
    .filter((trend) => trend !== trends.late || isNewRelease)
    .flatMap(({ usual, now, bad, after, badAfter }) => {
      const countsStart = isNewRelease && (now.calls < thresholds.recoveryCalls || badAfter.some(isRunning))
      if (countsStart) return mayRise(usual, after) ? badAfter : []
      return mayRise(usual, now) ? bad : []
    })
}

/** With few calls, a short incident cannot be told from the baseline, and keeps even a large rise from being clear. */
const hasDoubled = (
  before: FailureCount,
  { calls, failed }: FailureCount,
  { limits }: CallEvidence,
): boolean => {
  const usual = before.failed / before.calls
  return failed >= limits.calls && failed / calls >= Math.max(2 * usual, usual + largeRise)
}
