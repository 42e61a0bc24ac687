import { type Decide, done, type Moment, type Next } from '../drive/decide.ts'
import type { Timeline } from '../drive/timeline.ts'
import type { Report } from '../report/report.ts'
import type { RunResult } from '../run/run-types.ts'
import { pauseMs, type Streak, streakAfter } from './backoff.ts'

/** The pause after an attempt that did not pass. */
export interface NotPassed {
  readonly kind: 'not-passed'
  readonly report: Report
  /** Whether anything has changed since the previous attempt. */
  readonly hasChanged: boolean
}

/**
 * The decision of `gate --wait`: repeats attempts of at most `attemptMs` until the gate passes or the run is aborted, and ends with the last
 * complete one. Pauses get longer while nothing changes.
 */
export const untilPassed = <Progress>(
  newAttempt: () => Decide<RunResult, Progress>,
  attemptMs: number,
  last?: { readonly result: RunResult; readonly streak: Streak },
): Decide<RunResult, Progress | NotPassed> => {
  const attempt = newAttempt()
  return (timeline, now) => {
    const next = within(timeline.startedMs + attemptMs, attempt, timeline, now)
    if (next.kind === 'read') return next
    const { result } = next
    const { gate, cluster, run } = result.report
    // An aborted attempt is incomplete, so the previous one is more useful.
    if (now.isAborted) return done(run.aborted ? (last?.result ?? result) : result)
    if (gate.passed) return next
    const streak = streakAfter(last?.streak, [gate.reasons, cluster.lifecycle.state])
    const atMs = now.nowMs + pauseMs(streak.unchangedCount, now.random)
    const handOver = untilPassed(newAttempt, attemptMs, { result, streak })
    const first = handOver({ startedMs: atMs, reads: [] }, now)
    if (first.kind === 'done') return first
    return {
      ...first,
      atMs,
      progress: { kind: 'not-passed', report: result.report, hasChanged: streak.unchangedCount === 0 },
      handOver,
    }
  }
}

/** An attempt that needs no more reads is complete, even if the run was aborted afterwards. */
const within = <Progress>(
  deadlineMs: number,
  attempt: Decide<RunResult, Progress>,
  timeline: Timeline,
  now: Moment,
): Next<RunResult, Progress> => {
  const next = attempt(timeline, { ...now, isAborted: timeline.reads.at(-1)?.isCutShort ?? false })
  if (next.kind === 'done') return next
  const isOver = now.isAborted || Math.max(next.atMs ?? 0, now.nowMs) >= deadlineMs
  return isOver ? attempt(timeline, { ...now, isAborted: true }) : { ...next, deadlineMs }
}
