import { dayMs, instantOf } from '@restate-preflight/core/host'
import type { CallSeries, RegistrationReport, Report } from '@restate-preflight/engine'
import { type History, registrationsIn, samplesOf } from '@restate-preflight/history'
import type { LiveCluster } from './live.ts'
import { type PastOutage, recordedOf, toPastOutage } from './timeline.ts'
import { type Trend, trendOf } from './trend.ts'

/** The calls of a service over time, and the registrations of all deployments. */
export interface ServicePast {
  readonly trends: readonly Trend[]
  readonly registrations: readonly RegistrationReport[]
  /** The outage of the service, or of the whole cluster, that has ended last. It is searched for at least a day back. */
  readonly lastOutage: PastOutage | undefined
}

const plotted = [
  { id: 'service-call-rate', title: 'Calls a minute', unit: 'count' },
  { id: 'service-calls-failing', title: 'Failed calls', unit: 'percent' },
  { id: 'service-call-duration', title: 'Median duration', unit: 'milliseconds' },
] as const

/** What the runs since `from` have recorded; null if there is no run of the cluster. */
export const servicePastOf = async (
  history: History,
  cluster: LiveCluster,
  service: string,
  from: number,
): Promise<ServicePast | null> => {
  const recorded = await recordedOf(history, cluster)
  if (recorded === undefined) return null
  const runs = await history.numbers(recorded.id, {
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
  return {
    lastOutage: outages
      .filter(({ ended }) => ended !== null)
      .map(toPastOutage)
      .filter((outage) => outage.service === service || !outage.isOfServices)
      .toSorted((a, b) => Date.parse(a.until) - Date.parse(b.until))
      .at(-1),
    trends: plotted.map((metric) =>
      trendOf({ ...metric, per: 'service' }, samplesOf(runs, metric.id, service)),
    ),
    registrations: registrationsIn(periods, 0).flatMap(({ registration }) => registration ?? []),
  }
}

/** The same plots for the window of a report, with a point at the end of each step. */
export const windowTrends = (
  { calls, failed, medianMs }: CallSeries,
  stepSeconds: number,
  { run }: Report,
): readonly Trend[] => {
  const values = {
    'service-call-rate': calls.map((count) => (60 * count) / stepSeconds),
    'service-calls-failing': calls.map((count, step) =>
      count === 0 ? null : (100 * (failed[step] ?? 0)) / count,
    ),
    'service-call-duration': medianMs,
  }
  const endOf = (step: number): string =>
    instantOf(Date.parse(run.endedAt) - (calls.length - 1 - step) * stepSeconds * 1_000)
  return plotted.map((metric) => ({
    ...metric,
    points: values[metric.id].flatMap((value, step) => (value === null ? [] : { at: endOf(step), value })),
  }))
}
