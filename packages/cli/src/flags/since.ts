import { parsePeriod } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { instantOf } from '@restate-preflight/core/host'
import type { Instant } from '@restate-preflight/core/model'

/** The time can come from another machine, whose clock is ahead. */
const toleranceMs = 60_000

/**
 * Parses a flag such as `--since`: a time in ISO 8601 with its zone, Unix seconds, or a duration before now.
 * @throws PreflightError RP1007
 */
export const parseSince = (text: string, nowMs: number, flag = 'since', aheadMs = toleranceMs): Instant => {
  const invalid = (advice: string) =>
    new PreflightError('RP1007', `Invalid time for --${flag}: "${text}". ${advice}`)
  const written = text.trim()
  const [, day, time, zone] =
    /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d(?:[.,]\d+)?)?) ?(Z|UTC|[+-]\d\d:?\d\d)?$/.exec(
      written.toUpperCase(),
    ) ?? []
  if (day !== undefined && zone === undefined) throw invalid('Add its zone, such as Z or +01:00.')
  const ms =
    zone !== undefined
      ? Date.parse(`${day}T${time}${zone}`.replace(',', '.').replace('UTC', 'Z'))
      : /^\d{10}$/.test(written)
        ? Number(written) * 1_000
        : nowMs - (parsePeriod(written) ?? NaN)
  if (Number.isNaN(ms)) throw invalid('Use a time such as 2026-01-31T14:30:00Z, or a duration such as 10m.')
  if (ms > nowMs + aheadMs) throw invalid('It is in the future. Check its zone.')
  return instantOf(ms)
}
