import { compareText } from '@restate-preflight/core'
import { instantOf } from '@restate-preflight/core/host'
import type { HistoryReport, LimitForecast } from '@restate-preflight/engine'
import {
  errorSeriesIn,
  forecastReport,
  type History,
  historyReport,
  risesOf,
  samplesOf,
} from '@restate-preflight/history'
import { namesOf } from '@restate-preflight/reporters/page'
import type { LiveCluster } from './live.ts'
import { type PastOutage, findRecordedCluster, toPastOutage } from './timeline.ts'
import { type Trend, buildChartTrend } from './trend.ts'

/** What runs have recorded about the metadata store. */
export interface StorePast {
  readonly plots: readonly { readonly title: string; readonly trends: readonly Trend[] }[]
  /** Each new leader, the newest first. */
  readonly leaders: readonly { readonly at: string; readonly text: string }[]
  /** The outages of the cluster itself. */
  readonly outages: readonly PastOutage[]
  readonly forecast: LimitForecast | undefined
  readonly changes: HistoryReport
}

const ofNodes = [
  { id: 'fsync-time', title: 'Time of an fsync', unit: 'milliseconds' },
  { id: 'store-read-time', title: 'Time of a read', unit: 'milliseconds' },
  { id: 'store-write-time', title: 'Time of a write', unit: 'milliseconds' },
  { id: 'failed-writes', title: 'Failed writes in this time', unit: 'count' },
] as const

const ofStore = [
  { id: 'elections', title: 'Elections in this time', unit: 'count' },
  { id: 'metadata-size', title: 'Largest value', unit: 'bytes' },
] as const

/** The plots of one figure. In a larger cluster, the nodes with the highest values are shown. */
const maxPlots = 6
const maxChanges = 30

/** Null if there is no run of the cluster. */
export const storePastOf = async (
  history: History,
  cluster: LiveCluster,
  from: number,
): Promise<StorePast | null> => {
  const recorded = await findRecordedCluster(history, cluster)
  if (recorded === undefined) return null
  const metrics = [...ofNodes, ...ofStore].map(({ id }) => id)
  const runs = await history.numbers(recorded.id, {
    metrics: [...metrics, 'error-codes'],
    from,
    isSampled: true,
  })
  const changes = await historyReport(history, recorded, from, { onlyMetadata: true, limit: maxChanges })
  const leaders = await history.periods(recorded.id, { from, kinds: ['metadata-leader'] })
  const outages = await history.periods(recorded.id, { from, kinds: ['outage'] })
  const { forecasts } = await forecastReport(history, recorded, null)
  const name = namesOf(changes.nodes)
  const plot = (metric: (typeof ofNodes | typeof ofStore)[number], node: string | null): Trend => {
    const [samples, per] = [samplesOf(runs, metric.id, node), node === null ? 'cluster' : 'node'] as const
    return buildChartTrend(
      { ...metric, per, title: node === null ? metric.title : name(node) },
      metric.unit === 'count' ? risesOf(samples, per) : samples,
    )
  }
  const errors = errorSeriesIn(runs).map(({ node, code, samples }) =>
    buildChartTrend(
      { id: 'error-codes', title: `${name(node)}: ${code}`, unit: 'count', per: 'node' },
      samples,
    ),
  )
  return {
    plots: [
      ...ofNodes.map((metric) => ({
        title: metric.title,
        trends: changes.nodes.map(({ id }) => plot(metric, id)),
      })),
      { title: 'The store', trends: ofStore.map((metric) => plot(metric, null)) },
      { title: 'Failed requests of each check, by error code', trends: errors },
    ]
      .map(({ title, trends }) => ({
        title,
        trends: highest(trends.filter(({ points }) => points.length > 0)),
      }))
      .filter(({ trends }) => trends.length > 0),
    leaders: leaders
      .slice(1)
      .map(({ since, value }) => ({ at: instantOf(since), text: name(value) }))
      .toReversed(),
    outages: outages.map(toPastOutage).filter(({ isOfServices }) => !isOfServices),
    forecast: forecasts.find(({ metric }) => metric.id === 'metadata-size'),
    changes,
  }
}

const highest = (trends: readonly Trend[]): readonly Trend[] => {
  const peakOf = ({ points }: Trend): number => Math.max(...points.map(({ value }) => value))
  return trends
    .toSorted((a, b) => peakOf(b) - peakOf(a))
    .slice(0, maxPlots)
    .sort((a, b) => compareText(a.title, b.title))
}
