/**
 * Sets of calls, which `calls --ids` lists. Restate's CLI only selects by ID or by target, and a target includes healthy calls.
 * @packageDocumentation
 */

import type { Command } from '../steps/command.ts'
import type { CallPosition, Calls, Instant, InvocationStatus } from '../model/index.ts'

/** The calls that a step is about. */
export type CallSelection = CallList | CallQuery

/** Calls by their IDs. */
export interface CallList {
  readonly ids: readonly string[]
  /** The statuses that they have, if known. Steps that no such call needs are left out. */
  readonly statuses?: readonly InvocationStatus[]
}

/** The calls whose IDs a command prints. */
export interface ListedCalls extends Pick<CallList, 'statuses'> {
  readonly listedBy: Command
}

/** Calls by conditions, for any number of them. The query runs when the user runs the command. */
export interface CallQuery {
  /** A call must be in one of them. Entries of `facts.invocations` and `facts.failingCalls` can be passed as they are. */
  readonly places: readonly CallPlace[]
  /** Default: all open calls, or with `failing`, those that are retried or paused. */
  readonly statuses?: readonly InvocationStatus[]
  /** Only calls that have failed since their last progress, as `facts.failingCalls` counts them. */
  readonly failing?: boolean
  /** With `failing`: the codes that their last error may have. Null stands for no code, and for a pause by an operator. */
  readonly codes?: readonly (string | null)[]
  /**
   * The time of the server when the calls were counted. Calls that were created or began to fail later are left out. Failing calls that
   * were paused later, and with `idleSince`, calls that were suspended later, keep the status that they had.
   */
  readonly asOf?: Instant | null | undefined
  /** In a command, and without `asOf`: only calls that are this old when it runs. */
  readonly ageSeconds?: number
  /** Only calls that were created or began to fail after this time. */
  readonly after?: Instant | undefined
  /** Only calls whose time of creation has not come yet when the query runs, because a clock was ahead. */
  readonly fromFuture?: boolean
  /** Only calls that have made no progress since this time. A suspension counts as progress, unless it comes after `asOf`. */
  readonly idleSince?: Instant | undefined
  /** Only calls that have made no progress for this long when the query runs. */
  readonly idleSeconds?: number
  /** Leaves out running calls that only wait, for example for a sleep. Needs Restate 1.7. */
  readonly withoutWaiting?: boolean
  /** With `withoutWaiting`: keeps calls that still show a wait, although its result has arrived. */
  readonly withEndedWaits?: boolean
  /** With `failing`: leaves out paused calls that show no error, as after a pause by an operator. */
  readonly withError?: boolean
  /** Only calls that are pinned to this service protocol, or to an older one. */
  readonly maxProtocol?: number
  /** Only calls whose handler and service protocol the latest deployment of their service has when the query runs. */
  readonly movable?: boolean
  /** Only calls whose journals have nothing but their input and reads of state. */
  readonly withoutSteps?: boolean
  /** Only calls that lock a key, and wait for a call that needs it. */
  readonly deadlocked?: boolean
  /** The same calls after a step has paused them. Conditions on their status or progress need the pause of `changeCalls`, which saves their IDs. */
  readonly afterPause?: boolean
}

/** Where calls are. A field that is missing matches all calls. */
export interface CallPlace {
  readonly service?: string
  readonly handler?: string
  /** The deployment that the calls are pinned to; null for those without a pin. */
  readonly deployment?: string | null
  /** The ID of a single call. */
  readonly call?: string
}

/** Reads single calls from a cluster. Its methods reject with a `PreflightError`. */
export interface CallReader extends Disposable {
  /** All selected calls, the oldest first. */
  readonly list: (
    selection: CallQuery,
  ) => Promise<readonly { readonly id: string; readonly ageSeconds: number }[]>
  /** The IDs of the open calls that these calls have made or sent, directly or through others. */
  readonly children: (ids: readonly string[]) => Promise<readonly string[]>
  /** Where these calls are, unless they have ended. */
  readonly positions: (ids: readonly string[]) => Promise<ReadonlyMap<string, CallPosition>>
  /** The handlers, keys and last errors of these calls, unless they have ended. */
  readonly describe: (ids: readonly string[]) => Promise<readonly DescribedCall[]>
  /** Where the last errors of these calls were thrown, as far as Restate has recorded it. */
  readonly origins: (
    ids: readonly string[],
  ) => Promise<ReadonlyMap<string, Pick<CallPosition, 'name' | 'thrownAt'>>>
}

/** An open call, as a summary shows it. */
export interface DescribedCall {
  readonly service: string
  readonly handler: string
  /** Its key, unless it still waits for its turn. */
  readonly key?: string | undefined
  /** Restate's code and the text of the last error since its last progress. */
  readonly code?: string | undefined
  readonly reason?: string | undefined
}

/** The statuses of calls that Restate is executing or retrying. They can be paused, and must be before they can move. */
export const invokedStatuses: readonly InvocationStatus[] = ['ready', 'running', 'backing-off']

/** The calls of these groups, which `query` must describe. A single call is selected by its ID, for either purpose. */
export const selectionOf = (
  groups: readonly (Pick<Calls, 'count' | 'example'> &
    Partial<Calls> & { readonly ids?: readonly string[] })[],
  query: CallQuery,
  _purpose?: 'move' | 'end',
): CallSelection => {
  const [only, ...others] = groups
  if (only?.count !== 1 || others.length > 0) return query
  return { ids: [only.example], ...(query.statuses && { statuses: query.statuses }) }
}

/** A text as a literal of SQL. */
export const sqlText = (text: string): string => `'${text.replaceAll("'", "''")}'`
