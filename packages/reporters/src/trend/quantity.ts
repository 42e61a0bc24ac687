import { bytesText, elapsed, withSeparators } from '@restate-preflight/core/host'
import { findLetter, type MetricUnit } from '@restate-preflight/engine'

/** A recorded number for people: `45%`, `11 MB`, `2 h 14 min`. */
export const quantity = (value: number, unit: MetricUnit): string =>
  value < 0 ? `-${texts[unit](-value)}` : texts[unit](value)

/** Intl takes long to load, and most commands do not need it. */
let rounded: Intl.NumberFormat | undefined

/** Numbers below 100 with up to three digits, others as integers. */
const plain = (value: number): string => {
  if (value >= 100) return withSeparators(Math.round(value))
  rounded ??= new Intl.NumberFormat('en-US', { maximumSignificantDigits: 3 })
  return rounded.format(value)
}

const texts: Readonly<Record<MetricUnit, (value: number) => string>> = {
  count: plain,
  total: plain,
  bytes: bytesText,
  milliseconds: (value) => `${plain(value)} ms`,
  seconds: (value) => elapsed(value * 1_000),
  grade: (value) => `${findLetter(value)} (${Math.round(value)})`,
  percent: (value) => `${plain(value)}%`,
}
