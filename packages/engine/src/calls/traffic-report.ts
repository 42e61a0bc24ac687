import type { CallPosition } from '@restate-preflight/core/model'

/** The calls of the last `windowSeconds`, and all open calls. Cancelled calls and those scheduled for later are not counted. */
export interface TrafficReport {
  readonly windowSeconds: number
  /** The time that each point of a series covers. */
  readonly stepSeconds: number
  /** The number of handlers, also of those that are not listed. */
  readonly handlerCount: number
  /** The worst first. The report of `check` lists at most 200. */
  readonly handlers: readonly HandlerTraffic[]
  /** The sums of all handlers of each service, the worst first. The report of `check` lists at most 100. */
  readonly services: readonly ServiceTraffic[]
}

/**
 * - `outage`: calls fail, are stuck or are slow, and `check` reports it.
 * - `doubt`: there are calls, but they do not show that the code works.
 * - `fine`: the calls do as well as usual.
 * - `idle`: no call was seen.
 */
export type TrafficState = 'outage' | 'doubt' | 'fine' | 'idle'

/** The calls of a service. It has the state of its worst handler. */
export interface ServiceTraffic extends JudgedCalls {
  /** Its latest revision; null if it is no longer registered. */
  readonly revision: number | null
  /** The URL or ARN of that revision, without credentials; null if it is not known. */
  readonly address: string | null
}

/** What services and handlers have in common. */
export interface JudgedCalls extends CallFigures {
  readonly service: string
  readonly state: TrafficState
  /** For an outage or a doubt, what was seen, as a clause: `all calls to Cart/add fail`. */
  readonly problem: string | null
}

/** The calls of a handler. */
export interface HandlerTraffic extends JudgedCalls {
  readonly handler: string
  /** False if Restate keeps no ended calls of this handler, so that only open calls can be counted. Without a journal retention, it may keep only those from the ingress. */
  readonly isRetained: boolean
  /** Up to 3 kinds of errors, the most frequent first. */
  readonly errors: readonly FrequentError[]
  /** Up to 3 places at which the open calls are. Only for an outage or a doubt. */
  readonly openCalls?: readonly CallsAt[]
  /** Missing if Restate retains no call of the handler. */
  readonly reasoning?: Reasoning
}

/** How the calls of a handler were judged. */
export interface Reasoning {
  /** The name of the deciding rule, and what it says. */
  readonly rule: string
  readonly ruleText: string
  readonly baseline: CallBaseline
  /** The present share of each bad result, such as `failed` or `late`, even if it is usual. Missing if there is none. */
  readonly ongoing?: Readonly<Record<string, number>>
}

/** The ordinary calls that a handler is compared with. */
export interface CallBaseline {
  /** Their number, which is 0 without a past. */
  readonly calls: number
  /** The time from the first to the last of them. */
  readonly seconds: number
  /** The share of them with an error, from 0 to 1. */
  readonly failingShare: number
  /** The time within which 9 of 10 succeed; below 500 ms, it is closer to their mean. Null if it is not known. */
  readonly p90Ms: number | null
  /** The duration from which a call is late; null if there is no such limit. */
  readonly lateMs: number | null
}

/** Counts and durations of calls. */
export interface CallFigures {
  /** The calls that have ended within the window, and the open calls. */
  readonly calls: number
  /** The calls that have ended with an error, or are retried or paused after an error. */
  readonly failed: number
  readonly open: number
  /** The approximate median duration of the calls that succeeded, with their time in queues; null if none did. */
  readonly medianMs: number | null
  /** Their approximate 90th percentile. */
  readonly p90Ms: number | null
  /** The calls of the series, divided by the minutes of the window. */
  readonly perMinute: number
  /** Whether the figures are estimated, from a sample or from the sums in an old snapshot. `open` is always counted. */
  readonly isEstimate: boolean
  /** Null without calls. */
  readonly series: CallSeries | null
}

/** The window in steps, the oldest first. A call counts at its end, or at its start while it is open. Older steps are smoothed. */
export interface CallSeries {
  readonly calls: readonly number[]
  readonly failed: readonly number[]
  readonly medianMs: readonly (number | null)[]
}

/** Errors that begin with the same words. */
export interface FrequentError {
  /** The first line of one of them. It can contain payload. */
  readonly text: string
  readonly calls: number
  /** How many of these calls are still retried or paused. */
  readonly open: number
  /** The ID of one of the calls. */
  readonly example: string | null
}

/** Open calls at the same place. */
export interface CallsAt {
  /** The position of the oldest call; null if it was not read. */
  readonly position: CallPosition | null
  readonly calls: number
  /** Whether only some calls were looked up. */
  readonly isEstimate: boolean
  readonly oldestSeconds: number
  /** The ID of one of the oldest calls. */
  readonly example: string | null
}
