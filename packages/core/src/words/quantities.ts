import parse from 'parse-duration'
import { counted } from './words.ts'

/** An hour in milliseconds. */
export const hourMs = 3_600_000

/** A day in milliseconds. */
export const dayMs = 24 * hourMs

/** `420 bytes`, `1.7 kB`, `17 kB`. */
export const bytesText = (bytes: number): string => {
  const units = ['bytes', 'kB', 'MB', 'GB'] as const
  const step = bytes < 1_000 ? 0 : Math.min(Math.floor(Math.log10(bytes) / 3), units.length - 1)
  const amount = bytes / 1_000 ** step
  return `${step === 0 || amount >= 10 ? Math.round(amount) : amount.toFixed(1)} ${units[step] ?? 'GB'}`
}

/** A share of 1 as a percentage. It is rounded down, so that only the whole is 100. */
export const percent = (share: number, decimals = 0): number =>
  Math.floor(share * 10 ** (decimals + 2)) / 10 ** decimals

/** `0.7 s`, `12.0 s`. */
export const secondsText = (ms: number, decimals = 1): string => `${(ms / 1_000).toFixed(decimals)} s`

/** A longer time, rounded down: `40 seconds`, `3 hours`, `5 days`. */
export const periodText = (ms: number): string => {
  const { amount, unit } = roughly(ms)
  return counted(amount, unit.name)
}

/** The same with symbols, for tables: `40 s`, `3 h`, `5 d`. */
export const ageText = (ms: number): string => {
  const { amount, unit } = roughly(ms)
  return `${amount} ${unit.symbol}`
}

/** A duration as flags accept it, in the largest unit up to hours that gives a whole number: `90s`, `2m`, `500ms`. */
export const formatDuration = (ms: number): string => {
  const unit = [hour, minute, second].find((one) => ms % one.ms === 0)
  return unit === undefined ? `${ms}ms` : `${ms / unit.ms}${unit === minute ? 'm' : unit.symbol}`
}

const second = { name: 'second', symbol: 's', ms: 1_000 }
const minute = { name: 'minute', symbol: 'min', ms: 60_000 }
const hour = { name: 'hour', symbol: 'h', ms: hourMs }
const day = { name: 'day', symbol: 'd', ms: dayMs }

/** In the largest unit with an amount of at least two. */
const roughly = (ms: number) => {
  const unit = [day, hour, minute].find((one) => ms >= 2 * one.ms) ?? second
  return { amount: Math.max(0, Math.floor(ms / unit.ms)), unit }
}

/** A human-readable duration, rounded down: `2 h 14 min`, `4 min`, `35 s`. */
export const elapsed = (ms: number): string => {
  if (!Number.isFinite(ms)) return 'an unknown time'
  const unit = elapsedUnits.find((one) => ms >= one.ms)
  if (unit === undefined) return `${Math.floor(Math.max(ms, 0) / 1_000)} s`
  const { symbol, next } = unit
  const rest = next === null ? 0 : Math.floor((ms % unit.ms) / next.ms)
  return `${Math.floor(ms / unit.ms)} ${symbol}${next === null || rest === 0 ? '' : ` ${rest} ${next.symbol}`}`
}

/** Like `elapsed`, with the seconds of the first ten minutes: `2 min 55 s`. For the length of an outage, which users compare with their own figures. */
export const elapsedToSecond = (ms: number): string => {
  const rounded = Math.round(ms / 1_000) * 1_000
  const seconds = rounded > minute.ms && rounded < 10 * minute.ms ? (rounded % minute.ms) / 1_000 : 0
  return seconds === 0 ? elapsed(rounded) : `${elapsed(rounded)} ${seconds} s`
}

/** Each unit with the smaller one that is shown next to it. Seconds do not matter next to minutes. */
const elapsedUnits = [
  { ...day, next: hour },
  { ...hour, next: minute },
  { ...minute, next: null },
] as const

const durationPart = /(\d+(?:\.\d+)?|\.\d+) *(\p{L}+)(?:,? +(?:and +)?)?/guy
const iso8601 = /^P(?:\d+W)?(?:\d+D)?(?:T(?:\d+H)?(?:\d+M)?(?:[\d.]+S)?)?$/

/** Parses a duration of Restate or of the configuration, such as `1d 12h`, `2w`, `5 min`, `PT5M` or `0`. NaN for any other text. */
export const restateDurationMs = (written: string): number => {
  const trimmed = written.trim().replaceAll(/\s/g, ' ')
  if (/^0+$/.test(trimmed)) return 0
  const text = iso8601.test(trimmed) ? trimmed.replaceAll(/[PT]/g, '').toLowerCase() : trimmed
  // The library skips what it does not know, and reads `1,5h` as 15 hours. So it only gets one unit at a time.
  const parts = [...text.matchAll(durationPart)]
  if (text === '' || parts.map(([all]) => all).join('') !== text) return NaN
  let sum = 0
  for (const [, amount, unit] of parts) {
    // `M` means months in some tools and minutes in others.
    if (unit === 'M') return NaN
    sum += Number(amount) * (parse(`1${unit}`) ?? NaN)
  }
  // In floating point, 1.1 h is 3960000.0000000005 ms.
  return Number(sum.toPrecision(15))
}

/** `1,204`. Intl takes too long to load. */
export const withSeparators = (count: number): string => String(count).replaceAll(/\B(?=(?:\d{3})+$)/g, ',')
