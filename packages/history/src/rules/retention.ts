import { hourMs } from '@restate-preflight/core/host'

/** How long all runs are kept with their reports. */
const reportHours = 14 * 24
/** How long the numbers of one run an hour are kept, and the periods. */
const numberHours = 365 * 24
/** A pause between two runs counts at most this long, because a clock that jumps looks the same. */
const maxPauseHours = 24

/** What has expired: everything before these times. Null if nothing has. */
export interface Expiry {
  readonly reportsBefore: number | null
  readonly numbersBefore: number | null
}

/**
 * What has expired, from the hours with runs before the current one, the latest first. The time of the current run is not used. So a single
 * wrong reading of a clock deletes nothing, and a clock that stays wrong deletes at most one day too early.
 */
export const expiryOf = (hours: readonly number[]): Expiry => ({
  reportsBefore: endOfFirstOlder(hours, reportHours),
  numbersBefore: endOfFirstOlder(hours, numberHours),
})

const endOfFirstOlder = (hours: readonly number[], maxAge: number): number | null => {
  let age = 0
  for (const [index, hour] of hours.entries()) {
    age += Math.min((hours[index - 1] ?? hour) - hour, maxPauseHours)
    if (age >= maxAge) return (hour + 1) * hourMs
  }
  return null
}
