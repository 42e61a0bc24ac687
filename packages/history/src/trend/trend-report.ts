import { compareText, PreflightError } from '@restate-preflight/core'
import { dayMs, instantOf } from '@restate-preflight/core/host'
import {
  reportSchemaVersion,
  type TrendReport,
  type TrendSeries,
  unknownNodeText,
} from '@restate-preflight/engine'
import { max, median, min, sum } from 'simple-statistics'
import { type MetricInfo, numberKey, listMetricSubjects } from '../metrics/metrics.ts'
import type { History, NumbersQuery, RecordedCluster, RecordedNumbers, Sample } from '../store/history.ts'
import { namesSince } from '../timeline/names.ts'
import { changePoints } from './change-points.ts'
import { mediansPer } from './medians.ts'
import { samplesOf } from './samples-of.ts'
import { serviceSamples, rankRecordedServices } from './service-series.ts'
import { errorSeriesIn, risesOf } from './counts.ts'

const maxSamples = 500
const maxServices = 10

/** What a trend shows. */
export interface TrendQuery {
  readonly metric: MetricInfo
  /** The ID or name of a node; null for all nodes. */
  readonly node: string | null
  /** The name of a service; null for the ten with the highest values. */
  readonly service: string | null
  readonly from: number
}

/**
 * A recorded number since `from`. For logs, there is a series for each that was among the longest when they were last read.
 * @throws PreflightError RP1007 if the node or the service is unknown, or the number is not recorded for them.
 */
export const trendReport = async (
  history: History,
  cluster: RecordedCluster,
  query: TrendQuery,
): Promise<TrendReport> => {
  const { metric, node, service, from } = query
  if (node !== null && metric.per !== 'node') throw notRecordedFor('node', metric, 'Remove --node.')
  if (service !== null && metric.per !== 'service')
    throw notRecordedFor('service', metric, 'Remove --service, or use service-calls-waiting.')
  const names = await namesSince(history, cluster, from)
  const read = (part: Partial<NumbersQuery>) =>
    history.numbers(cluster.id, { metrics: [metric.id], from, ...part })
  const listServices = async () =>
    rankRecordedServices(await read({ isSampled: true }), metric.id).slice(0, maxServices)
  const services = service !== null ? [service] : metric.per === 'service' ? await listServices() : undefined
  // The waiting calls of a service follow from those of the others.
  const runs = await read({ subjects: metric.id === 'service-calls-waiting' ? undefined : services })
  if (service !== null && !rankRecordedServices(runs, metric.id).includes(service))
    refuseUnknownService(service, await listServices())
  const subjects: Readonly<Record<MetricInfo['per'], () => readonly Subject[]>> = {
    cluster: () => [whole],
    node: () => selectedNodes(names.nodes, node).map(([id, name]) => ({ ...whole, node: id, name })),
    log: () => longestLogs(runs, metric).map((log) => ({ ...whole, log })),
    service: () => (services ?? []).map((name) => ({ ...whole, service: name })),
  }
  const series = subjects[metric.per]().flatMap((subject) => {
    const samples =
      subject.service === undefined
        ? samplesOf(runs, metric.id, subject.node ?? subject.log)
        : serviceSamples(runs, metric.id, subject.service)
    if (samples.length === 0) return []
    const count = metric.unit === 'total' ? risesOf(samples, metric.per).at(-1)?.value : undefined
    return { ...subject, ...seriesOf(samples), ...(count !== undefined && { count }) }
  })
  const errors = errorSeriesIn(runs)
    .map(({ samples, ...about }) => ({
      ...whole,
      ...about,
      name: names.nodes.get(about.node) ?? null,
      // A median would hide rare errors.
      ...seriesOf(samples, max),
      count: sum(samples.map(({ value }) => value)),
    }))
    .filter((one) => node === null || one.node === node || one.name === node)
  return {
    schemaVersion: reportSchemaVersion,
    cluster: names.cluster,
    metric: { id: metric.id, title: metric.title, unit: metric.unit },
    from: instantOf(from),
    until: instantOf(cluster.lastRunAt),
    series: [...series, ...errors],
  }
}

type Subject = Pick<TrendSeries, 'node' | 'name' | 'log' | 'service'>

const whole: Subject = { node: null, name: null, log: null }

const notRecordedFor = (kind: string, { id, per }: MetricInfo, advice: string): PreflightError =>
  new PreflightError(
    'RP1007',
    `${id} is recorded for ${per === 'cluster' ? 'the cluster' : `each ${per}`}, not for each ${kind}. ${advice}`,
  )

const selectedNodes = (
  all: ReadonlyMap<string, string | null>,
  node: string | null,
): readonly (readonly [id: string, name: string | null])[] => {
  const nodes = [...all].filter(([id, name]) => node === null || id === node || name === node)
  if (node === null || nodes.length > 0 || all.size === 0)
    return nodes.toSorted(([a], [b]) => compareText(a, b))
  const names = [...all].map(([id, name]) => name ?? id)
  throw new PreflightError('RP1007', unknownNodeText(node, names))
}

/** The logs of the last run that has read any, the longest first. */
const longestLogs = (runs: readonly RecordedNumbers[], { id }: MetricInfo): readonly string[] => {
  const last = runs.findLast(({ numbers }) => listMetricSubjects(numbers, id).length > 0)?.numbers ?? {}
  const lengthOf = (log: string) => last[numberKey(id, log)] ?? 0
  return listMetricSubjects(last, id).toSorted((a, b) => lengthOf(b) - lengthOf(a))
}

const refuseUnknownService = (service: string, highest: readonly string[]): void => {
  if (highest.length === 0) return
  throw new PreflightError(
    'RP1007',
    `No run in this time has recorded the service "${service}". Those with the highest values are ${highest.join(', ')}.`,
  )
}

const seriesOf = (
  samples: readonly Sample[],
  summarize: (values: number[]) => number = median,
): Omit<TrendSeries, keyof Subject> => {
  const values = samples.map(({ value }) => value)
  const lengthMs = (samples.at(-1)?.at ?? 0) - (samples[0]?.at ?? 0)
  const shown =
    samples.length <= maxSamples
      ? samples
      : [...mediansPer(lengthMs / (maxSamples - 1), samples, summarize).values()]
  return {
    minimum: min(values),
    maximum: max(values),
    latest: values.at(-1) ?? 0,
    changedAt: changePoints(samples, Math.min(dayMs, lengthMs / 4)).map(instantOf),
    samples: shown.map(({ at, value }) => ({ at: instantOf(at), value })),
  }
}
