import { durationText } from '@restate-preflight/core/host'
import { breakable, html, type Markup, quantity, section } from '@restate-preflight/reporters/page'
import type { MarkedOutage } from '../timeline.ts'
import type { Trend } from '../trend.ts'

/** Those of the cluster come first, and then the services with the most waiting calls. */
const maxCharts = 8

/** A small chart for each number. The script draws them; the texts contain the latest and the highest value. */
export const trendsSection = (trends: readonly Trend[], outages: readonly MarkedOutage[]): Markup | null => {
  const shown = trends.filter(({ points }) => points.length > 1).slice(0, maxCharts)
  if (shown.length === 0) return null
  const figures = shown.map((trend) => {
    const own = outages.filter(({ service }) => service === null || service === (trend.service ?? service))
    return figure(trend, { outages: toBands(own) })
  })
  return section(
    'trends',
    'Trends',
    outages.length === 0 ? null : html`<p class="faint">Red areas mark outages.</p>`,
    html`<div class="trends">${figures}</div>`,
  )
}

/** Charts with the same time axis, a labeled line at each mark, and a band for each outage. */
export const alignedTrends = (
  trends: readonly Trend[],
  marks: Marks,
  outages: readonly MarkedOutage[],
): Markup => {
  const axis = { ...axisOf(trends, marks), outages: toBands(outages) }
  return html`<div class="trends aligned">${trends.map((trend) => figure(trend, axis))}</div>`
}

/** Rows of charts with the same time axis. Charts of the same number also have the same scale, so that an outlier stands out. */
export const comparedTrends = (
  rows: readonly { readonly title: string; readonly trends: readonly Trend[] }[],
  marks: Marks,
  outages: readonly MarkedOutage[],
): readonly Markup[] => {
  const all = rows.flatMap(({ trends }) => trends)
  const axis = { ...axisOf(all, marks), outages: toBands(outages) }
  const highestOf = ({ id }: Trend): number =>
    Math.max(...all.flatMap((one) => (one.id === id ? one.points.map(({ value }) => value) : [])))
  return rows.map(
    ({ title, trends }) =>
      html`<h3>${title}</h3>
        <div class="trends">
          ${trends.map((trend) => figure(trend, { ...axis, highest: highestOf(trend) }, trend.title))}
        </div>`,
  )
}

type Marks = readonly { readonly at: string; readonly text: string }[]

const axisOf = (trends: readonly Trend[], marks: Marks): TimeAxis => {
  const times = trends.flatMap(({ points }) => points.map(({ at }) => Date.parse(at) / 1_000))
  const until = Math.max(...times)
  const from = Math.min(...times, until - 60)
  const shown = marks
    // The clock of the server can be ahead.
    .map(({ at, text }) => [Math.min(Date.parse(at) / 1_000, until), text] as const)
    .filter(([at]) => at >= from)
  return { range: [from, until], marks: shown }
}

/** More bands cannot be told apart in a small chart. */
const maxBands = 200

const toBands = (outages: readonly MarkedOutage[]): NonNullable<TimeAxis['outages']> =>
  outages.slice(-maxBands).map(({ since, until }) => [Date.parse(since) / 1_000, Date.parse(until) / 1_000])

interface TimeAxis {
  /** In seconds since the epoch. */
  readonly range?: readonly [from: number, until: number]
  readonly marks?: readonly (readonly [at: number, text: string])[]
  readonly outages?: readonly (readonly [since: number, until: number])[]
  /** The value that the scale must include. Default: the highest one of the chart. */
  readonly highest?: number
}

const figure = (
  { id, service, title, unit, points }: Trend,
  axis: TimeAxis = {},
  subject = service,
): Markup => {
  const values = points.map(({ value }) => value)
  const text = (value: number): string => {
    if (unit === 'per second') return `${quantity(value, 'count')}/s`
    return unit === 'milliseconds' && value >= 1_000 ? durationText(value) : quantity(value, unit)
  }
  const data = withGaps(points.map(({ at, value }) => [Date.parse(at) / 1_000, value, text(value)]))
  const [from, until] = axis.range ?? [0, 0]
  const last = points.at(-1)
  // An idle disk and calls that stopped succeeding have no current duration.
  const isPast = (at: string): boolean => Date.parse(at) / 1_000 < until - (until - from) / 50
  const latest = last === undefined ? 'no data' : `${isPast(last.at) ? 'was ' : ''}${text(last.value)}`
  return html`<figure>
    <figcaption>
      <p class="faint">${breakable(title)}</p>
      <p class="ends">
        <strong>${latest}</strong>
        <span class="faint peak"
          >${values.length === 0 ? null : `highest shown ${text(Math.max(...values))}`}</span
        >
      </p>
    </figcaption>
    <div
      class="chart"
      id="trend-${subject === undefined ? id : `${id}-${encodeURIComponent(subject)}`}"
      data-axis="${JSON.stringify(axis)}"
      data-unit="${unit}"
      data-latest="${latest}"
      data-points="${JSON.stringify(data)}"
    ></div>
  </figure>`
}

type Point = readonly [at: number, value: number | null, text: string | null]

/** A line must not hide that nothing was recorded for a while. Returns the times, the values and their texts as separate lists. */
const withGaps = (points: readonly Point[]): readonly (readonly Point[number][])[] => {
  const distances = points.slice(1).map(([at], index) => at - (points[index]?.[0] ?? at))
  const usual = distances.toSorted((a, b) => a - b)[Math.floor(distances.length / 2)] ?? 0
  const parts = points.flatMap((point, index): readonly Point[] =>
    (distances[index] ?? 0) > 5 * usual ? [point, [point[0] + usual, null, null]] : [point],
  )
  return [parts.map(([at]) => at), parts.map(([, value]) => value), parts.map(([, , text]) => text)]
}
