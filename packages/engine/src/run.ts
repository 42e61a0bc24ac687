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
import { mayBeWaivedBy } from './waive/waiver.ts'

/** One run: snapshot → judged → confirmed → waived → report. */
export const runChecks = async (input: RunInput): Promise<RunResult> => {
  const { source, plan, policy, signal, waivers, tool, also = [], clock = systemClock, settleMs = 0 } = input
  const compared = new Set<string>()
  const planned = plan.planned.map((each) => notingPrevious(each, compared))

  // Settles, judges and confirms. These steps start again if the cluster changes in the meantime.
  const { snapshot, lifecycle, checks, earlier, rereads } = await observe({
    ...{ source, signal, clock, settleMs, onSettling: input.onSettling, onWait: input.onWait },
    needs: [...everyRunReads, ...neededFacts(planned.map(({ check }) => check)), ...also],
    checksFor: (current) => checksFor(planned, current),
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
