import { durationText } from '@restate-preflight/core/host'
import { breakable, html, type Markup, quantity, section } from '@restate-preflight/reporters/page'
import type { Trend } from '../trend.ts'

/** Those of the cluster come first, and then the services with the most waiting calls. */
const maxCharts = 8

/** A small chart for each number. The script draws them; the texts contain the latest and the highest value. */
export const trendsSection = (trends: readonly Trend[]): Markup | null => {
  const shown = trends.filter(({ points }) => points.length > 1).slice(0, maxCharts)
  if (shown.length === 0) return null
  return section('trends', 'Trends', html`<div class="trends">${shown.map((trend) => figure(trend))}</div>`)
}

/** Charts with the same time axis, and a labeled line at each mark. */
export const alignedTrends = (
  trends: readonly Trend[],
  marks: readonly { readonly at: string; readonly text: string }[],
): Markup => {
  const times = trends.flatMap(({ points }) => points.map(({ at }) => Date.parse(at) / 1_000))
  const until = Math.max(...times)
  const from = Math.min(...times, until - 60)
  const shown = marks
    // The clock of the server can be ahead.
    .map(({ at, text }) => [Math.min(Date.parse(at) / 1_000, until), text] as const)
    .filter(([at]) => at >= from)
  return html`<div class="trends aligned">
    ${trends.map((trend) => figure(trend, { range: [from, until], marks: shown }))}
  </div>`
}

interface TimeAxis {
  /** In seconds since the epoch. */
  readonly range?: readonly [from: number, until: number]
  readonly marks?: readonly (readonly [at: number, text: string])[]
}

const figure = ({ id, service, title, unit, points }: Trend, axis: TimeAxis = {}): Markup => {
  const values = points.map(({ value }) => value)
  const text = (value: number): string => {
    if (unit === 'per second') return `${quantity(value, 'count')}/s`
    return unit === 'milliseconds' && value >= 1_000 ? durationText(value) : quantity(value, unit)
  }
  const data = withGaps(points.map(({ at, value }) => [Date.parse(at) / 1_000, value, text(value)]))
  const [from, until] = axis.range ?? [0, 0]
  const last = points.at(-1)
  // The duration of calls that stopped succeeding is not the current one.
  const latest =
    last === undefined || Date.parse(last.at) / 1_000 < until - (until - from) / 50
      ? 'no data'
      : text(last.value)
  return html`<figure>
    <figcaption>
      <p class="faint">${breakable(title)}</p>
      <p class="ends">
        <strong>${latest}</strong>
        <span class="faint peak">${values.length === 0 ? null : `highest ${text(Math.max(...values))}`}</span>
      </p>
    </figcaption>
    <div
      class="chart"
      id="trend-${service === undefined ? id : `${id}-${encodeURIComponent(service)}`}"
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
