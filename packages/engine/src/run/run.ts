import { lifecycleOf, neededFacts, trimsAtOnce } from '@restate-preflight/core/host'
import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { systemClock } from '../clock.ts'
import { decideRun, type RunProgress } from './decide/decide-run.ts'
import { type Decide, done } from '../drive/decide.ts'
import { drive } from '../drive/drive.ts'
import { repeatAfterStrayError } from '../judge/stray-errors.ts'
import { askAboutStep } from '../report/gate-step.ts'
import { leftOutTexts, type PlannedCheck } from '../select/plan.ts'
import { describeSearch, dropIdleGuards, listChecksToRun } from './ban-search.ts'
import { notingPrevious, recordingOf, wholeRun } from './recording.ts'
import { draftReport } from '../report/build-report.ts'
import { concludeReport } from '../report/conclude.ts'
import { skipUncompared } from '../report/unread-history.ts'
import { skipped } from '../judge/judged-check.ts'
import type { RunInput, RunResult } from './run-types.ts'
import { everyRunReads } from '../source.ts'
import { type NotPassed, untilPassed } from './until-passed.ts'
import { mayBeWaivedBy } from '../waive/waiver.ts'
import { withMemberReads } from './member-reads.ts'

/** Checks a cluster once, or until the gate passes. */
export const runChecks = (input: RunInput): Promise<RunResult> =>
  repeatAfterStrayError(input.plan.planned, () => run(input))

const run = (input: RunInput): Promise<RunResult> => {
  const { source, signal, clock = systemClock } = input
  const decide =
    input.untilPassed === undefined
      ? decideReport(input)
      : untilPassed(() => decideReport(input), input.untilPassed.attemptMs)
  const watchesUploads = input.plan.planned.some(
    ({ check }) => check.tags.includes('snapshots') && neededFacts([check]).includes(facts.memberReads),
  )
  return drive<RunResult, RunProgress | NotPassed>(decide, {
    source: withMemberReads(source, clock, { continues: input.isFrequent, watchesUploads }),
    clock,
    signal,
    onProgress: (progress) => show(progress, input),
  })
}

const advisesTrim = ({ check }: PlannedCheck): boolean =>
  Object.values(check.messages).some(({ fix = [] }) => fix.some(trimsAtOnce))

/** One run: timeline → decide → waive → report. */
const decideReport = (input: RunInput): Decide<RunResult, RunProgress> => {
  const { plan, policy, waivers, tool, also = [], settleMs = 0 } = input
  const compared = new Set<string>()
  const { ofStep = [] } = plan
  const planned = listChecksToRun(input)
  const needs = [
    ...everyRunReads,
    ...neededFacts([...planned, ...ofStep].map(({ check }) => check)),
    // The snapshot destinations decide whether such a step is printed.
    ...(planned.some(advisesTrim) ? [facts.settings] : []),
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
    const { snapshot, lifecycle, first, rereads } = next.result
    const found = dropIdleGuards(next.result.checks)
    const readError = input.findHistoryError?.() ?? null
    const unread = readError && skipUncompared(found, readError, plan.planned, snapshot)
    const checks = unread?.checks ?? found
    const left = plan.left.filter(({ check }) => !checks.some((one) => one.check === check))
    const abortedBy = now.isAborted ? (now.interruptedBy ?? 'deadline') : null
    const draft = draftReport({
      tool,
      lifecycle,
      waivers,
      withStore: input.withStore ?? needs.includes(facts.memberReads),
      run: {
        id: input.runId,
        profile: input.profile,
        cluster: input.cluster,
        isFromFile: !input.source.live,
        abortedBy,
      },
      snapshot: wholeRun(
        snapshot,
        timeline.reads.map((read) => read.snapshot),
      ),
      reads: [first, ...rereads],
      checks: [...checks, ...left.map(({ check, reason }) => skipped(check, leftOutTexts[reason]))],
      search: describeSearch(input, next.result.checks, snapshot, readError),
      ...(unread && { history: unread.history }),
      ...(readError === null && isFirstRecordedRun(input, snapshot) && { firstRecordedRun: true }),
    })
    const asked = askAboutStep(draft, ofStep, { gate: policy.gate, nowMs: now.nowMs }, snapshot)
    return done({
      report: concludeReport(asked, policy, { plan, nowMs: now.nowMs, abortedBy }),
      recording: recordingOf(first, rereads, compared),
    })
  }
}

/** A cluster that does not answer may only not have been recognized in the history. */
const isFirstRecordedRun = ({ plan, findHistoryError }: RunInput, snapshot: Snapshot): boolean =>
  findHistoryError !== undefined &&
  lifecycleOf(snapshot).state !== 'no-contact' &&
  valueOf(snapshot, facts.earlierSnapshot) === undefined &&
  plan.planned.some(({ check }) => check.phase === 'compared')

const show = (progress: RunProgress | NotPassed, input: RunInput): void => {
  if (progress.kind === 'not-passed')
    return input.untilPassed?.onNotPassed(progress.report, progress.hasChanged)
  input.onPause?.(progress.snapshot)
  if (progress.kind === 'settling') input.onSettling?.(progress.awaited, progress.leftMs)
  else input.onWait?.(progress.pending, progress.ms)
}
