import { pauseMs, type Streak, streakAfter } from './backoff.ts'
import type { Decide, Moment } from './decide.ts'

/** What to repeat, and for how long. An attempt is the reads that lead to one result. */
export interface Repetition<Result, Progress> {
  /** Creates the decision of an attempt. One that is cut short can end the wait by returning the previous result itself. */
  readonly attempt: (previous: PreviousAttempt<Result> | undefined) => Decide<Result, Progress>
  readonly isDone: (result: Result, now: Moment) => boolean
  /** When the last attempt starts. Default: attempts continue until the run is aborted. */
  readonly untilMs?: number
  /** What to show during the pause after a result. */
  readonly progressOf: (
    result: Result,
    wait: { readonly leftMs: number; readonly hasChanged: boolean },
  ) => Progress
  /** The part of a result whose change makes the pauses short again. Default: they only grow. */
  readonly stateOf?: (result: Result) => unknown
}

export interface PreviousAttempt<Result> {
  readonly result: Result
  /** When the pause after it ends. */
  readonly pausedUntilMs: number
}

/** Repeats attempts with growing pauses until one is done, the time is over or the run is aborted. Ends with the result of the last one. */
export const repeatUntil = <Result, Progress>(
  repetition: Repetition<Result, Progress>,
): Decide<Result, Progress> => {
  const { attempt, isDone, untilMs = Infinity, progressOf, stateOf = () => null } = repetition
  const repeating =
    (
      decide: Decide<Result, Progress>,
      before?: { result: Result; streak: Streak },
    ): Decide<Result, Progress> =>
    (timeline, now) => {
      const next = decide(timeline, now)
      if (next.kind === 'read')
        return { ...next, handOver: next.handOver && repeating(next.handOver, before) }
      const { result } = next
      const leftMs = untilMs - now.nowMs
      if (now.isAborted || leftMs <= 0 || result === before?.result || isDone(result, now)) return next

      const streak = streakAfter(before?.streak, stateOf(result))
      const restMs = pauseMs(streak.unchangedCount, now.random)
      const atMs = now.nowMs + Math.min(restMs, leftMs)
      const handOver = repeating(attempt({ result, pausedUntilMs: atMs }), { result, streak })
      const first = handOver({ startedMs: atMs, reads: [] }, now)
      if (first.kind === 'done') return first
      const progress = progressOf(result, { leftMs, hasChanged: streak.unchangedCount === 0 })
      return { ...first, atMs, progress, handOver }
    }
  return repeating(attempt(undefined))
}
