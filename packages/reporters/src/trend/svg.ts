import type { TrendReport, TrendSeries } from '@restate-preflight/engine'
import { printable } from '../printable.ts'
import { timeOf } from '../time-of.ts'
import { element, escapeXml } from '../xml.ts'
import { quantity } from './quantity.ts'
import { trendSubjectOf } from './subject-of.ts'

const width = 800
const chart = { height: 120, top: 24, gap: 40 }
const headHeight = 32

const style = `text { font: 13px system-ui, sans-serif; fill: #1b212a } .faint { fill: #545e6b }
polyline { fill: none; stroke: #2f6fc0; stroke-width: 1.5 } line { stroke: #7d5200; stroke-dasharray: 4 3 }
@media (prefers-color-scheme: dark) { text { fill: #e6eaef } .faint { fill: #a6b1be } polyline { stroke: #6fa8ee } line { stroke: #f2c46c } }`

/** A recorded number over time as an SVG image: a chart for each node or for the cluster. Sudden changes are dashed lines. */
export const trendSvg = (original: TrendReport): string => {
  const { cluster, metric, from, until, series } = printable(original)
  const title = `${cluster} · ${metric.title} · ${timeOf(from)} to ${timeOf(until)} UTC`
  const height = headHeight + series.length * (chart.top + chart.height + chart.gap)
  const x = (at: string) =>
    rounded((width * (Date.parse(at) - Date.parse(from))) / Math.max(1, Date.parse(until) - Date.parse(from)))
  const below = { y: chart.top + chart.height + 18, class: 'faint' }
  const dates =
    element('text', below, timeOf(from)) +
    element('text', { ...below, x: width, 'text-anchor': 'end' }, timeOf(until))
  const charts = series.map((one, index) => {
    const { latest, minimum, maximum } = one
    const subject = trendSubjectOf(one, series)
    const text = (value: number) => quantity(value, metric.unit)
    const label = `${subject === null ? '' : `${subject}: `}now ${text(latest)}, minimum ${text(minimum)}, maximum ${text(maximum)}`
    const top = headHeight + index * (chart.top + chart.height + chart.gap)
    return element(
      'g',
      { transform: `translate(0 ${top})` },
      element('text', { y: 14, class: 'faint' }, escapeXml(label)) + linesOf(one, x) + dates,
    )
  })
  return `${element(
    'svg',
    { xmlns: 'http://www.w3.org/2000/svg', viewBox: `-10 -5 ${width + 20} ${height}`, role: 'img' },
    [
      element('title', {}, escapeXml(title)),
      element('style', {}, style),
      element('text', { y: 16 }, escapeXml(title)),
      ...charts,
    ].join(''),
  )}\n`
}

const linesOf = (
  { minimum, maximum, changedAt, samples }: TrendSeries,
  x: (at: string) => number,
): string => {
  const bottom = chart.top + chart.height
  const y = (value: number) =>
    rounded(bottom - (chart.height * (value - minimum)) / (maximum === minimum ? 1 : maximum - minimum))
  return [
    element('polyline', { points: samples.map(({ at, value }) => `${x(at)},${y(value)}`).join(' ') }),
    ...changedAt.map((at) => element('line', { x1: x(at), x2: x(at), y1: chart.top, y2: bottom })),
  ].join('')
}

const rounded = (value: number): number => Math.round(value * 10) / 10
