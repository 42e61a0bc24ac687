import type { ReadRequest, Timeline } from './timeline.ts'

/**
 * A pure function that returns the result for the reads so far, or the read that it needs next. It must return a result once the run
 * is aborted and the timeline has a read. `Progress` is what the terminal shows until the next read.
 */
export type Decide<Result, Progress = never> = (timeline: Timeline, now: Moment) => Next<Result, Progress>

/** Everything besides the reads that a decision may depend on. */
export interface Moment {
  readonly nowMs: number
  /** Whether the run was interrupted or has reached its deadline. */
  readonly isAborted: boolean
  /** The signal that aborted the run, if it was not its deadline. */
  readonly interruptedBy?: 'SIGINT' | 'SIGTERM' | undefined
  /** False for a recording: waiting does not change its snapshots. */
  readonly isLive: boolean
  /** From 0 to 1, for the jitter of pauses. */
  readonly random: number
}

export type Next<Result, Progress = never> = Done<Result> | NextRead<Result, Progress>

export interface Done<Result> {
  readonly kind: 'done'
  readonly result: Result
}

export interface NextRead<Result, Progress = never> {
  readonly kind: 'read'
  readonly request: ReadRequest
  /** When to read. Default: immediately. */
  readonly atMs?: number | undefined
  /** When to cut the read short. Default: when the run is aborted. */
  readonly deadlineMs?: number | undefined
  readonly progress?: Progress | undefined
  /** The decision that takes over, on a new timeline that starts with this read. A long wait uses it to release its snapshots. */
  readonly handOver?: Decide<Result, Progress> | undefined
}

/** Ends a run with this result. */
export const done = <Result>(result: Result): Done<Result> => ({ kind: 'done', result })
