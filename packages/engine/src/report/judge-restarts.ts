/**
 * The answer to "may a node restart?". `can-i`, `plan`, the guard, the gate and the advice of every report take it from here.
 * @packageDocumentation
 */

import type { ErrorRecord } from '@restate-preflight/core'
import type { FailOnUnknown } from '@restate-preflight/core/host'
import { findComparisonError } from '../select/ban-history.ts'
import type { RestartBan } from './restart-ban.ts'

/** The part of a ban that a saved report still has. */
export type BanChecks = Pick<RestartBan, 'checks' | 'unwaived' | 'isConfirmed'>

/** What a search for reasons against restarts has found, and what it may have missed. */
export interface RestartEvidence<Ban extends BanChecks = RestartBan> {
  readonly ban: Ban | null
  readonly gaps: readonly RestartGap[]
}

/** A reason why a ban may have been missed. A saved report does not have the error of a check. */
export type RestartGap =
  | { readonly cause: 'no-result'; readonly check: string; readonly error?: ErrorRecord }
  | { readonly cause: 'not-run'; readonly check: string }
  | { readonly cause: 'history'; readonly error: ErrorRecord; readonly isUnreadable?: true | undefined }

/** All that a user can accept. Each command passes those that the manual gives it. */
export interface Acceptance {
  /** The words of `--accept`, or of the annotation for the guard. */
  readonly accept?: readonly string[] | undefined
  /** Whether a waiver lifts the ban of its finding. */
  readonly obeysWaivers?: boolean
  /** The IDs of the checks that `--skip` or the profile leaves out. */
  readonly skipped?: readonly string[] | undefined
  readonly failOnUnknown?: FailOnUnknown
  readonly requireHistory?: boolean | undefined
}

/** Has only the ban and the gaps that are not accepted. An unconfirmed ban forbids restarts too, but may be over in seconds. */
export type RestartAnswer<Ban extends BanChecks = RestartBan> = {
  readonly gaps: readonly RestartGap[]
  /** Whether the gaps also concern a node that is down. It loads the metadata when it starts, with any damage that the history would show. */
  readonly isStartUnknown: boolean
} & (
  | { readonly answer: 'ban' | 'unconfirmed-ban'; readonly ban: Ban; readonly forbiddenBy: readonly string[] }
  | { readonly answer: 'unknown' | 'none' }
)

/** The word of `--accept` that goes ahead without the history. */
export const acceptsNoHistory = 'no-history'

/** The word of `--accept` that overrides the ban of a check. */
export const nameBanToAccept = (check: string): string => `check:${check}`

/** A ban comes before a gap, and the answer is `none` only if neither is left. */
export const judgeRestarts = <Ban extends BanChecks>(
  { ban, gaps: all }: RestartEvidence<Ban>,
  accepted: Acceptance,
): RestartAnswer<Ban> => {
  const gaps = all.filter((gap) => !isGapAccepted(gap, accepted))
  const open = { gaps, isStartUnknown: gaps.some(({ cause }) => cause === 'history') }
  const forbiddenBy = ban === null ? [] : listOpenBans(ban, accepted)
  if (ban !== null && forbiddenBy.length > 0)
    return { ...open, answer: ban.isConfirmed ? 'ban' : 'unconfirmed-ban', ban, forbiddenBy }
  return { ...open, answer: gaps.length > 0 ? 'unknown' : 'none' }
}

/** Whether no node may stop. */
export const isForbidden = <Ban extends BanChecks>(
  restarts: RestartAnswer<Ban>,
): restarts is Extract<RestartAnswer<Ban>, { readonly ban: Ban }> =>
  restarts.answer === 'ban' || restarts.answer === 'unconfirmed-ban'

const listOpenBans = (
  { checks, unwaived }: BanChecks,
  { accept = [], skipped = [], obeysWaivers = false }: Acceptance,
): readonly string[] =>
  (obeysWaivers ? unwaived : checks).filter(
    (check) => !accept.includes(nameBanToAccept(check)) && !skipped.includes(check),
  )

const isGapAccepted = (
  gap: RestartGap,
  { accept = [], skipped = [], failOnUnknown, requireHistory }: Acceptance,
): boolean => {
  switch (gap.cause) {
    case 'no-result':
      return failOnUnknown === 'never' || skipped.includes(gap.check)
    case 'not-run':
      return skipped.includes(gap.check)
    case 'history':
      return accept.includes(acceptsNoHistory) || findComparisonError(gap, requireHistory) === null
  }
}
