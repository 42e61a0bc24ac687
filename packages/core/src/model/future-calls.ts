import type { Instant } from './scalar.ts'
import type { Calls } from './services.ts'

/** Calls that were created while the clock of a node was ahead. Restate's scheduler does not run a call before the time of its creation. */
export interface FutureCalls extends Calls {
  /** When the last of them goes on, and the time until then. */
  readonly dueAt: Instant
  readonly dueInSeconds: number
  /** Whether they have started. Those of exclusive handlers then hold their keys. */
  readonly haveStarted: boolean
  /** The number of later calls that wait for their keys. */
  readonly queued: number
  /** Set if Restate would not keep the journal of one of them after its end, so that it cannot be restarted. */
  readonly lacksJournal?: true
}

/** Creation times that are at most this far ahead can come from the usual differences between the clocks of nodes. */
export const clockToleranceSeconds = 30
