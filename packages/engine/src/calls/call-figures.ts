import { countOf, countOlder, isOpen, quantileSeconds } from '@restate-preflight/core/host'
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

/** The figures of the calls within a window. `open` also counts the calls that are in no group. */
export const figuresOf = (
  groups: readonly CallGroup[],
  open: number,
  windowSeconds: number,
): Omit<CallFigures, 'isEstimate'> => {
  const stepSeconds = windowSeconds / seriesSteps
  const steps = Array.from({ length: seriesSteps }, (_, index) => {
    const oldest = (seriesSteps - index) * stepSeconds
    return between(groups, oldest, oldest - stepSeconds)
  })
  const ended = groups.filter((group) => !isOpen(group))
  const calls = countOf(ended) + open
  return {
    calls,
    failed: failedIn(ended) + Math.min(failedIn(groups.filter(isOpen)), open),
    open,
    medianMs: durationMs(groups, 0.5),
    p90Ms: durationMs(groups, 0.9),
    perMinute: Math.round((6_000 * countOf(steps.flat())) / windowSeconds) / 100,
    series:
      calls === 0
        ? null
        : {
            calls: steps.map(countOf),
            failed: steps.map(failedIn),
            medianMs: steps.map((step) => durationMs(step, 0.5)),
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

const between = (groups: readonly CallGroup[], oldest: number, newest: number): readonly CallGroup[] =>
  groups.flatMap((group) => {
    const by = isOpen(group) ? 'started' : 'changed'
    const count = countOlder([group], by, newest) - countOlder([group], by, oldest)
    return count > 0 ? { ...group, count } : []
  })

const failedIn = (groups: readonly CallGroup[]): number =>
  countOf(groups.filter(({ error }) => error !== undefined))

const byDuration = (group: CallGroup): readonly CallGroup[] => {
  const { spread, count } = group
  const total = spread?.reduce((sum, [, calls]) => sum + calls, 0) ?? 0
  return (
    spread?.map(([ms, calls]) => ({ ...group, seconds: ms / 1_000, count: (count * calls) / total })) ?? [
      group,
    ]
  )
}

const durationMs = (groups: readonly CallGroup[], share: number): number | null => {
  const successes = groups.filter(({ state }) => state === 'succeeded').flatMap(byDuration)
  return successes.length === 0 ? null : Math.round(1_000 * quantileSeconds(successes, share))
}
