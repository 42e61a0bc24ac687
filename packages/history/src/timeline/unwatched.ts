import { dayMs } from '@restate-preflight/core/host'
import type { History, RecordedCluster, RunGap } from '../store/history.ts'

const minPauseMs = 10 * 60_000
const maxPauseMs = 8 * dayMs
/** The runs from which the schedule is inferred. */
const sampledRuns = 30

/** The parts of a time in which at least one of the usual runs is missing, the earliest first. */
export const findUnwatched = async (
  history: History,
  { id, firstRunAt, lastRunAt }: RecordedCluster,
  { since, until }: RunGap,
): Promise<readonly RunGap[]> => {
  const longerThanMs = await inferLongestPause(history, id)
  const between = await history.pauses(id, { from: since, longerThanMs })
  const around = [
    { since, until: firstRunAt },
    { since: lastRunAt, until },
  ].filter((gap) => gap.until - gap.since > longerThanMs)
  return [...between, ...around]
    .filter((gap) => gap.until > since)
    .map((gap) => ({ ...gap, since: Math.max(gap.since, since) }))
    .toSorted((a, b) => a.since - b.since)
}

/** Runs by hand make some distances short, and pauses make a few long, so the upper quartile shows the schedule. */
const inferLongestPause = async (history: History, cluster: number): Promise<number> => {
  const runs = await history.runs(cluster, { from: 0, limit: sampledRuns })
  const distances = runs.slice(1).map(({ at }, index) => (runs[index]?.at ?? at) - at)
  const usualMs = distances.toSorted((a, b) => a - b)[Math.round(0.75 * (distances.length - 1))] ?? dayMs
  return Math.min(Math.max(1.5 * usualMs, minPauseMs), maxPauseMs)
}
