import type { CallPosition } from './call-position.ts'

/** Calls of one handler that have the same state, and about the same age and duration. Cancelled and scheduled calls are in no group. */
export interface CallGroup {
  readonly service: string
  readonly handler: string
  /** The pin of the calls. Without a pin, it is null, unless their last attempt has failed on an earlier deployment than the latest. */
  readonly deployment: string | null
  readonly state: CallState
  readonly count: number
  /** When the calls arrived, or came due. */
  readonly started: Ages
  /** When they ended, began to fail, or last made progress. A queued call makes progress if its queue does. */
  readonly changed: Ages
  /** Their mean duration so far, with the time in queues. */
  readonly seconds: number
  /** For quick successes of the window whose durations differ: how many took about how long. */
  readonly spread?: readonly (readonly [ms: number, calls: number])[] | undefined
  /** The time since the first failed attempt of any of them. Missing if none was retried. */
  readonly erredSeconds?: number | undefined
  /** The error with which they ended, are retried or paused, or last failed before the service sent anything. */
  readonly error?: CallError | undefined
  /** Set if they were resumed or moved after an error: they wait for the result of their next attempt, or have failed again. */
  readonly resumed?: 'waiting' | 'failed' | undefined
  /** How much of their duration their own timers explain, by the journal of one of them. It is only read for calls that seem late. */
  readonly timerSeconds?: number | undefined
  /** In a sample, how many calls each of these stands for. */
  readonly weight?: number | undefined
  /** The ID of one of the calls. Missing for quick successes. */
  readonly example?: string | undefined
  /** Where `example` is. Only some groups of calls that have been open for a while are looked up. */
  readonly position?: CallPosition | undefined
  /** The service that made the calls. */
  readonly caller?: string | undefined
  /** Set for open calls without a journal retention whose results Restate will keep anyway, as it does for calls from the ingress. */
  readonly keepsOnlyResult?: true | undefined
  /** For queued calls, one of the keys that they wait for, or else the limit that holds them back, as Restate's scheduler names it. */
  readonly lock?: string | undefined
  readonly limit?: string | undefined
}

/** The ages of the oldest and the newest call of a group, in seconds. */
export type Ages = readonly [oldest: number, newest: number]

/**
 * - `failed`: ended with a terminal error, or killed by its retry policy.
 * - `retrying`, `paused`: has failed since its last progress. Calls that an operator has paused without an error are in no group.
 * - `running`: the service has the call. Before Restate 1.8 and with older SDKs, this includes a wait until the call is suspended.
 * - `in-step`: the service reports that it executes a step.
 * - `waiting`: sleeps, or waits for a signal or another call.
 * - `behind-call`, `behind-failure`, `unstarted`: is queued, as in `UnmovedCalls`.
 */
export type CallState =
  | 'succeeded'
  | 'failed'
  | 'retrying'
  | 'paused'
  | 'running'
  | 'in-step'
  | 'waiting'
  | 'behind-call'
  | 'behind-failure'
  | 'unstarted'

/** The error of one call in a group. */
export interface CallError {
  /** The status code that the handler has chosen; 500 for all other errors. */
  readonly status: number
  /** The error code of Restate, for example `RT0010`. Terminal errors have none. */
  readonly code?: string | undefined
  /** Its first line, which can contain payload. */
  readonly reason: string
  /** The name of the step that threw it, for open calls. It can contain payload. */
  readonly step?: string | undefined
  /** Within a snapshot, errors that begin with the same words have the same number. */
  readonly kind: number
}
