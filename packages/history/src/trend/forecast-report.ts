import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { valueLimitIn } from '@restate-preflight/core/helpers'
import { hourMs, instantOf } from '@restate-preflight/core/host'
import { type ForecastReport, type LimitForecast, reportSchemaVersion } from '@restate-preflight/engine'
import { type MetricId, metrics, listMetricSubjects } from '../metrics/metrics.ts'
import type { History, RecordedCluster, Sample } from '../store/history.ts'
import { namesSince } from '../timeline/names.ts'
import { findMissingData, type Forecast, forecast, forecastWindowMs } from './forecast.ts'
import { samplesOf } from './samples-of.ts'

/** The limits of numbers, from the last snapshot. Null if the limit is not known. */
const limits: Readonly<Partial<Record<MetricId, (snapshot: Snapshot) => number | null>>> = {
  'metadata-size': (snapshot) => valueLimitIn(snapshot)?.bytes ?? null,
  'memory-pool-usage': () => 100,
  'certificate-lifetime': () => 0,
}

/** Their growth is worth knowing without a limit, because Restate does not report the capacity of disks. */
const withoutLimit: readonly MetricId[] = ['disk-usage', 'log-length']

/** If no log is trimmed, all of them grow. A few are enough to find the cause. */
const maxLogs = 3

/** Metrics are read only by audits, which may run once a day. Nodes and logs without newer numbers no longer exist. */
export const maxSampleAgeMs = 25 * hourMs

/** When the recorded numbers of a cluster reach their limits, and which logs grow. */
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
  const recent = Object.fromEntries(
    runs.filter(({ at }) => at > recentFrom).flatMap(({ numbers }) => Object.entries(numbers)),
  )
  const isThere = (node: string) =>
    snapshot === null ||
    valueOf(snapshot, facts.nodesConfiguration) === undefined ||
    snapshot.nodes.some(({ key }) => key === node)
  const forecasts = metrics.flatMap(({ id, title, unit, per }): readonly LimitForecast[] => {
    const limit = id === 'disk-usage' ? diskCapacityBytes : ((snapshot && limits[id]?.(snapshot)) ?? null)
    if (limit === null && !withoutLimit.includes(id)) return []
    const limitNote = id === 'metadata-size' && snapshot !== null ? valueLimitIn(snapshot)?.note : undefined
    const subjects =
      per === 'cluster'
        ? [null]
        : listMetricSubjects(recent, id).filter((subject) => per !== 'node' || isThere(subject))
    return subjects.flatMap((subject) => {
      const samples = samplesOf(runs, id, subject)
      const latest = samples.at(-1)
      if (latest === undefined || latest.at <= recentFrom) return []
      const found = id === 'certificate-lifetime' ? untilExpiry(latest) : forecast(samples, limit)
      const [node, log] = per === 'log' ? [null, subject] : [subject, null]
      return [
        {
          metric: { id, title, unit },
          node,
          name: names.nodes.get(node ?? '') ?? null,
          log,
          latest: latest.value,
          limit,
          ...(limitNote && { limitNote }),
          growthPerDay: found?.perDay ?? null,
          ...(found === null && { waitsFor: describeWait(samples) }),
          limitReached: found && arrivalOf(found),
        },
      ]
    })
  })
  const ofLogs = forecasts.filter(({ log }) => log !== null)
  const others = forecasts.filter(({ log }) => log === null)
  return {
    schemaVersion: reportSchemaVersion,
    cluster: names.cluster,
    until: instantOf(cluster.lastRunAt),
    forecasts: [...others.toSorted((a, b) => rankOf(a) - rankOf(b)), ...fastest(ofLogs)],
  }
}

const describeWait = (samples: readonly Sample[]): NonNullable<LimitForecast['waitsFor']> => {
  const { days, changedAt } = findMissingData(samples)
  return { days, changedAt: changedAt === null ? null : instantOf(changedAt) }
}

const fastest = (ofLogs: readonly LimitForecast[]): readonly LimitForecast[] =>
  ofLogs
    .filter(({ growthPerDay }) => (growthPerDay ?? 0) > 0)
    .toSorted((a, b) => (b.growthPerDay ?? 0) - (a.growthPerDay ?? 0))
    .slice(0, maxLogs)

/** The remaining time of a certificate decreases by a day each day. */
const untilExpiry = ({ at, value }: Sample): Forecast => {
  const expiry = at + Math.max(0, value) * 1_000
  return {
    perDay: -86_400,
    limitReached: { at: expiry, earliest: expiry, latest: expiry },
  }
}

const arrivalOf = ({ limitReached }: Forecast): LimitForecast['limitReached'] =>
  limitReached && {
    at: instantOf(limitReached.at),
    earliest: instantOf(limitReached.earliest),
    latest: limitReached.latest === null ? null : instantOf(limitReached.latest),
  }

/** The first to reach its limit first, then those that do not, then those without enough data. */
const rankOf = ({ growthPerDay, limitReached }: LimitForecast): number =>
  limitReached !== null
    ? Date.parse(limitReached.at)
    : Number.MAX_SAFE_INTEGER - (growthPerDay === null ? 0 : 1)
