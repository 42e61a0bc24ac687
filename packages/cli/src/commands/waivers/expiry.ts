import { parsePeriod, readInstant } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { instantOf } from '@restate-preflight/core/host'

interface ExpiryFlags {
  readonly for?: string | undefined
  readonly until?: string | undefined
}

/**
 * The expiry of a new waiver, as written to the file. A wrong format of `--until` is reported when the file is written.
 * @throws PreflightError RP1007 if it is missing, invalid or in the past.
 */
export const waiverExpiryOf = ({ for: period, until }: ExpiryFlags, nowMs: number): string => {
  if (until !== undefined) {
    const end = readInstant(until)
    if (end.ok && Date.parse(end.value) <= nowMs)
      throw new PreflightError('RP1007', `The date of --until is in the past: "${until}".`)
    return until
  }
  if (period === undefined)
    throw new PreflightError('RP1007', 'Missing expiry. Use --for 7d or --until YYYY-MM-DD.')
  const ms = parsePeriod(period)
  if (ms === null)
    throw new PreflightError('RP1007', `Invalid duration for --for: "${period}". Use a value such as 7d.`)
  return instantOf(nowMs + ms).replace(/\.\d+/, '')
}
