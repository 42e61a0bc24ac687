import { historyOf, isExpected, type outageLimitFor } from '@restate-preflight/core/host'
import type { FailingCalls, HandlerOutcomes, OpenCalls } from '@restate-preflight/core/model'

/** The open calls of a handler in a release. */
export interface OpenInRelease {
  readonly count: number
  /** Those that have an error, and how many of them are paused or have kept failing. */
  readonly retried: number
  readonly lasting: number
  /** Whether some of the retried calls have a pin, and whether some have none. */
  readonly retriedWith: { readonly pin: boolean; readonly noPin: boolean }
  /** The running calls, if one has been silent for longer than any success took. */
  readonly stalled: number
  /** That time; infinite if no success is known. */
  readonly longestSeconds: number
  /** The errors of the retried calls, the most frequent first. */
  readonly errors: readonly string[]
  /** The calls that are retried or paused on the previous deployment. */
  readonly retriedBefore: number
}

/** The facts about one handler, on all deployments. */
export interface HandlerFacts {
  readonly open: readonly OpenCalls[]
  readonly failing: readonly FailingCalls[]
  readonly outcomes: readonly HandlerOutcomes[]
  readonly limit: ReturnType<typeof outageLimitFor>
}

/** Where the calls of a release are. */
export interface Whereabouts {
  /** The pins of its calls. While it is the latest deployment, null is among them. */
  readonly pins: readonly (string | null)[]
  readonly previous: string | undefined
  readonly ageSeconds: number
}

/** Leaves out retries that look intended, and pauses by an operator. */
export const openCallsIn = (
  facts: HandlerFacts,
  { pins, previous, ageSeconds }: Whereabouts,
): OpenInRelease => {
  const { open, failing, outcomes, limit } = facts
  const history = historyOf(outcomes)
  const isOwn = ({ deployment }: Pinned): boolean => pins.includes(deployment)
  const unexpected = limit.isOff
    ? []
    : failing.filter((calls) => calls.reason !== null && !isExpected(calls, history))
  const retries = unexpected.filter(isOwn).flatMap((calls) => begunWithin(calls, ageSeconds))
  const started = open.filter((calls) => isOwn(calls) && calls.minIdleSeconds <= ageSeconds)
  const longestSeconds = limit.isOff || history.succeeded === 0 ? Infinity : history.longestSeconds
  const stalled = countOf(
    started.filter(({ status, maxIdleSeconds }) => status === 'running' && maxIdleSeconds > longestSeconds),
  )
  const retried = countOf(retries)
  const unpinned = retries.filter((calls) => !isPinned(calls))
  const known = lastingIn(retries, limit.seconds)
  // Under load, the 20 calls whose ages are known are always young. `lately` counts those from 10 to 30 s, also before the registration.
  const own = outcomes.filter(isOwn)
  const isLatelyOwn = ageSeconds >= 30 || retried >= own.reduce((sum, one) => sum + one.retried, 0)
  const lately = known > 0 && isLatelyOwn ? own.reduce((sum, one) => sum + one.lately.retried, 0) : 0
  return {
    count: Math.max(countOf(started.filter(isPinned)) + countOf(unpinned), retried, stalled),
    retried,
    // Many retries succeed soon. Once enough calls have kept failing, the younger ones count too.
    lasting: Math.max(known, lately) >= limit.calls ? retried : known,
    retriedWith: { pin: retries.some(isPinned), noPin: unpinned.length > 0 },
    stalled,
    longestSeconds,
    errors: retries.toSorted((a, b) => b.count - a.count).flatMap(({ reason }) => reason ?? []),
    retriedBefore: countOf(unexpected.filter(({ deployment }) => deployment === previous)),
  }
}

type Pinned = Pick<OpenCalls, 'deployment'>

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
