import { dayMs, instantOf } from '@restate-preflight/core/host'
import {
  type CallSeries,
  isServiceOutage,
  outagesInReport,
  type RegistrationReport,
  type Report,
} from '@restate-preflight/engine'
import { type History, registrationsIn, samplesOf, serviceIn } from '@restate-preflight/history'
import type { LiveCluster } from './live.ts'
import {
  listOutageTimes,
  type MarkedOutage,
  type PastOutage,
  findRecordedCluster,
  toPastOutage,
  toStatePeriod,
} from './timeline.ts'
import { type Trend, buildChartTrend } from './trend.ts'

/** The calls of a service over time, and the registrations of all deployments. */
export interface ServicePast {
  readonly trends: readonly Trend[]
  readonly registrations: readonly RegistrationReport[]
  /** The outages of the service and of the whole cluster. */
  readonly outages: readonly MarkedOutage[]
  /** The last report of each recent outage of the service that has ended. Restate forgets the error of a call once a retry succeeds. */
  readonly outageReports: readonly Report[]
  /** The outage of the service, or of the whole cluster, that has ended last. It is searched for at least a day back. */
  readonly lastOutage: PastOutage | undefined
}

const plotted = [
  { id: 'service-call-rate', title: 'Calls a minute', unit: 'count' },
  { id: 'service-calls-failing', title: 'Failed calls', unit: 'percent' },
  { id: 'service-call-duration', title: 'Median duration', unit: 'milliseconds' },
] as const

/** The time for which a report has the calls. */
const windowMs = 15 * 60_000
const maxReports = 10

/** What the runs since `from` have recorded; null if there is no run of the cluster. */
export const servicePastOf = async (
  history: History,
  cluster: LiveCluster,
  service: string,
  from: number,
): Promise<ServicePast | null> => {
  const recorded = await findRecordedCluster(history, cluster)
  if (recorded === undefined) return null
  const numbers = await history.numbers(recorded.id, {
    metrics: plotted.map(({ id }) => id),
    subjects: [service],
    from,
    isSampled: true,
  })
  const periods = await history.periods(recorded.id, { from, kinds: ['deployment'] })
  const outages = await history.periods(recorded.id, {
    from: Math.min(from, recorded.lastRunAt - dayMs),
    kinds: ['outage'],
  })
  const states = await history.periods(recorded.id, { from, kinds: ['cluster'] })
  const own = outages.filter((period) => serviceIn(period) === service || !isServiceOutage(period.subject))
  const recent = own.filter(
    (period) => serviceIn(period) === service && (period.ended ?? 0) > recorded.lastRunAt - windowMs,
  )
  const runs = await history.runsAt(
    recorded.id,
    recent.slice(-maxReports).map(({ until }) => until),
  )
  const outageReports = []
  for (const run of runs.values()) outageReports.push(await history.report(run))
  return {
    outages: listOutageTimes({ outages: own.map(toPastOutage), states: states.map(toStatePeriod) }),
    outageReports: outageReports.filter((report) => report !== null),
    lastOutage: own
      .filter(({ ended }) => ended !== null)
      .map(toPastOutage)
      .toSorted((a, b) => Date.parse(a.until) - Date.parse(b.until))
      .at(-1),
    trends: plotted.map((metric) =>
      buildChartTrend({ ...metric, per: 'service' }, samplesOf(numbers, metric.id, service)),
    ),
    registrations: registrationsIn(periods, 0).flatMap(({ registration }) => registration ?? []),
  }
}

/** The same plots for the window of a report, with a point at the end of each step. `failing` is what reports have shown during outages. */
export const windowTrends = (
  { calls, failed, medianMs }: CallSeries,
  stepSeconds: number,
  { run }: Report,
  failing: readonly FailingShare[],
): readonly Trend[] => {
  const endOf = (step: number): number =>
    Date.parse(run.endedAt) - (calls.length - 1 - step) * stepSeconds * 1_000
  const estimateShare = (step: number): number => {
    const [since, until] = [endOf(step - 1), endOf(step)]
    const parts = failing.map(
      (one) => one.share * Math.max(Math.min(one.until, until) - Math.max(one.since, since), 0),
    )
    return Math.min(parts.reduce((sum, part) => sum + part, 0) / (until - since), 1)
  }
  const values = {
    'service-call-rate': calls.map((count) => (60 * count) / stepSeconds),
    'service-calls-failing': calls.map((count, step) =>
      count === 0 && estimateShare(step) === 0
        ? null
        : 100 * Math.max((failed[step] ?? 0) / Math.max(count, 1), estimateShare(step)),
    ),
    'service-call-duration': medianMs,
  }
  return plotted.map((metric) => ({
    ...metric,
    points: values[metric.id].flatMap((value, step) =>
      value === null ? [] : { at: instantOf(endOf(step)), value },
    ),
  }))
}

/** The share of the calls to a service that failed or were stuck during an outage, from 0 to 1. */
interface FailingShare {
  readonly since: number
  readonly until: number
  readonly share: number
}

/** One entry for each outage of a handler, from the last of these reports that shows it. Calls that are only slow have not failed. */
export const listFailingShares = (service: string, reports: readonly Report[]): readonly FailingShare[] => {
  const entries = reports
    .toSorted((a, b) => Date.parse(a.run.endedAt) - Date.parse(b.run.endedAt))
    .flatMap((report) => {
      const handlers =
        report.cluster.services?.traffic?.handlers.filter((one) => one.service === service) ?? []
      const total = handlers.reduce((sum, { calls }) => sum + calls, 0)
      return outagesInReport(report).flatMap(({ service: own, handler, since, level }) => {
        const calls = handlers.find((one) => one.handler === handler)?.calls ?? 0
        if (
          own !== service ||
          since === null ||
          level === undefined ||
          level.slowMs !== undefined ||
          calls === 0
        )
          return []
        const times = { since: Date.parse(since), until: Date.parse(report.run.endedAt) }
        return [[`${handler} ${since}`, { ...times, share: (level.share * calls) / total }] as const]
      })
    })
  return [...new Map(entries).values()]
}
