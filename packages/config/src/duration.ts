import { dayMs, restateDurationMs } from '@restate-preflight/core/host'

/** Timers of Node.js fire immediately if they exceed 24.8 days. The rest is room for timeouts that are added up. */
const longestDays = 14
const longestPeriodMs = 100 * 366 * dayMs

export const durationWords = `a duration with a unit, such as 500ms, 30s or 2m (at most ${longestDays}d)`
export const waitWords = `${durationWords}, or 0`

/**
 * Parses a duration such as `500ms`, `1.5h`, `1h30m`, `5 min` or `PT5M`, in milliseconds. Null if it is invalid, has no unit, is zero,
 * or is too long for a timer.
 */
export const parseDuration = (value: string): number | null => {
  const ms = parsePeriod(value)
  return ms !== null && ms <= longestDays * dayMs ? ms : null
}

/** Parses a period that no timer waits for, such as `90d`. It may be up to 100 years long. */
export const parsePeriod = (value: string): number | null => {
  const ms = restateDurationMs(value)
  return Number.isInteger(ms) && ms > 0 && ms <= longestPeriodMs ? ms : null
}

/** Parses a duration, or 0 with or without a unit, which means no waiting. */
export const parseWait = (value: string | 0): number | null =>
  value === 0 || /^0+$/.test(value.trim()) || restateDurationMs(value) === 0 ? 0 : parseDuration(value)
