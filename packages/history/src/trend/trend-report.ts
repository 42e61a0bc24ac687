import { compareText, PreflightError } from '@restate-preflight/core'
import { dayMs } from '@restate-preflight/core/host'
import {
  reportSchemaVersion,
  type TrendReport,
  type TrendSeries,
  unknownNodeText,
} from '@restate-preflight/engine'
import { max, min } from 'simple-statistics'
import { type MetricInfo, subjectsIn } from '../metrics/metrics.ts'
import type { History, RecordedCluster, Sample } from '../store/history.ts'
import { instant } from '../timeline/events.ts'
import { namesSince } from '../timeline/names.ts'
import { changePoints } from './change-points.ts'
import { mediansPer } from './medians.ts'

const maxSamples = 500

/**
 * A recorded number since `from`. `node` is the ID or name of a node; with null, there is a series for each node. For logs, there is one for
 * each that was among the longest in the last run.
 * @throws PreflightError RP1007 if the node is unknown, or the number is not recorded for nodes.
 */
export const trendReport = async (
  history: History,
  cluster: RecordedCluster,
  {
    metric,
    node,
    from,
  }: { readonly metric: MetricInfo; readonly node: string | null; readonly from: number },
): Promise<TrendReport> => {
  if (node !== null && metric.per !== 'node')
    throw new PreflightError(
      'RP1007',
      `${metric.id} is recorded for ${metric.per === 'log' ? 'each log' : 'the cluster'}, not for each node. Remove --node.`,
    )
  const names = await namesSince(history, cluster, from)
  const nodes = [...names.nodes].filter(([id, name]) => node === null || id === node || name === node)
  if (node !== null && nodes.length === 0 && names.nodes.size > 0)
    throw new PreflightError(
      'RP1007',
      unknownNodeText(
        node,
        [...names.nodes].map(([id, name]) => name ?? id),
      ),
    )
  const series: TrendSeries[] = []
  for (const subject of await subjectsOf(history, cluster, metric, nodes)) {
    const query = { metric: metric.id, subject: subject.node ?? subject.log, from }
    const samples = await history.series(cluster.id, query)
    if (samples.length > 0) series.push({ ...subject, ...seriesOf(samples) })
  }
  return {
    schemaVersion: reportSchemaVersion,
    cluster: names.cluster,
    metric: { id: metric.id, title: metric.title, unit: metric.unit },
    from: instant(from),
    until: instant(cluster.lastRunAt),
    series,
  }
}

type Subject = Pick<TrendSeries, 'node' | 'name' | 'log'>

const subjectsOf = async (
  history: History,
  cluster: RecordedCluster,
  { id, per }: MetricInfo,
  nodes: readonly (readonly [id: string, name: string | null])[],
): Promise<readonly Subject[]> => {
  if (per === 'cluster') return [{ node: null, name: null, log: null }]
  if (per === 'node')
    return nodes.toSorted(([a], [b]) => compareText(a, b)).map(([node, name]) => ({ node, name, log: null }))
  const [last] = await history.hourlyNumbers(cluster.id, cluster.lastRunAt)
  return subjectsIn(last?.numbers ?? {}, id).map((log) => ({ node: null, name: null, log }))
}

const seriesOf = (samples: readonly Sample[]): Omit<TrendSeries, keyof Subject> => {
  const values = samples.map(({ value }) => value)
  const lengthMs = (samples.at(-1)?.at ?? 0) - (samples[0]?.at ?? 0)
  const shown =
    samples.length <= maxSamples ? samples : [...mediansPer(lengthMs / (maxSamples - 1), samples).values()]
  return {
    minimum: min(values),
    maximum: max(values),
    latest: values.at(-1) ?? 0,
    changedAt: changePoints(samples, Math.min(dayMs, lengthMs / 4)).map(instant),
    samples: shown.map(({ at, value }) => ({ at: instant(at), value })),
  }
}
