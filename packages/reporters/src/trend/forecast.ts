import { counted, type NameOf } from '@restate-preflight/core'
import { dayMs } from '@restate-preflight/core/host'
import type { ForecastReport, LimitForecast } from '@restate-preflight/engine'
import { namesOf } from '../node-names.ts'
import { hanging, wrap } from '../screen/layout.ts'
import { joinBlocks, pageOf, textWidth } from '../screen/page.ts'
import { printable } from '../printable.ts'
import type { ReporterOptions } from '../reporter.ts'
import { timeOf } from '../time-of.ts'
import { quantity } from './quantity.ts'

/** When recorded numbers reach their limits, for people: one sentence each. */
export const forecastPretty = (original: ForecastReport, options: ReporterOptions = {}): string => {
  const page = pageOf(options)
  const { cluster, until, forecasts } = printable(original)
  const name = namesOf(forecasts.flatMap(({ node, name }) => (node === null ? [] : [{ id: node, name }])))
  return joinBlocks([
    wrap(`${cluster} · ${timeOf(until)} UTC`, textWidth(page)).map(page.style.strong),
    forecasts.length === 0
      ? wrap('The last run has recorded no number with a known limit.', textWidth(page))
      : forecasts.flatMap((one) => hanging('- ', wrap(forecastText(one, name, until), textWidth(page) - 2))),
    forecasts.some(({ metric, limit }) => metric.id === 'disk-usage' && limit === null)
      ? wrap(capacityHint, textWidth(page))
      : [],
    forecasts.flatMap(({ limitNote }) => (limitNote === undefined ? [] : wrap(limitNote, textWidth(page)))),
  ])
}

const capacityHint =
  'To see when a disk is full, set `diskCapacity` in the configuration, for example to 500GB.'

/** `largest metadata value: 4 MB, grows by …`. */
export const forecastText = (
  { metric, node, log, latest, limit, growthPerDay, waitsFor, limitReached }: LimitForecast,
  name: NameOf,
  now: string,
): string => {
  const text = (value: number) => quantity(value, metric.unit)
  const { subject, reaches } = wordsFor[metric.id] ?? { subject: metric.title, reaches: atLimit }
  const about = `${subject}${node === null ? '' : ` of ${name(node)}`}${log === null ? '' : ` in log ${log}`}`
  const end =
    limitReached === null || limit === null ? null : `${reaches(text(limit))} ${arrival(limitReached, now)}`
  if (metric.id === 'certificate-lifetime') return `${about} ${end}`
  if (growthPerDay === null) {
    const share =
      limit === null || metric.unit === 'percent'
        ? ''
        : ` of ${text(limit)} (${Math.round((100 * latest) / limit)}%)`
    return `${about}: ${text(latest)}${share}, not enough data yet${waitsFor ? `: ${describeWait(waitsFor)}` : ''}`
  }
  const growth = `grows by ${text(growthPerDay)} a day`
  if (limit === null) return `${about}: ${text(latest)}, ${growthPerDay > 0 ? growth : 'does not grow'}`
  return `${about}: ${text(latest)}, ${end === null ? 'does not grow' : `${growth}, ${end}`}`
}

const describeWait = ({ days, changedAt }: NonNullable<LimitForecast['waitsFor']>): string => {
  const cause = changedAt === null ? '' : `, because it changed suddenly on ${timeOf(changedAt)}`
  return `needs ${counted(days, 'more day')} of runs${cause}`
}

const atLimit = (limit: string): string => `reaches ${limit}`

/** The texts for the metrics in forecasts. */
const wordsFor: Readonly<
  Record<string, { readonly subject: string; readonly reaches: (limit: string) => string }>
> = {
  'metadata-size': { subject: 'largest metadata value', reaches: (limit) => `reaches the limit of ${limit}` },
  'memory-pool-usage': { subject: 'fullest memory pool', reaches: () => 'is full' },
  'disk-usage': {
    subject: 'data on the disk',
    reaches: (limit) => `reaches the capacity of ${limit}`,
  },
  'certificate-lifetime': { subject: 'certificate', reaches: () => 'expires' },
  'log-length': { subject: 'number of records', reaches: atLimit },
}

/** `in 9 days (80%: 7 to 12)`. */
const arrival = (
  { at, earliest, latest }: NonNullable<LimitForecast['limitReached']>,
  now: string,
): string => {
  const daysUntil = (time: string) => Math.max(0, Math.floor((Date.parse(time) - Date.parse(now)) / dayMs))
  const days = daysUntil(at)
  const when = days > 365 ? 'in more than a year' : days === 0 ? 'within a day' : `in ${counted(days, 'day')}`
  const first = daysUntil(earliest)
  if (earliest === latest || first > 365) return when
  const last = latest === null ? Infinity : daysUntil(latest)
  return `${when} (80%: ${last > 365 ? `${first} or more` : `${first} to ${last}`})`
}
