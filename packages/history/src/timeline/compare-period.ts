import { PreflightError } from '@restate-preflight/core'
import { instantOf } from '@restate-preflight/core/host'
import type { DiffReport, Report } from '@restate-preflight/engine'
import { isOver } from '../rules/observations.ts'
import { isPartialRun } from '../partial-run.ts'
import type { Period } from '../rules/period.ts'
import type { History, RecordedCluster, RunsQuery } from '../store/history.ts'
import { compareOverTime } from './compare-runs.ts'
import { findUnwatched } from './unwatched.ts'

/**
 * What has happened from a time until now, from the events of all runs. Two reports add the grade and the state of the nodes.
 * @throws PreflightError RP1224 if no run has a report.
 */
export const comparePeriod = async (
  history: History,
  cluster: RecordedCluster,
  from: number,
  now: number = Date.now(),
): Promise<DiffReport> => {
  const { id, name, firstRunAt, lastRunAt } = cluster
  // What the very first run has seen was not a change.
  const start = Math.max(from, firstRunAt)
  const periods = await history.periods(id, { from: start })
  const open = periods.filter(
    ({ kind, label, ended }) => kind === 'finding' && label !== '' && ended === null,
  )
  const find = (query: ReportQuery, isFit: (report: Report) => boolean) =>
    findReport(history, id, query, isFit)
  const last = await find({ from: 0 }, () => true)
  if (last === undefined)
    throw new PreflightError('RP1224', `The history has no report of ${name}.`, { target: name })
  const isWatched = lastRunAt >= from
  const unwatched = isWatched
    ? await findUnwatched(history, cluster, { since: from, until: now })
    : [{ since: from, until: now }]
  const period = {
    since: instantOf(from),
    until: instantOf(now),
    isWatched,
    unwatched: unwatched.map(({ since, until }) => ({ since: instantOf(since), until: instantOf(until) })),
  }
  if (!isWatched) return { ...compareOverTime(last, last, { periods: [], from }), cluster: name, period }

  const isComplete = (report: Report): boolean => !isPartialRun(report)
  const latest = (await find({ from }, isComplete)) ?? last
  // A run that has not looked for an open finding can have too good a grade.
  const thorough = await find(
    { from },
    (report) => isComplete(report) && open.every(({ kind, subject }) => isOver(kind, subject, report)),
  )
  const graded = thorough && (thorough.grade.score ?? 100) < (latest.grade.score ?? 0) ? thorough : latest
  const findEarlier = async (isFit: (report: Report) => boolean) =>
    (await find({ from: 0, before: from + 1 }, isFit)) ?? (await find({ from, isEarliestFirst: true }, isFit))
  const before = (await findEarlier(isComplete)) ?? (await findEarlier(() => true)) ?? last
  const after = { ...graded, run: { ...graded.run, profile: before.run.profile }, cluster: last.cluster }
  return {
    ...compareOverTime(rewindNodes(before, periods), after, { periods, from: start }),
    cluster: name,
    period,
  }
}

type ReportQuery = Pick<RunsQuery, 'from' | 'before' | 'isEarliestFirst'>

/** A schedule that only runs some checks must not make the search read every report. */
const maxReportsOfProfile = 3

/** The latest report that fits, or the earliest. Each profile is searched, because frequent runs would hide a nightly audit. */
const findReport = async (
  history: History,
  cluster: number,
  query: ReportQuery,
  isFit: (report: Report) => boolean,
): Promise<Report | undefined> => {
  const runs = []
  for (const reportsOf of await history.profiles(cluster))
    runs.push(...(await history.runs(cluster, { ...query, reportsOf, limit: maxReportsOfProfile })))
  const direction = query.isEarliestFirst === true ? 1 : -1
  for (const run of runs.toSorted((a, b) => direction * (a.at - b.at))) {
    const report = await history.report(run.id)
    if (report !== null && isFit(report)) return report
  }
  return undefined
}

/** Reports expire before the periods, which still know the version and the process of each node at the start. */
const rewindNodes = (report: Report, periods: readonly Period[]): Report => {
  const at = Date.parse(report.run.endedAt)
  const findFirst = (kind: Period['kind'], node: string): string | undefined =>
    periods.find((one) => one.kind === kind && one.subject === node && one.since <= at)?.value
  const nodes = report.cluster.nodes.map((node) => {
    const generation = findFirst('process', node.id)
    return {
      ...node,
      version: findFirst('version', node.id) ?? node.version,
      generation: generation === undefined ? node.generation : Number(generation),
    }
  })
  return { ...report, cluster: { ...report.cluster, nodes } }
}
