import { PreflightError } from '@restate-preflight/core'
import type { HistoryReport } from '@restate-preflight/engine'
import {
  type History,
  historyReport,
  type MetricId,
  metrics,
  type RecordedCluster,
} from '@restate-preflight/history'
import type { LiveCluster } from './live.ts'
import { type Trend, trendOf } from './trend.ts'

/** The states of a cluster and its nodes over time. */
export interface Past {
  /** The start of the shown time, or the first run if it was later. */
  readonly from: string
  /** The time of the last run. */
  readonly until: string
  readonly states: readonly StatePeriod[]
}

/** The time during which successive checks showed the same state. */
export interface StatePeriod {
  /** The ID of the node; null for the cluster. */
  readonly node: string | null
  readonly state: string
  readonly since: string
  readonly lastSeenAt: string
  /** The first check that showed another state; null if there is none. */
  readonly until: string | null
}

/** What has happened to a cluster, with its most important numbers over time. */
export interface Timeline extends HistoryReport, Past {
  readonly trends: readonly Trend[]
}

/** The shown numbers with short titles. */
const titles: Partial<Record<MetricId, string>> = {
  'records-applied': 'Records applied',
  'metadata-read-time': 'Metadata read time',
  'log-segments': 'Log segments',
  findings: 'Findings',
}

/** Null if no run of the cluster was recorded, or the history cannot be read. */
export const pastOf = (history: History, cluster: LiveCluster, from: number): Promise<Past | null> =>
  readRecorded(history, cluster, (recorded) => pastIn(history, recorded, from))

/** Null if no run of the cluster was recorded, or the history cannot be read. */
export const timelineOf = (history: History, cluster: LiveCluster, from: number): Promise<Timeline | null> =>
  readRecorded(history, cluster, async (recorded) => ({
    ...(await historyReport(history, recorded, from)),
    ...(await pastIn(history, recorded, from)),
    trends: await trendsIn(history, recorded, from),
  }))

const trendsIn = async (
  history: History,
  { id }: RecordedCluster,
  from: number,
): Promise<readonly Trend[]> => {
  const trends: Trend[] = []
  for (const metric of metrics) {
    const title = titles[metric.id]
    if (title === undefined) continue
    const samples = await history.series(id, { metric: metric.id, subject: null, from })
    trends.push(trendOf({ ...metric, title }, samples))
  }
  return trends
}

/** An error must not hide the results of the last check. The next check prints it, because it cannot be recorded. */
const readRecorded = async <T>(
  history: History,
  cluster: LiveCluster,
  read: (recorded: RecordedCluster) => Promise<T>,
): Promise<T | null> => {
  try {
    const recorded = await recordedOf(history, cluster)
    return recorded === undefined ? null : await read(recorded)
  } catch (error) {
    if (PreflightError.is(error)) return null
    throw error
  }
}

const recordedOf = (history: History, { name, report }: LiveCluster): Promise<RecordedCluster | undefined> =>
  history.find({
    name: report === null ? name : report.run.cluster,
    fingerprint: report?.cluster.fingerprint ?? null,
    address: report?.run.addresses[0] ?? null,
  })

const pastIn = async (
  history: History,
  { id, firstRunAt, lastRunAt }: RecordedCluster,
  from: number,
): Promise<Past> => ({
  from: instant(Math.max(from, firstRunAt)),
  until: instant(lastRunAt),
  states: (await history.periods(id, { from, kinds: ['cluster', 'node'] })).map(
    ({ subject, value, since, until, ended }) => ({
      node: subject || null,
      state: value,
      since: instant(since),
      lastSeenAt: instant(until),
      until: ended === null ? null : instant(ended),
    }),
  ),
})

const instant = (ms: number): string => new Date(ms).toISOString()
