import { type Decide, done, type Moment, type Next } from '../drive/decide.ts'
import { repeatUntil } from '../drive/repeat-until.ts'
import type { Timeline } from '../drive/timeline.ts'
import type { Report } from '../report/report.ts'
import type { RunResult } from './run-types.ts'

/** The progress that is shown during the pause after an attempt that did not pass. */
export interface NotPassed {
  readonly kind: 'not-passed'
  readonly report: Report
  /** Whether anything has changed since the previous attempt. */
  readonly hasChanged: boolean
}

/**
 * The `Decide` function of `gate --wait`, which returns either the result or the next read. It repeats attempts until the gate passes or
 * the run is aborted, and ends with the last complete attempt. Pauses get longer while nothing changes.
 */
export const untilPassed = <Result extends RunResult, Progress>(
  newAttempt: () => Decide<Result, Progress>,
  attemptTimeoutMs: number,
): Decide<Result, Progress | NotPassed> =>
  repeatUntil<Result, Progress | NotPassed>({
    attempt: (previous) => {
      const attempt = newAttempt()
      return (timeline, now) => {
        const next = decideWithDeadline(timeline.startedMs + attemptTimeoutMs, attempt, timeline, now)
        // An aborted attempt is incomplete, so the previous one is more useful.
        const isIncomplete = next.kind === 'done' && now.isAborted && next.result.report.run.aborted
        return isIncomplete && previous !== undefined ? done(previous.result) : next
      }
    },
    isDone: ({ report }) => report.gate.passed,
    stateOf: ({ report }) => [report.gate.reasons, report.cluster.lifecycle.state, listErrorCodes(report)],
    progressOf: ({ report }, { hasChanged }) => ({ kind: 'not-passed', report, hasChanged }),
  })

/** The same checks can stay unknown for a new reason. */
const listErrorCodes = ({ checks }: Report): readonly string[] => [
  ...new Set(checks.flatMap(({ unknown }) => unknown.map(({ error }) => error.code))),
]

/** Asks the attempt what to do next. If it needs a read for which there is no time, it is aborted, and so has to return a result. */
const decideWithDeadline = <Result, Progress>(
  deadlineMs: number,
  attempt: Decide<Result, Progress>,
  timeline: Timeline,
  now: Moment,
): Next<Result, Progress> => {
  // An attempt that needs no more reads is complete, even if the run was aborted after its last read.
  const wasLastReadAborted = timeline.reads.at(-1)?.isCutShort ?? false
  const next = attempt(timeline, { ...now, isAborted: wasLastReadAborted })
  if (next.kind === 'done') return next
  const isOutOfTime = now.isAborted || Math.max(next.atMs ?? 0, now.nowMs) >= deadlineMs
  return isOutOfTime ? attempt(timeline, { ...now, isAborted: true }) : { ...next, deadlineMs }
}
