import type { Clock } from '../clock.ts'
import type { Report } from '../report/report.ts'
import type { RunResult } from '../run-types.ts'
import { pauseMs } from './backoff.ts'

export interface UntilPassedInput {
  /** A complete run, which the signal can abort. */
  readonly run: (signal: AbortSignal) => Promise<RunResult>
  /** Fires at the deadline or on interruption. */
  readonly signal: AbortSignal
  readonly clock: Clock
  /** Called after each run that did not pass, with whether anything has changed since the previous one. */
  readonly onRun?: (report: Report, moved: boolean) => void
}

/**
 * Repeats runs until the gate passes or the signal fires, and returns the last complete run. Pauses get longer while nothing changes.
 */
export const untilPassed = async ({ run, signal, clock, onRun }: UntilPassedInput): Promise<RunResult> => {
  let last: RunResult | undefined
  let quiet = 0
  for (;;) {
    const result = await run(signal)
    // An aborted run is incomplete, so the previous one is more useful.
    if (signal.aborted) return last ?? result
    if (result.report.gate.passed) return result
    const moved = last === undefined || keyOf(last) !== keyOf(result)
    quiet = moved ? 0 : quiet + 1
    last = result
    onRun?.(result.report, moved)
    await clock.sleep(pauseMs(quiet, clock.random()), signal)
    if (signal.aborted) return last
  }
}

const keyOf = ({ report }: RunResult): string =>
  JSON.stringify([report.gate.reasons, report.cluster.lifecycle.state])
