import { dayMs, hourMs } from '@restate-preflight/core/host'

const units = { ms: 1, s: 1_000, m: 60_000, h: hourMs, d: dayMs } as const

/** Timers of Node.js fire immediately if they exceed 24.8 days, and a run never needs more than a day. */
const longestMs = dayMs

/**
 * Parses a duration such as `500ms`, `3s`, `2m` or `1.5h`, in milliseconds. Null if it is invalid, has no unit, is zero, or is longer
 * than 24 hours.
 */
export const parseDuration = (value: string): number | null => {
  const ms = parsePeriod(value)
  return ms !== null && ms <= longestMs ? ms : null
}

/** The same, but without a maximum, for periods that no timer waits for, such as `7d`. */
export const parsePeriod = (value: string): number | null => {
  const ms = parseText(value)
  return Number.isInteger(ms) && ms > 0 ? ms : null
}

/** The same, but 0 is also valid, with or without a unit, and means no waiting. */
export const parseWait = (value: string | 0): number | null =>
  value === 0 || /^\s*0+\s*(?:ms|s|m|h)?\s*$/.test(value) ? 0 : parseDuration(value)

const parseText = (text: string): number => {
  const [, amount = '', unit = ''] = /^\s*(\d+(?:\.\d+)?)\s*(ms|s|m|h|d)\s*$/.exec(text) ?? []
  if (!isUnit(unit)) return Number.NaN
  // In floating point, 0.3 s is 299.99999999999994 ms.
  return Math.round(Number(amount) * units[unit] * 1000) / 1000
}

const isUnit = (text: string): text is keyof typeof units => Object.hasOwn(units, text)
