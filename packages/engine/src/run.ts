import { setImmediate } from 'node:timers/promises'
import { neededFacts } from '@restate-preflight/core/host'
import { abortCause } from './abort-cause.ts'
import { systemClock } from './clock.ts'
import { observe } from './observe.ts'
import { notingPrevious, recordingOf, wholeRun } from './recording.ts'
import { buildReport } from './report/build-report.ts'
import { skipped } from './report/judged-check.ts'
import type { RunInput, RunResult } from './run-types.ts'
import { checksFor } from './select/plan.ts'
import { everyRunReads } from './source.ts'
import { untilPassed } from './wait/until-passed.ts'
import { mayBeWaivedBy } from './waive/waiver.ts'

/** Checks a cluster once, or until the gate passes. */
export const runChecks = (input: RunInput): Promise<RunResult> => {
  if (input.untilPassed === undefined) return runOnce(input)
  const { attemptMs, onNotPassed } = input.untilPassed
  return untilPassed({
    run: (signal) => {
      const limit = new AbortController()
      const timer = setTimeout(() => limit.abort('deadline'), attemptMs)
      return runOnce({ ...input, signal: AbortSignal.any([signal, limit.signal]) }).finally(() =>
        clearTimeout(timer),
      )
    },
    signal: input.signal,
    clock: input.clock ?? systemClock,
    onRun: onNotPassed,
  })
}

/** One run: snapshot → judged → confirmed → waived → report. */
const runOnce = async (input: RunInput): Promise<RunResult> => {
  const { source, plan, policy, signal, waivers, tool, also = [], clock = systemClock, settleMs = 0 } = input
  const compared = new Set<string>()
  const planned = plan.planned.map((each) => notingPrevious(each, compared))

  // Settles, judges and confirms. These steps start again if the cluster changes in the meantime.
  const { snapshot, lifecycle, checks, earlier, rereads } = await observe({
    ...{ source, signal, clock, settleMs, onSettling: input.onSettling, onWait: input.onWait },
    needs: [...everyRunReads, ...neededFacts(planned.map(({ check }) => check)), ...also],
    checksFor: (current) => checksFor(planned, current),
    onPause: input.onPause,
    mode: input.confirm,
    failOn: policy.failOn,
    mayBeExcused: mayBeWaivedBy(waivers?.waivers ?? []),
  })
  // Node.js reports unhandled rejections after all microtasks. A check that reports a finding too late must not pass before that.
  await setImmediate()

  // Waives, grades and applies the gate.
  const report = buildReport({
    ...{ tool, policy, lifecycle, waivers, nowMs: clock.now() },
    run: { id: input.runId, profile: input.profile, cluster: input.cluster, abortedBy: abortCause(signal) },
    snapshot: wholeRun(snapshot, [...earlier, ...rereads]),
    checks: [...checks, ...plan.left.map(({ check, reason }) => skipped(check, reason))],
  })
  return { report, recording: recordingOf(snapshot, rereads, compared) }
}
