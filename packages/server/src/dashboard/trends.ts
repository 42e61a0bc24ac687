import { html, type Markup, quantity, section } from '@restate-preflight/reporters/page'
import type { Trend } from '../trend.ts'

/** A small chart for each number. The script draws them; the texts contain the latest and the highest value. */
export const trendsSection = (trends: readonly Trend[]): Markup | null => {
  const shown = trends.filter(({ points }) => points.length > 1)
  if (shown.length === 0) return null
  return section('trends', 'Trends', html`<div class="trends">${shown.map(figure)}</div>`)
}

const figure = ({ id, service, title, unit, points }: Trend): Markup => {
  const values = points.map(({ value }) => value)
  const text = (value: number) =>
    unit === 'per second' ? `${quantity(value, 'count')}/s` : quantity(value, unit)
  const data = withGaps(points.map(({ at, value }) => [Date.parse(at) / 1_000, value, text(value)]))
  return html`<figure>
    <figcaption>
      <p class="faint">${title}</p>
      <p class="ends">
        <strong>${text(values.at(-1) ?? 0)}</strong>
        <span class="faint peak">highest ${text(Math.max(...values))}</span>
      </p>
    </figcaption>
    <div
      class="chart"
      id="trend-${service === undefined ? id : `${id}-${encodeURIComponent(service)}`}"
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
