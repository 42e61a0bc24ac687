import { handlerHistory, invokedStatuses, isUsualPolling } from '@restate-preflight/core/helpers'
import type { outageLimitFor } from '@restate-preflight/core/host'
import {
  durationSteps,
  type FailingCalls,
  type HandlerOutcomes,
  type OpenCalls,
  type StalledCalls,
} from '@restate-preflight/core/model'
import { clearChance, doubtfulChance, hasRisen } from './comparison.ts'

/** The open calls of a handler in a release. */
export interface OpenInRelease {
  readonly count: number
  /** Those that have an error, and how many of them are paused or have kept failing. */
  readonly retried: number
  readonly lasting: number
  /** Whether some of the retried calls have a pin, and whether some have none. */
  readonly retriedWith: { readonly pin: boolean; readonly noPin: boolean }
  /** The running calls without progress, if there are more than slow successes explain. `hanging`: the same, once that is clear. */
  readonly stalled: number
  readonly hanging: number
  /** For how long the calls in `stalled` have been silent at least. */
  readonly silentSeconds: number
  /** Whether Restate shows which calls sleep or wait, and none of them is among those that hang. */
  readonly areWaitsHealthy: boolean
  /** Right after the registration, the calls that may have an error or hang without showing it yet. */
  readonly unsettled: number
  /** The errors of the retried calls, the most frequent first. */
  readonly errors: readonly string[]
  /** The calls that are retried or paused on the previous deployment. */
  readonly retriedBefore: number
}

/** The facts about one handler, on all deployments. */
export interface HandlerFacts {
  readonly open: readonly OpenCalls[]
  readonly failing: readonly FailingCalls[]
  readonly stalled: readonly StalledCalls[]
  readonly outcomes: readonly HandlerOutcomes[]
  /** The number of calls that have ended in the release. */
  readonly ended: number
  readonly limit: ReturnType<typeof outageLimitFor>
  /** For how long a call that sleeps or waits looks like one that hangs: if it reports no wait, and if it reports one. */
  readonly waitSeconds: { readonly unreported: number; readonly reported: number }
}

/** Where the calls of a release are. */
export interface Whereabouts {
  /** The pins of its calls. While it is the latest deployment, null is among them. */
  readonly pins: readonly (string | null)[]
  readonly previous: string | undefined
  readonly ageSeconds: number
  readonly registeredMs: number
}

/** Leaves out retries that look intended, and pauses by an operator. */
export const openInRelease = (
  facts: HandlerFacts,
  { pins, previous, ageSeconds, registeredMs }: Whereabouts,
): OpenInRelease => {
  const { open, failing, outcomes, limit } = facts
  const history = handlerHistory(outcomes)
  const isOwn = ({ deployment }: Pinned): boolean => pins.includes(deployment)
  const unexpected = limit.isOff
    ? []
    : failing.filter(
        (calls) => calls.reason !== null && calls.failedOn === undefined && !isUsualPolling(calls, history),
      )
  const retries = unexpected.filter(isOwn).flatMap((calls) => begunWithin(calls, ageSeconds))
  const started = open.filter((calls) => isOwn(calls) && calls.minIdleSeconds <= ageSeconds)
  const retried = countOf(retries)
  const unpinned = retries.filter((calls) => !isPinned(calls))
  const known = lastingIn(retries, limit.seconds)
  // Under load, the 20 calls whose ages are known are always young. `lately` counts those from 10 to 30 s, also before the registration.
  const own = outcomes.filter(isOwn)
  const isLatelyOwn = ageSeconds >= 30 || retried >= own.reduce((sum, one) => sum + one.retried, 0)
  const lately = known > 0 && isLatelyOwn ? own.reduce((sum, one) => sum + one.lately.retried, 0) : 0
  // These are read later than the other facts, so their ages are not comparable.
  const silent = facts.stalled.filter((calls) => isOwn(calls) && Date.parse(calls.since) >= registeredMs)
  const active = started.filter(({ status }) => invokedStatuses.includes(status))
  const count = Math.max(
    countOf(started.filter(isPinned)) + countOf(unpinned),
    retried,
    countOf(active),
    countOf(silent),
  )
  // Calls that still wait on the previous deployment are slow too.
  const waiting = countOf(open.filter(({ deployment }) => deployment === previous))
  // A call that really waits is suspended at its inactivity timeout.
  const { waitSeconds } = facts
  const hung = silent.filter(
    (calls) =>
      calls.idleSeconds >= Math.max(limit.seconds, waitSeconds[waits(calls) ? 'reported' : 'unreported']),
  )
  const lateAmong = (calls: readonly StalledCalls[], minCalls: number, chance: number) =>
    durationSteps.flatMap((seconds, step) => {
      const late = countOf(calls.filter(({ idleSeconds }) => idleSeconds >= seconds))
      const usual = { calls: history.succeeded + waiting, failed: (history.slow[step] ?? 0) + waiting }
      const isUnusual =
        late >= minCalls && hasRisen(usual, { calls: facts.ended + count, failed: late }, chance)
      return isUnusual && !limit.isOff ? { late, seconds } : []
    })
  const { late: stalled = 0, seconds: silentSeconds = 0 } = lateAmong(silent, 1, doubtfulChance)[0] ?? {}
  return {
    count,
    retried,
    // Many retries succeed soon. Once enough calls have kept failing, the younger ones count too.
    lasting: Math.max(known, lately) >= limit.calls ? retried : known,
    retriedWith: { pin: retries.some(isPinned), noPin: unpinned.length > 0 },
    stalled,
    hanging: lateAmong(hung, limit.calls, clearChance).length > 0 ? stalled : 0,
    silentSeconds,
    areWaitsHealthy: waitSeconds.unreported < waitSeconds.reported && !hung.some(waits),
    unsettled: ageSeconds < settledSeconds ? countOf(active) : 0,
    errors: retries.toSorted((a, b) => b.count - a.count).flatMap(({ reason }) => reason ?? []),
    retriedBefore: countOf(unexpected.filter(({ deployment }) => deployment === previous)),
  }
}

/** Errors and silence are only read once a call has made no progress for 2 s, and calls need a moment to arrive. */
const settledSeconds = 4

type Pinned = Pick<OpenCalls, 'deployment'>

const waits = ({ isWaiting, hasWaitEnded }: StalledCalls): boolean => isWaiting && hasWaitEnded !== true

const isPinned = ({ deployment }: Pinned): boolean => deployment !== null

/** A call that began to fail before the registration may still show the error of the old code. */
const begunWithin = (calls: FailingCalls, seconds: number): readonly FailingCalls[] => {
  if (calls.oldestSeconds <= seconds) return [calls]
  const newestSeconds = calls.newestSeconds.filter((age) => age <= seconds)
  return newestSeconds.length === 0 ? [] : [{ ...calls, count: newestSeconds.length, newestSeconds }]
}

/** How many calls are paused, or are known to have failed for this time. */
const lastingIn = (retries: readonly FailingCalls[], seconds: number): number =>
  retries.reduce((sum, { status, count, newestSeconds, oldestSeconds }) => {
    const young = newestSeconds.filter((age) => age < seconds).length
    if (status === 'paused') return sum + count
    return (
      sum + (young < newestSeconds.length ? count - young : Number(count > young && oldestSeconds >= seconds))
    )
  }, 0)

const countOf = (groups: readonly { readonly count: number }[]): number =>
  groups.reduce((sum, { count }) => sum + count, 0)
