/**
 * A derived fact is undecided until a later snapshot shows whether something is stuck or only busy.
 * @packageDocumentation
 */

import { errorRecord, type ErrorRecord, type Fact, type Snapshot } from '@restate-preflight/core'
import { errorCodes } from '@restate-preflight/core/host'

/** A snapshot to compare with. */
export interface OtherSnapshot {
  readonly snapshot: Snapshot
  /** Whether what has not moved between both snapshots is stuck. Otherwise, the snapshot can only show progress. */
  readonly isConclusive: boolean
}

/** A derived fact that the snapshots so far cannot decide. A run then reads again. */
export const askForRecheck = (
  { endedAt }: Snapshot,
  message: string,
  target: string | null = null,
): Fact<never> => ({
  status: 'unavailable',
  error: errorRecord(code, { target, message }),
  askedAt: endedAt,
  gaveUpAt: endedAt,
})

/** Whether a later snapshot can remove this error. */
export const needsRecheck = (error: Pick<ErrorRecord, 'code'>): boolean => error.code === code

const code = errorCodes.stuckOrBusy
