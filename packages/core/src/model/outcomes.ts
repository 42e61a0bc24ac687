import type { CallGroup } from './call-groups.ts'
import type { Instant } from './scalar.ts'

/** How calls end, counted by the server. Without a retention, calls between services leave no trace, so a missing handler was not seen, whether or not it works. */
export interface CallOutcomes {
  /** The time of the server, from which all ages are measured; null if it has no calls at all. */
  readonly now: Instant | null
  /** The length of the period that `recent` covers. */
  readonly windowSeconds: number
  /** The calls by handler, state, age and duration. Missing in snapshots of older versions. */
  readonly groups?: readonly CallGroup[]
  /** Set if Restate retains too many calls to read them all. The groups then have the calls of the sample, and `handlers` has estimates. */
  readonly sample?: { readonly calls: number; readonly retained: number }
  /** Sums for the handlers with calls that have ended, are retried or have not moved. */
  readonly handlers: readonly HandlerOutcomes[]
  /** The steps that have failed in calls which then succeeded. Only `verify` reads them. */
  readonly failedSteps?: readonly FailedStep[]
  /** Missing if there are none, and in snapshots of older versions. */
  readonly stoppedLoops?: readonly StoppedLoops[]
  /** Who made the open calls of each handler. Missing if there are none, and in snapshots of older versions. */
  readonly openCallers?: readonly Pick<HandlerOutcomes, 'service' | 'handler' | 'callers'>[]
}

/** Loops of one handler, in which each call sends the next with a delay. Their last calls have failed with the same status code. */
export interface StoppedLoops {
  readonly service: string
  readonly handler: string
  /** An object has a loop for each key. */
  readonly count: number
  readonly status: number
  /** The ID, the key and the error of one of these calls. The key and the error can contain payload. */
  readonly example: string
  readonly objectKey?: string
  readonly reason: string
  /** The time since the last of them failed. */
  readonly seconds: number
}

/** A step that has failed since a release, by a sample of the journals of successful calls. */
export interface FailedStep {
  readonly service: string
  readonly handler: string
  /** The name of the step, and the first line of one of its errors. Both can contain payload. */
  readonly step: string
  readonly reason: string
  /** The status code of that error. */
  readonly status: number
  /** The calls in the sample, and those in which the step has failed. */
  readonly before: { readonly calls: number; readonly failed: number }
  readonly after: { readonly calls: number; readonly failed: number }
}

/** The calls of one handler on one deployment. */
export interface HandlerOutcomes {
  readonly service: string
  readonly handler: string
  /** Null for calls that were not pinned to a deployment: they have not started, or have failed before their first step. */
  readonly deployment: string | null
  /** The calls that have ended within the window. */
  readonly recent: EndedCalls
  /** All ended calls that Restate retains, by default those of one day. */
  readonly retained: EndedCalls
  /** The time since the last success; null if none is retained. */
  readonly lastSuccessSeconds: number | null
  /** The calls that have failed for good since the last success; null if there are none. */
  readonly failedInARow: FailedInARow | null
  /** How many retained successes took at least each of `durationSteps`, with their time in queues. */
  readonly slowSuccesses: readonly number[]
  /** The number of open calls that have failed, and are retried or paused. `facts.failingCalls` has their errors. */
  readonly retried: number
  /** Of the period from 30 to 10 s ago: the calls that succeeded in it, and those that began to fail in it and still fail. */
  readonly lately: { readonly succeeded: number; readonly retried: number }
  /**
   * Open calls without progress for at least 2 s, grouped by state and age. Calls that sleep or wait for a signal or another call are not
   * among them. Empty for a handler that has succeeded within this time.
   */
  readonly unmoved: readonly UnmovedCalls[]
  /** Who made the retained calls. */
  readonly callers: readonly Caller[]
}

/** The durations in `slowSuccesses`, in seconds. */
export const durationSteps: readonly number[] = [2, 10, 30, 120, 600, 3_600, 86_400]

/** Calls that have ended, by their result. */
export interface EndedCalls {
  readonly succeeded: number
  /** With a terminal error, or killed by their retry policy. */
  readonly failed: number
  /** Cancelled, or killed by an operator. */
  readonly cancelled: number
}

/** Calls that have failed for good, without a success between them. */
export interface FailedInARow {
  readonly count: number
  /** The time since the first and since the last of them. */
  readonly firstSeconds: number
  readonly lastSeconds: number
  /** The first line of one of the last errors, with its status code: `[500] out of stock`. It can contain payload. */
  readonly reason: string
  /** The ID of one of the last calls. */
  readonly example: string
}

/** Open calls that have made no progress for about the same time. A queue makes progress if the call at its head does. */
export interface UnmovedCalls {
  /**
   * - `running`: the service has the call, and sends nothing. Before Restate 1.8 and with older SDKs, this includes calls that have just
   *   begun to sleep or wait.
   * - `behind-call`: it waits for a key that a running or suspended call holds, or that is passing to the next call.
   * - `behind-failure`: it waits for a key that a call holds that is retried, paused or does not start.
   * - `unstarted`: no call holds its key, but it does not start.
   */
  readonly state: 'running' | 'behind-call' | 'behind-failure' | 'unstarted'
  readonly count: number
  /** The shortest and the longest time without progress. */
  readonly minIdleSeconds: number
  readonly maxIdleSeconds: number
  /** The ID of one of these calls. */
  readonly example: string
}

/** A source of calls. */
export interface Caller {
  /** `other`: for example, an operator has restarted the calls. */
  readonly kind: 'ingress' | 'service' | 'subscription' | 'other'
  /** The name of the service or the ID of the subscription; otherwise null. */
  readonly name: string | null
  readonly count: number
  /** The time since its last call ended; in `openCallers`, since it made its last call. */
  readonly lastSeconds: number
}

/** When the calls of some handlers are an outage, from the setting `outages`. */
export interface OutageLimit {
  /** Null for all services, or all handlers of the service. */
  readonly service: string | null
  readonly handler: string | null
  /** Whether these calls are never an outage. */
  readonly isOff?: boolean
  /** How long calls must fail or stand still. */
  readonly seconds?: number
  /** How many calls must. */
  readonly calls?: number
  /** The status codes of errors that are intended. */
  readonly codes?: readonly number[]
  /** The share of calls that may fail or be late, from 0 to 1. */
  readonly failingShare?: number
  /** The duration from which a call is late. */
  readonly durationSeconds?: number
}
