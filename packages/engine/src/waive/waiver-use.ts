import { dayMs, formatUtcMinute, periodText } from '@restate-preflight/core/host'
import type { Instant } from '@restate-preflight/core/model'
import type { Waiver } from './waiver.ts'

/**
 * The state of a waiver in a run. `active`: it covers a finding. `expiring`: the same, but it expires within days. `expired`: it has
 * expired. `outgrown`: the findings are worse than accepted, so they count. `unused`: there is no matching finding. `not-judged`:
 * unknown, because the check was not complete. `elsewhere`: it is for another cluster.
 */
export type WaiverState =
  'active' | 'expiring' | 'expired' | 'outgrown' | 'unused' | 'not-judged' | 'elsewhere'

/** A waiver and its state in a run. */
export interface WaiverUse {
  readonly waiver: Waiver
  readonly state: WaiverState
  /** Why it has this state. */
  readonly because: string
  /** Set if only its cluster keeps it from covering a finding, and the configuration does not show that this is another cluster. */
  readonly wouldCover?: true
}

/** How long before its expiry a waiver is reported as expiring. */
const expiryNoticeMs = 7 * dayMs

/** Whether a waiver has expired. */
export const isExpired = ({ expiresAt }: Waiver, now: Instant): boolean =>
  Date.parse(expiresAt) <= Date.parse(now)

/** The state of a waiver that covers findings and is not outgrown. */
export const activeUse = (waiver: Waiver, now: Instant): WaiverUse => {
  const leftMs = Date.parse(waiver.expiresAt) - Date.parse(now)
  if (leftMs > expiryNoticeMs)
    return { waiver, state: 'active', because: `until ${formatUtcMinute(waiver.expiresAt)}` }
  return {
    waiver,
    state: 'expiring',
    because: `expires at ${formatUtcMinute(waiver.expiresAt)}, in ${periodText(leftMs)}`,
  }
}

/** The state of a waiver, based only on its expiry date. */
export const useByClock = (waiver: Waiver, now: Instant): WaiverUse =>
  isExpired(waiver, now)
    ? { waiver, state: 'expired', because: `expired at ${formatUtcMinute(waiver.expiresAt)}` }
    : activeUse(waiver, now)
