import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { valueLimitIn } from '@restate-preflight/core/helpers'
import { dayMs, hourMs, instantOf } from '@restate-preflight/core/host'
import { type ForecastReport, type LimitForecast, reportSchemaVersion } from '@restate-preflight/engine'
import { type MetricId, metrics, listMetricSubjects } from '../metrics/metrics.ts'
import type { History, RecordedCluster, Sample } from '../store/history.ts'
import { namesSince } from '../timeline/names.ts'
import { findMissingData, type Forecast, forecast, forecastWindowMs } from './forecast.ts'
import { samplesOf } from './samples-of.ts'

interface Limit {
  /** Null if it is not known. */
  readonly value: number | null
  readonly note?: string | undefined
}

/** The growth of these metrics is shown even without a limit, because Restate does not report the capacity of disks. */
const shownWithoutLimit: readonly MetricId[] = ['disk-usage', 'log-length']

/** If no log is trimmed, all of them grow. A few are enough to find the cause. */
const maxLogs = 3

/** Metrics are read only by audits, which may run once a day. Nodes and logs without newer samples no longer exist. */
export const maxSampleAgeMs = 25 * hourMs

/** When the recorded metrics of a cluster reach their limits, and which logs grow. */
export const forecastReport = async (
  history: History,
  cluster: RecordedCluster,
  diskCapacityBytes: number | null,
): Promise<ForecastReport> => {
  const from = cluster.lastRunAt - forecastWindowMs
  const snapshot = await history.latest(cluster.id)
  const names = await namesSince(history, cluster, from)
  const runs = await history.hourlyNumbers(cluster.id, from)
  const recentFrom = cluster.lastRunAt - maxSampleAgeMs
  const recentValues = Object.fromEntries(
    runs.filter(({ at }) => at > recentFrom).flatMap(({ numbers }) => Object.entries(numbers)),
  )
  const forecasts = metrics.flatMap(({ id, title, unit, per }): readonly LimitForecast[] => {
    const limit = findLimit(id, snapshot, diskCapacityBytes)
    if (limit.value === null && !shownWithoutLimit.includes(id)) return []
    const subjects =
      per === 'cluster'
        ? [null]
        : listMetricSubjects(recentValues, id).filter(
            (subject) => per !== 'node' || !wasRemoved(subject, snapshot),
          )
    return subjects.flatMap((subject) => {
      const samples = samplesOf(runs, id, subject)
      const latest = samples.at(-1)
      if (latest === undefined || latest.at <= recentFrom) return []
      const trend = id === 'certificate-lifetime' ? forecastExpiry(latest) : forecast(samples, limit.value)
      const node = per === 'log' ? null : subject
      return {
        metric: { id, title, unit },
        node,
        name: names.nodes.get(node ?? '') ?? null,
        log: per === 'log' ? subject : null,
        latest: latest.value,
        limit: limit.value,
        ...(limit.note && { limitNote: limit.note }),
        growthPerDay: trend?.perDay ?? null,
        ...(trend === null && { waitsFor: describeWait(samples) }),
        limitReached: trend && formatLimitReached(trend),
      }
    })
  })
  const logForecasts = forecasts.filter(({ log }) => log !== null)
  const otherForecasts = forecasts.filter(({ log }) => log === null)
  return {
    schemaVersion: reportSchemaVersion,
    cluster: names.cluster,
    until: instantOf(cluster.lastRunAt),
    forecasts: [...sortByUrgency(otherForecasts), ...pickFastestLogs(logForecasts)],
  }
}

const findLimit = (id: MetricId, snapshot: Snapshot | null, diskCapacityBytes: number | null): Limit => {
  if (id === 'disk-usage') return { value: diskCapacityBytes }
  if (snapshot === null) return { value: null }
  if (id === 'memory-pool-usage') return { value: 100 }
  if (id === 'certificate-lifetime') return { value: 0 }
  const sizeLimit = id === 'metadata-size' ? valueLimitIn(snapshot) : null
  return { value: sizeLimit?.bytes ?? null, note: sizeLimit?.note }
}

/** Only a snapshot with nodes_config shows that a node is gone. */
const wasRemoved = (node: string, snapshot: Snapshot | null): boolean =>
  snapshot !== null &&
  valueOf(snapshot, facts.nodesConfiguration) !== undefined &&
  !snapshot.nodes.some(({ key }) => key === node)

const describeWait = (samples: readonly Sample[]): NonNullable<LimitForecast['waitsFor']> => {
  const { days, changedAt } = findMissingData(samples)
  return { days, changedAt: changedAt === null ? null : instantOf(changedAt) }
}

const pickFastestLogs = (logs: readonly LimitForecast[]): readonly LimitForecast[] =>
  logs
    .filter(({ growthPerDay }) => (growthPerDay ?? 0) > 0)
    .toSorted((a, b) => (b.growthPerDay ?? 0) - (a.growthPerDay ?? 0))
    .slice(0, maxLogs)

/** The remaining time of a certificate, in seconds, decreases by a day each day. */
const forecastExpiry = ({ at, value }: Sample): Forecast => {
  const expiry = at + Math.max(0, value) * 1_000
  return {
    perDay: -dayMs / 1_000,
    limitReached: { at: expiry, earliest: expiry, latest: expiry },
  }
}

const formatLimitReached = ({ limitReached }: Forecast): LimitForecast['limitReached'] =>
  limitReached && {
    at: instantOf(limitReached.at),
    earliest: instantOf(limitReached.earliest),
    latest: limitReached.latest === null ? null : instantOf(limitReached.latest),
  }

/** The first to reach its limit first, then those that do not, then those without enough data. */
const sortByUrgency = (forecasts: readonly LimitForecast[]): readonly LimitForecast[] => {
  const reaching = forecasts.filter(({ limitReached }) => limitReached !== null)
  const others = forecasts.filter(({ limitReached }) => limitReached === null)
  const reachedMs = ({ limitReached }: LimitForecast): number => Date.parse(limitReached?.at ?? '')
  return [
    ...reaching.toSorted((a, b) => reachedMs(a) - reachedMs(b)),
    ...others.filter(({ growthPerDay }) => growthPerDay !== null),
    ...others.filter(({ growthPerDay }) => growthPerDay === null),
  ]
}
