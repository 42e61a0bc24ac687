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

/** `0.7 s`, `12.0 s`. */
export const secondsText = (ms: number, decimals = 1): string => `${(ms / 1_000).toFixed(decimals)} s`

/** A longer time, rounded down: `40 seconds`, `3 hours`, `5 days`. */
export const periodText = (ms: number): string => {
  const [unit, length] = periods.find(([, least]) => ms >= 2 * least) ?? (['second', 1_000] as const)
  return counted(Math.max(0, Math.floor(ms / length)), unit)
}

const periods = [
  ['day', dayMs],
  ['hour', hourMs],
  ['minute', 60_000],
] as const

/** A human-readable duration, rounded down: `2 h 14 m`, `4 m`, `35 s`. */
export const elapsed = (ms: number): string => {
  const unit = elapsedUnits.find((one) => ms >= one.ms)
  if (unit === undefined) return `${Math.floor(Math.max(ms, 0) / 1_000)} s`
  const { name, next } = unit
  const rest = next === null ? 0 : Math.floor((ms % unit.ms) / next.ms)
  return `${Math.floor(ms / unit.ms)} ${name}${next === null || rest === 0 ? '' : ` ${rest} ${next.name}`}`
}

/** Each unit with the smaller one that is shown next to it. Seconds do not matter next to minutes. */
const elapsedUnits = [
  { name: 'd', ms: dayMs, next: { name: 'h', ms: hourMs } },
  { name: 'h', ms: hourMs, next: { name: 'm', ms: 60_000 } },
  { name: 'm', ms: 60_000, next: null },
] as const
