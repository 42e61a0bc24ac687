import { neededFacts, trimsAtOnce } from '@restate-preflight/core/host'
import { facts } from '@restate-preflight/core'
import { abortCause } from '../abort-cause.ts'
import { systemClock } from '../clock.ts'
import { decideRun, type RunProgress } from './decide/decide-run.ts'
import { type Decide, done } from '../drive/decide.ts'
import { drive } from '../drive/drive.ts'
import { repeatAfterStrayError } from '../judge/stray-errors.ts'
import type { PlannedCheck } from '../select/plan.ts'
import { listChecksToRun, listFactsForAdvice, mayNeedRestart } from './ban-search.ts'
import { notingPrevious, buildRecording } from './recording.ts'
import { type EndedRun, reportRun } from './report-run.ts'
import type { RunInput, RunResult } from './run-types.ts'
import { everyRunReads } from '../source.ts'
import { type NotPassed, untilPassed } from './until-passed.ts'
import { mayBeWaivedBy } from '../waive/waiver.ts'
import { withMemberReads } from './member-reads.ts'

/** Checks a cluster once, or until the gate passes. */
export const runChecks = (input: RunInput): Promise<RunResult> =>
  repeatAfterStrayError(input.plan.planned, () => run(input))

const run = async (input: RunInput): Promise<RunResult> => {
  const { source, signal, clock = systemClock } = input
  const decide =
    input.untilPassed === undefined
      ? decideReport(input)
      : untilPassed(() => decideReport(input), input.untilPassed.attemptTimeoutMs)
  const watchesUploads = input.plan.planned.some(
    ({ check }) => check.tags.includes('snapshots') && neededFacts([check]).includes(facts.memberReads),
  )
  const isCompared = input.policy.gate === 'maintenance'
  const { report, recording, ended } = await drive<Attempt, RunProgress | NotPassed>(decide, {
    source: withMemberReads(source, clock, { continues: input.isFrequent, watchesUploads }),
    history: isCompared ? input.history : undefined,
    clock,
    signal,
    onProgress: (progress) => show(progress, input),
  })
  const { snapshot } = ended.found
  if (isCompared || input.history === undefined || !mayNeedRestart(snapshot)) return { report, recording }
  // Each failed wait ends at its deadline, and the history has one of its own.
  const untilInterrupted = abortCause(signal) === 'deadline' ? new AbortController().signal : signal
  const history = await input.history.read(snapshot, untilInterrupted)
  return { report: history === undefined ? report : reportRun(input, ended, history), recording }
}

interface Attempt extends RunResult {
  readonly ended: EndedRun
}

const advisesTrim = ({ check }: PlannedCheck): boolean =>
  Object.values(check.messages).some(({ fix = [] }) => fix.some(trimsAtOnce))

/** One run: timeline → decide → waive → report. */
const decideReport = (input: RunInput): Decide<Attempt, RunProgress> => {
  const { plan, policy, waivers, also = [], settleMs = 0 } = input
  const compared = { facts: new Set<string>(), checks: new Set<string>() }
  const { ofStep = [] } = plan
  const planned = listChecksToRun(input)
  const needs = [
    ...everyRunReads,
    ...neededFacts([...planned, ...ofStep].map(({ check }) => check)),
    // The snapshot destinations decide whether such a step is printed.
    ...(planned.some(advisesTrim) ? [facts.settings] : []),
    ...listFactsForAdvice(input),
    ...also,
  ]
  const mayBeExcused = mayBeWaivedBy(waivers?.waivers ?? [])
  const decide = decideRun({
    checks: planned.map((each) => ({
      ...notingPrevious(each, compared),
      mayBeWaived: (draft) => mayBeExcused(each.check, draft),
    })),
    explaining: plan.explaining,
    needs,
    settleMs,
    mode: input.confirm,
    failOn: policy.failOn,
    mayBeExcused,
  })
  return (timeline, now) => {
    const next = decide(timeline, now)
    if (next.kind === 'read') return { ...next, handOver: undefined }
    const ended = { found: next.result, timeline, now, comparingChecks: compared.checks }
    const recording = buildRecording(next.result.first, next.result.rereads, compared.facts)
    return done({ report: reportRun(input, ended), recording, ended })
  }
}

const show = (progress: RunProgress | NotPassed, input: RunInput): void => {
  if (progress.kind === 'not-passed')
    return input.untilPassed?.onNotPassed(progress.report, progress.hasChanged)
  input.onPause?.(progress.snapshot)
  if (progress.kind === 'settling') input.onSettling?.(progress.awaited, progress.leftMs)
  else input.onWait?.(progress.pending, progress.ms)
}
