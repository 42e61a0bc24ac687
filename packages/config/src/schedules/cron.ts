// Import this file only on demand, so that a configuration without cron expressions does not load the library.
import { dayMs, hourMs, messageOf } from '@restate-preflight/core/host'
import { CronDate, type CronExpression, CronExpressionParser } from 'cron-parser'
import { shown, suggestion } from '../mistake.ts'

/** The times of a cron expression in its time zone. */
export interface Cron {
  readonly expression: string
  readonly timeZone: string
  /** The first time after the given one, in milliseconds since the epoch. */
  next(after: number): number
}

/** Reads `0 3 * * * Europe/Berlin` or `CRON_TZ=Europe/Berlin 0 3 * * *`, or returns why it is invalid. The default time zone is UTC. */
export const parseCron = (text: string): Cron | { readonly reason: string } => {
  const { expression, timeZone } = partsOf(text)
  const invalid = (why: string) => ({ reason: `invalid cron expression ${shown(text)}: ${why}` })
  if (expression.startsWith('@') && !shorthands.includes(expression))
    return invalid(`use one of ${shorthands.join(', ')}, or a duration such as 1h`)
  // The library fills in missing fields. A sixth one is the second in some tools, and the year in others.
  if (!expression.startsWith('@') && expression.split(' ').length !== 5)
    return invalid('it needs five fields: minute, hour, day of month, month and day of week')
  if (!isTimeZone(timeZone)) {
    const hint = suggestion(timeZone, Intl.supportedValuesOf('timeZone'))
    return {
      reason: `unknown time zone ${shown(timeZone)}${hint || '; use a name such as Europe/Berlin or UTC'}`,
    }
  }
  // The library cannot step over a day on which the clocks go back by half an hour.
  const shiftsByHours =
    (offsetAt(firstDay, timeZone) - offsetAt(firstDay + 182 * dayMs, timeZone)) % hourMs === 0
  const next = (after: number): number =>
    shiftsByHours
      ? nextTime(timesOf(expression, timeZone, after), after)
      : nextByOffsets(expression, timeZone, after)
  try {
    next(firstDay)
    return { expression, timeZone, next }
  } catch (error) {
    return invalid(messageOf(error))
  }
}

/** The longest time between two runs, without changes of the clocks. It does not depend on the date, so all serve workers agree on it. */
export const longestPauseMs = ({ expression }: Cron): number => {
  const times = timesOf(expression, 'UTC', firstDay)
  const { hour, minute } = times.fields
  const ofDay = hour.values.flatMap((hours) =>
    minute.values.map((minutes) => hours * hourMs + minutes * 60_000),
  )
  const spanMs = Math.max(...ofDay) - Math.min(...ofDay)
  const starts: number[] = []
  let after = firstDay - 1
  while (starts.length < 2 || after < (starts[0] ?? 0) + 366 * dayMs) {
    times.reset(new Date(after))
    const start = times.next().getTime()
    starts.push(start)
    after = start - (start % dayMs) + dayMs - 1
  }
  return Math.max(longestStep(ofDay), longestStep(starts) - spanMs)
}

const firstDay = Date.UTC(2024, 0, 1)
const shorthands: readonly string[] = ['@hourly', '@daily', '@weekly', '@monthly', '@yearly']
const synonyms: Readonly<Record<string, string>> = { '@midnight': '@daily', '@annually': '@yearly' }

const partsOf = (text: string): Omit<Cron, 'next'> => {
  const words = text.trim().split(/\s+/u)
  const [, prefix] = /^(?:CRON_)?TZ=(.*)/u.exec(words[0] ?? '') ?? []
  if (prefix !== undefined) words.shift()
  const last = words.at(-1) ?? ''
  const hasSuffix = words.length > 1 && /^(?!sun|mon|tue|wed|thu|fri|sat)(?:[a-z]{2}|[+-]\d)/iu.test(last)
  const timeZone = prefix ?? (hasSuffix ? words.pop() : undefined) ?? 'UTC'
  const expression = words.join(' ')
  return { expression: synonyms[expression] ?? expression, timeZone }
}

/** Abbreviations are refused: `BST` would be read as Bangladesh, and `EST` has no daylight saving time. */
const isTimeZone = (timeZone: string): boolean => {
  try {
    return (
      new Intl.DateTimeFormat('en-US', { timeZone }).resolvedOptions().timeZone === 'UTC' ||
      timeZone.includes('/')
    )
  } catch {
    return false
  }
}

/** Without a seed, `H` would be another time in each call. */
const timesOf = (expression: string, tz: string, currentDate: number): CronExpression =>
  CronExpressionParser.parse(expression, { tz, currentDate, hashSeed: expression })

/** When the clocks go back, the library would repeat a time of day if it started within the repeated hour. So it starts before that. */
const nextTime = (times: CronExpression, after: number): number => {
  if (times.fields.hour.values.length < 24) times.reset(new Date(after - 2 * hourMs))
  let at = after
  while (at <= after) at = times.next().getTime()
  return at
}

const nextByOffsets = (expression: string, timeZone: string, after: number): number => {
  const offset = offsetAt(after, timeZone)
  const local = timesOf(expression, 'UTC', after + offset)
    .next()
    .getTime()
  const time = local - offsetAt(local - offset, timeZone)
  // The clocks may skip this time of day.
  return time + offsetAt(time, timeZone) === local ? time : local - offset
}

const offsetAt = (time: number, timeZone: string): number =>
  new CronDate(time, timeZone).getUTCOffset() * 60_000

const longestStep = (times: readonly number[]): number =>
  Math.max(...times.map((time, index) => time - (times[index - 1] ?? time)))
