import type { CallGroup } from '../../model/index.ts'
import type { Fate } from './fates.ts'
import type { CallLimits } from './limits.ts'
import { groupsIn, isOpen, withoutBurst } from './series.ts'
import { type Share, totalOf } from './shares.ts'
import { hasRecovered, type Trend } from './trend.ts'

/** The calls of one handler, with what the judge has to know about its service. */
export interface HandlerCalls {
  readonly groups: readonly CallGroup[]
  readonly limits: CallLimits
  /** The age of the code under test; infinite if it is not known. */
  readonly releaseSeconds: number
  /** Whether no call of the service gets through, so that one retried call is enough. */
  readonly isServiceDown: boolean
  /** The kinds of queues that have nothing to wait for. */
  readonly stuckStates: readonly CallGroup['state'][]
}

/** What the rules for troubles and doubts look at. */
export interface Evidence extends HandlerCalls {
  readonly trends: Readonly<Record<Exclude<Fate, 'ok' | 'open'>, Trend>>
  readonly having: (...fates: readonly Fate[]) => readonly CallGroup[]
  readonly isOnProbation: boolean
  readonly lateSeconds: number
}

/** Shares drift in the course of a day, so only a release is blamed for less than this rise. */
export const largeRise = 0.1

/** For this time, an error or a delay that a handler never had is new. */
export const recentSeconds = 900

/** Fewer calls do not show that a handler was prompt. */
export const minPromptCalls = 10

/** Whether these calls are in a queue. Its head counts as failing for the moment before it starts. */
const isQueued = ({ state }: CallGroup): boolean => state.startsWith('behind') || state === 'unstarted'

/** With more kinds than this, the texts of a handler are too varied to call one of them new. */
const maxKinds = 10

/** Without an earlier period, the calls of this first time show which errors belong to a handler. */
const firstSeconds = 20

/** Whether calls have an error that their handler did not have while it was fine. */
export const newErrors = ({
  trends,
  releaseSeconds,
  isOnProbation,
}: Evidence): ((group: CallGroup) => boolean) => {
  const { usual, now } = trends.failed
  const learnedSeconds = usual.calls > 0 ? Infinity : (now.slices[0]?.ageSeconds ?? 0) - firstSeconds
  const past = isOnProbation
    ? usual.slices.filter(({ ageSeconds }) => ageSeconds > releaseSeconds)
    : [
        ...usual.slices,
        ...now.slices.filter(({ ageSeconds }) => ageSeconds > Math.min(recentSeconds, learnedSeconds)),
      ]
  const known = new Set(groupsIn(past).flatMap(({ error }) => error?.kind ?? []))
  return ({ error }) =>
    past.length > 0 && known.size <= maxKinds && error !== undefined && !known.has(error.kind)
}

/** The calls that late calls are compared with. Undefined if the delay is over, was brief, or only a batch is being worked off. */
export const beforeDelay = ({
  limits,
  having,
  lateSeconds,
  trends: { late },
}: Evidence): Share | undefined => {
  const { bad, onsetSeconds } = late
  if (bad.length === 0 || hasRecovered(late)) return undefined
  const lastChange = (groups: readonly CallGroup[]) => Math.min(...groups.map(({ changed }) => changed[1]))
  const end = bad.some(isOpen) ? 0 : lastChange(bad)
  const moving = bad.filter(
    (group) => !isOpen(group) || (isQueued(group) && group.changed[1] < group.started[1] - 1),
  )
  const isMoving = lastChange(moving) - end < Math.max(lateSeconds, limits.seconds)
  const lastArrival = Math.min(...[...bad, ...having('open')].map(({ started }) => started[1]))
  const isBatch = isMoving && lastArrival - end > onsetSeconds - lastArrival
  const isBrief = end > 0 && onsetSeconds - end < limits.seconds
  // If even the first call of a release was slow, no queue explains it.
  const isAllSlow =
    late.after.failed === late.after.calls &&
    bad.every((group) => !isOpen(group) && group.erredSeconds === undefined)
  if ((isBatch || isBrief) && !isAllSlow) return undefined
  // The first calls in a queue are quick, but show nothing about the time before it.
  const earlier = withoutBurst(
    [...late.usual.slices, ...late.now.slices].filter(
      ({ ageSeconds, parts }) =>
        parts.every(({ group }) => ageSeconds - (isMoving ? group.seconds : 0) > onsetSeconds) ||
        ageSeconds > onsetSeconds + lateSeconds,
    ),
  )
  return isMoving && earlier.calls < minPromptCalls ? totalOf([]) : earlier
}
