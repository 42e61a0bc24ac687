import { findLetter, type TrendReport, type TrendSeries } from '@restate-preflight/engine'
import { wrap } from '../screen/layout.ts'
import { type Block, joinBlocks, type Page, pageOf, textWidth } from '../screen/page.ts'
import { printable } from '../printable.ts'
import type { ReporterOptions } from '../reporter.ts'
import { timeOf } from '../time-of.ts'
import { quantity } from './quantity.ts'
import { trendSubjectOf } from './subject-of.ts'

/** A recorded number over time, for people: a sparkline for each node or for the cluster. */
export const trendPretty = (original: TrendReport, options: ReporterOptions = {}): string => {
  const page = pageOf(options)
  const report = printable(original)
  const { cluster, metric, from, until, series } = report
  if (series.length === 0) return `${cluster} · ${metric.title}: no values since ${timeOf(from)} UTC\n`
  const span = spanOf(series)
  const title = `${cluster} · ${metric.title} · ${timeOf(span.from)} to ${timeOf(until)} UTC`
  return joinBlocks([
    wrap(title, textWidth(page)).map(page.style.strong),
    ...series.map((one) => seriesLines(page, one, report, span)),
  ])
}

interface Span {
  readonly from: string
  readonly until: string
}

/** All series have the same time axis. */
const spanOf = (series: readonly TrendSeries[]): Span => {
  const times = series.flatMap(({ samples }) => samples.map(({ at }) => at)).toSorted()
  return { from: times[0] ?? '', until: times.at(-1) ?? '' }
}

const seriesLines = (
  page: Page,
  series: TrendSeries,
  { metric, series: all }: TrendReport,
  span: Span,
): Block => {
  const { minimum, maximum, latest, changedAt, samples, count } = series
  const subject = trendSubjectOf(series, all)
  const text = (value: number) => quantity(value, metric.unit)
  const width = Math.min(textWidth(page), Math.max(...all.map((one) => one.samples.length)))
  const dates = [timeOf(span.from), timeOf(span.until)]
  // A few runs get wider columns, so that both dates fit below them.
  const scale = Math.ceil((dates.join('').length + 2) / width)
  const columnOf = columnsOf(span, width)
  const columns = new Map<number, number>()
  // The highest value of each column, so that short peaks are visible.
  for (const { at, value } of samples)
    columns.set(columnOf(at), Math.max(value, columns.get(columnOf(at)) ?? -Infinity))
  const figures =
    count === undefined
      ? `now ${text(latest)}, minimum ${text(minimum)}, maximum ${text(maximum)}${metric.unit === 'grade' ? describeDirection(series) : ''}`
      : `${text(count)} in this time`
  const axis = page.style.faint(dates.join(' '.repeat(width * scale - dates.join('').length)))
  const [lowest, highest] = metric.unit === 'grade' ? [0, 100] : [minimum, maximum]
  const marks = new Set(changedAt.map(columnOf))
  return [
    `${subject === null ? '' : `${subject}  `}${figures}`,
    drawn(width, (column) => bar(columns.get(column), lowest, highest).repeat(scale)),
    ...(marks.size === 0
      ? [axis]
      : [
          drawn(width, (column) => (marks.has(column) ? '▲' : ' ').padEnd(scale)),
          axis,
          ...wrap(`▲ sudden change: ${changedAt.map(timeOf).join('; ')}`, textWidth(page)).map(
            page.style.faint,
          ),
        ]),
  ]
}

/** Compares the letters at both ends. */
const describeDirection = ({ samples, latest }: TrendSeries): string => {
  const [then, now] = [findLetter(samples[0]?.value ?? latest), findLetter(latest)]
  if (then === now) return ': the same as at the start'
  return `: ${now > then ? 'worse' : 'better'} than the ${then} at the start`
}

const columnsOf =
  ({ from, until }: Span, width: number) =>
  (at: string): number => {
    const [start, end, time] = [Date.parse(from), Date.parse(until), Date.parse(at)]
    return end === start ? 0 : Math.min(width - 1, Math.floor(((time - start) / (end - start)) * width))
  }

const drawn = (width: number, character: (column: number) => string): string =>
  Array.from({ length: width }, (_, column) => character(column))
    .join('')
    .trimEnd()

const bars = '▁▂▃▄▅▆▇█'

/** Empty if there was no run. */
const bar = (value: number | undefined, minimum: number, maximum: number): string => {
  if (value === undefined) return ' '
  const share = maximum === minimum ? 0 : (value - minimum) / (maximum - minimum)
  return bars[Math.round(share * (bars.length - 1))] ?? ' '
}
