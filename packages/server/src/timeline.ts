import { identifyingAddress, instantOf } from '@restate-preflight/core/host'
import { type HistoryReport, isServiceOutage, type RegistrationReport } from '@restate-preflight/engine'
import {
  type History,
  type HistoryPage,
  historyReport,
  type MetricId,
  metrics,
  type RunGap,
  type Period,
  type RecordedCluster,
  registrationsIn,
  samplesOf,
  serviceIn,
  serviceSamples,
  rankRecordedServices,
} from '@restate-preflight/history'
import { type Availabilities, measureClusterAvailability } from './availability.ts'
import type { LiveCluster } from './live.ts'
import { type Trend, buildChartTrend } from './trend.ts'

/** The states of a cluster and its nodes over time. */
export interface Past {
  /** The start of the shown time, or the first run if it was later. */
  readonly from: string
  /** The time of the last run. */
  readonly until: string
  readonly states: readonly StatePeriod[]
  /** The times in which the cluster was not checked. The last one can end now. */
  readonly pauses: readonly Interval[]
  /** The times in which the checks of its most frequent schedule failed, for example because of a service. */
  readonly failures: readonly Interval[]
  /** What did not work for callers, the earliest first. */
  readonly outages: readonly PastOutage[]
}

/** An outage, from its start until the first check that showed its end, or else the last one that showed it. */
export interface PastOutage extends Interval {
  /** The last check that showed it. */
  readonly lastSeenAt: string
  /** Whether it only affected services. Otherwise, it was an outage of the cluster itself. */
  readonly isOfServices: boolean
  /** Null if it names no service. */
  readonly service: string | null
  /** What did not work, at its worst. */
  readonly problem: string
}

/** A time between two instants. */
export interface Interval {
  readonly since: string
  readonly until: string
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
export interface DashboardTimeline extends HistoryReport, Past {
  readonly trends: readonly Trend[]
  readonly availability: Availabilities | null
  /** The times in which checks have examined the services. */
  readonly servicesExamined: readonly Interval[]
  /** The 100 latest registrations of deployments, also those that are not on this page of events. */
  readonly registrations: readonly RegistrationReport[]
}

/** The time to show. */
interface Span {
  readonly from: number
  readonly now: number
  /** A longer time between two runs is one without data. */
  readonly maxPauseMs: number
}

/** The shown numbers with short titles. */
const titles: Partial<Record<MetricId, string>> = {
  'calls-waiting': 'Waiting calls',
  'records-applied': 'Records applied',
  'log-segments': 'Log segments',
  findings: 'Findings',
  'service-calls-waiting': 'Waiting calls of',
}

/** The number of services with a chart. Those in which no call has waited get none. */
const maxServices = 8

const maxRegistrations = 100

/** Null if no run of the cluster was recorded. */
export const findPast = async (history: History, cluster: LiveCluster, span: Span): Promise<Past | null> => {
  const recorded = await findRecordedCluster(history, cluster)
  return recorded === undefined
    ? null
    : readRecordedPast(history, cluster, recorded, span.from, await pausesIn(history, recorded, span))
}

/** Null if no run of the cluster was recorded. */
export const timelineOf = async (
  history: History,
  cluster: LiveCluster,
  span: Span,
  page: HistoryPage,
): Promise<DashboardTimeline | null> => {
  const recorded = await findRecordedCluster(history, cluster)
  if (recorded === undefined) return null
  const { from } = span
  const pauses = await pausesIn(history, recorded, span)
  const periods = await history.periods(recorded.id, { from, kinds: ['services', 'deployment'] })
  return {
    ...(await historyReport(history, recorded, from, page)),
    ...(await readRecordedPast(history, cluster, recorded, from, pauses)),
    trends: await trendsIn(history, recorded, from, cluster.report?.run.profile),
    availability: await measureClusterAvailability(history, recorded.id, { ...span, pauses }),
    servicesExamined: periods.filter(({ kind }) => kind === 'services').map(durationOf),
    registrations: registrationsIn(periods, Math.max(from, recorded.firstRunAt))
      .flatMap(({ registration, since }) =>
        registration === undefined ? [] : { ...registration, registeredAt: since },
      )
      .slice(-maxRegistrations),
  }
}

const pausesIn = async (
  history: History,
  { id, lastRunAt }: RecordedCluster,
  { from, now, maxPauseMs }: Span,
): Promise<readonly RunGap[]> => [
  ...(await history.pauses(id, { from, longerThanMs: maxPauseMs })),
  ...(now - lastRunAt > maxPauseMs ? [{ since: lastRunAt, until: now }] : []),
]

/** An audit ends long after it has read a count, and has more findings. So its runs would put dips and spikes into the charts. */
const trendsIn = async (
  history: History,
  { id }: RecordedCluster,
  from: number,
  profile: string | undefined,
): Promise<readonly Trend[]> => {
  const shown = metrics.filter((metric) => metric.id in titles)
  const runs = await history.numbers(id, {
    metrics: shown.map((metric) => metric.id),
    profile,
    from,
    isSampled: true,
  })
  return shown.flatMap((metric): readonly Trend[] => {
    const title = titles[metric.id] ?? metric.title
    if (metric.per !== 'service')
      return [buildChartTrend({ ...metric, title }, samplesOf(runs, metric.id, null))]
    return rankRecordedServices(runs, metric.id)
      .slice(0, maxServices)
      .map((service) => ({
        ...buildChartTrend(
          { ...metric, title: `${title} ${service}` },
          serviceSamples(runs, metric.id, service),
        ),
        service,
      }))
      .filter(({ points }) => points.some(({ value }) => value > 0))
  })
}

/** A cluster in the history; undefined if no run of it was recorded. */
export const findRecordedCluster = (
  history: History,
  { name, report }: Pick<LiveCluster, 'name' | 'report'>,
): Promise<RecordedCluster | undefined> =>
  history.find({
    name: report === null ? name : report.run.cluster,
    fingerprint: report?.cluster.fingerprint ?? null,
    address: report && identifyingAddress(report.run),
  })

const readRecordedPast = async (
  history: History,
  { report }: LiveCluster,
  { id, firstRunAt, lastRunAt }: RecordedCluster,
  from: number,
  pauses: readonly RunGap[],
): Promise<Past> => ({
  from: instantOf(Math.max(from, firstRunAt)),
  until: instantOf(lastRunAt),
  pauses: pauses.map(intervalOf),
  failures:
    report === null
      ? []
      : (await history.failures(id, { from, profile: report.run.profile })).map(intervalOf),
  outages: (await history.periods(id, { from, kinds: ['outage'] })).map(toPastOutage),
  states: (await history.periods(id, { from, kinds: ['cluster', 'node'] })).map(toStatePeriod),
})

export const toStatePeriod = ({ subject, value, since, until, ended }: Period): StatePeriod => ({
  node: subject || null,
  state: value,
  since: instantOf(since),
  lastSeenAt: instantOf(until),
  until: ended === null ? null : instantOf(ended),
})

export const toPastOutage = (period: Period): PastOutage => ({
  ...durationOf(period),
  lastSeenAt: instantOf(period.until),
  isOfServices: isServiceOutage(period.subject),
  service: serviceIn(period),
  problem: period.label,
})

const durationOf = ({ began, until, ended }: Period): Interval =>
  intervalOf({ since: began, until: ended ?? until })

const intervalOf = ({ since, until }: RunGap): Interval => ({
  since: instantOf(since),
  until: instantOf(until),
})

/** The times to mark in a chart: the outages of the cluster and of its services, and those in which no node answered. */
export const listOutageTimes = ({
  outages,
  states,
}: Pick<Past, 'outages' | 'states'>): readonly MarkedOutage[] => [
  ...outages,
  ...states
    .filter(({ state }) => state === 'no-contact')
    .map(({ since, until, lastSeenAt }) => ({ since, until: until ?? lastSeenAt, service: null })),
]

export type MarkedOutage = Pick<PastOutage, 'since' | 'until' | 'service'>
