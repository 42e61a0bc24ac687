import type { Calls } from './services.ts'

/** The open calls that other open calls have made or sent. A kill of a call also ends these. */
export interface ChildCalls {
  readonly parents: readonly ParentCalls[]
  /** The services whose children were not counted, because none of their calls fails or is late, or because there are too many. */
  readonly uncounted: readonly string[]
}

/** Calls with the same handler, deployment and status that have open children. The numbers include the children of children. */
export interface ParentCalls extends Calls {
  /** `invoked` stands for `ready`, `running` and `backing-off`. */
  readonly status: 'invoked' | 'suspended' | 'paused'
  /** The delayed sends that are not due yet. */
  readonly delayedSends: number
  /** The one-way calls and the awaited calls. */
  readonly otherCalls: number
}
