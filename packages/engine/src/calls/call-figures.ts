import { countOf, countOlder, isOpen } from '@restate-preflight/core/host'
import type { Ages, CallGroup, FailingCalls } from '@restate-preflight/core/model'
import type { CallFigures, FrequentError } from './traffic-report.ts'

/** The number of points in a series. */
export const seriesSteps = 15

const maxErrors = 3

/** The open calls, and those that have ended within the window. */
export const withinWindow = (groups: readonly CallGroup[], windowSeconds: number): readonly CallGroup[] =>
  groups.flatMap((group): CallGroup | [] => {
    if (isOpen(group) || group.changed[0] < windowSeconds) return group
    const count = group.count - countOlder([group], 'changed', windowSeconds)
    return count > 0 ? { ...group, count, changed: [windowSeconds - 0.001, group.changed[1]] } : []
  })

/** A group of a sample with the number of calls that it stands for. */
export const weighted = (group: CallGroup): CallGroup =>
  group.weight === undefined ? group : { ...group, count: Math.round(group.count * group.weight) }

/** The groups of a sample, with all retried and paused calls in place of the sampled ones. */
export const withAllFailing = (
  groups: readonly CallGroup[],
  failing: readonly FailingCalls[],
): readonly CallGroup[] => [
  ...groups.filter(({ state }) => state !== 'retrying' && state !== 'paused'),
  ...failing.flatMap(
    ({ status: state, code, reason, oldestSeconds: seconds, newestSeconds, ...calls }): CallGroup | [] => {
      const ages: Ages = [seconds, Math.min(seconds, ...newestSeconds)]
      if (reason === null) return []
      return {
        ...calls,
        state,
        started: ages,
        changed: ages,
        seconds,
        error: { status: 500, code: code ?? undefined, reason, kind: -1 },
      }
    },
  ),
]

/** The numbers of calls within a window. `open` also counts the calls that are in no group. */
export const countCalls = (groups: readonly CallGroup[], open: number): CallCounts => {
  const ended = groups.filter((group) => !isOpen(group))
  const failed = failedIn(ended) + Math.min(failedIn(groups.filter(isOpen)), open)
  return { calls: countOf(ended) + open, failed, open }
}

type CallCounts = Pick<CallFigures, 'calls' | 'failed' | 'open'>

/** The durations, the rate and the series of these calls. */
export const measureCalls = (
  groups: readonly CallGroup[],
  { calls }: CallCounts,
  windowSeconds: number,
): Omit<CallFigures, 'isEstimate' | keyof CallCounts> => {
  const steps = divideIntoSteps(groups, windowSeconds / seriesSteps)
  const [medianMs = null, p90Ms = null] = measureDurations(groups, [0.5, 0.9])
  return {
    medianMs,
    p90Ms,
    perMinute: Math.round((6_000 * countOf(steps.flat())) / windowSeconds) / 100,
    series:
      calls === 0
        ? null
        : {
            calls: steps.map(countOf),
            failed: steps.map(failedIn),
            medianMs: steps.map((step) => measureDurations(step, [0.5])[0] ?? null),
          },
  }
}

/** The most frequent kinds of errors, each with its latest text. */
export const frequentErrors = (groups: readonly CallGroup[]): readonly FrequentError[] =>
  [...Map.groupBy(groups, ({ error }) => `${error?.code} ${error?.kind}`).values()]
    .flatMap((own): FrequentError | [] => {
      const { error, example = null } = own.reduce((a, b) => (b.changed[1] < a.changed[1] ? b : a))
      if (error === undefined) return []
      const text = error.code === undefined ? error.reason : `${error.code}, ${error.reason}`
      return { text, calls: countOf(own), open: countOf(own.filter(isOpen)), example }
    })
    .sort((a, b) => b.calls - a.calls)
    .slice(0, maxErrors)

/** The calls of each step, the oldest first. Most groups lie within one step. */
const divideIntoSteps = (groups: readonly CallGroup[], stepSeconds: number): readonly CallGroup[][] => {
  const steps = Array.from({ length: seriesSteps }, (): CallGroup[] => [])
  for (const group of groups) {
    const by = isOpen(group) ? 'started' : 'changed'
    const countFrom = (step: number): number => countOlder([group], by, step * stepSeconds)
    const [oldest, newest] = group[by]
    const last = Math.min(Math.floor(oldest / stepSeconds), seriesSteps - 1)
    for (let step = Math.min(Math.floor(newest / stepSeconds), last); step <= last; step++) {
      const count = countFrom(step) - countFrom(step + 1)
      if (count > 0) steps[seriesSteps - 1 - step]?.push(count === group.count ? group : { ...group, count })
    }
  }
  return steps
}

const failedIn = (groups: readonly CallGroup[]): number =>
  countOf(groups.filter(({ error }) => error !== undefined))

/** The times within which these shares of the successes have ended, in milliseconds. Empty without a success. */
const measureDurations = (groups: readonly CallGroup[], shares: readonly number[]): readonly number[] => {
  const durations: { readonly ms: number; readonly count: number }[] = []
  for (const { state, spread, seconds, count } of groups) {
    if (state !== 'succeeded') continue
    const total = spread?.reduce((sum, [, calls]) => sum + calls, 0) ?? 1
    for (const [ms, calls] of spread ?? [[1_000 * seconds, 1]])
      durations.push({ ms, count: (count * calls) / total })
  }
  if (durations.length === 0) return []
  durations.sort((a, b) => a.ms - b.ms)
  return shares.map((share) => {
    let left = share * countOf(durations)
    return Math.round(durations.find(({ count }) => (left -= count) < 1e-6)?.ms ?? Infinity)
  })
}
