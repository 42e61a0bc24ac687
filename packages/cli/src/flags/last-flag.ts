import * as Flags from '@oclif/core/flags'
import { parsePeriod } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'

/** The flag for the time that a command shows of the history. */
export const lastFlag = Flags.string({ description: 'time to show (default: 7d)', helpValue: 'TIME' })

/**
 * The start of the shown time, in milliseconds since the epoch.
 * @throws PreflightError RP1007 for an invalid duration.
 */
export const parseLastFlag = (last = '7d'): number => {
  const ms = parsePeriod(last)
  if (ms !== null) return Date.now() - ms
  throw new PreflightError('RP1007', `Invalid duration for --last: "${last}". Use a value such as 30d.`)
}
