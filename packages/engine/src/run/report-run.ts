import { facts, type Finding, type Snapshot, valueOf } from '@restate-preflight/core'
import { lifecycleOf } from '@restate-preflight/core/host'
import type { Moment } from '../drive/decide.ts'
import type { Timeline } from '../drive/timeline.ts'
import { type JudgedCheck, skipped } from '../judge/judged-check.ts'
import { draftReport } from '../report/build-report.ts'
import { concludeReport } from '../report/conclude.ts'
import { askAboutStep } from '../report/gate-step.ts'
import type { Report } from '../report/report.ts'
import { skipUncompared } from '../report/unread-history.ts'
import type { BanHistory } from '../select/ban-history.ts'
import { leftOutTexts } from '../select/plan.ts'
import { describeSearch, dropIdleBanChecks } from './ban-search.ts'
import type { RunFindings } from './decide/decide-run.ts'
import { wholeRun } from './recording.ts'
import type { RunInput } from './run-types.ts'

/** A run that needs no further read of the cluster. */
export interface EndedRun {
  readonly found: RunFindings
  readonly timeline: Timeline
  readonly now: Moment
  /** The IDs of the checks that have asked for a previous value. */
  readonly comparingChecks: ReadonlySet<string>
}

/** Applies the waivers and the gate. `lateHistory` only changes the advice. */
export const reportRun = (
  input: RunInput,
  { found, timeline, now, comparingChecks }: EndedRun,
  lateHistory?: BanHistory,
): Report => {
  const { plan, policy, waivers, tool } = input
  const { snapshot, lifecycle, read, first, rereads } = found
  const shown = dropIdleBanChecks(found.checks)
  const readError = input.findHistoryError?.() ?? null
  const unread = readError && skipUncompared(shown, readError, plan.planned, snapshot)
  const checks = unread?.checks ?? shown
  const left = plan.left.filter(({ check }) => !checks.some((one) => one.check === check))
  const abortedBy = now.isAborted ? (now.interruptedBy ?? 'deadline') : null
  const searched = { checks: found.checks, read: { ...read, snapshot }, lateHistory }
  const draft = draftReport({
    tool,
    lifecycle,
    waivers,
    withStore:
      input.withStore ?? timeline.reads.some(({ request }) => request.needs.has(facts.memberReads.id)),
    run: {
      id: input.runId,
      profile: input.profile,
      cluster: input.cluster,
      isFromFile: !input.source.live,
      abortedBy,
    },
    snapshot: wholeRun(
      snapshot,
      timeline.reads.map((one) => one.snapshot),
    ),
    reads: [first, ...rereads],
    checks: [...checks, ...left.map(({ check, reason }) => skipped(check, leftOutTexts[reason]))],
    search: { ...describeSearch(input, searched, now), readError },
    ...(read.history && { comparedWith: read.history.comparison }),
    ...(unread && { history: unread.history }),
    ...(readError === null && isFirstRecordedRun(input, snapshot) && { firstRecordedRun: true }),
  })
  const findings = markEvents(draft.findings, checks, comparingChecks)
  const asked = askAboutStep(
    { ...draft, findings },
    plan.ofStep ?? [],
    { gate: policy.gate, nowMs: now.nowMs },
    snapshot,
  )
  return concludeReport(asked, policy, { plan, nowMs: now.nowMs, abortedBy })
}

/** A finding that rests on the previous run is gone in the next one. The history keeps the comparison for bans, and for losses that can expire. */
const markEvents = (
  findings: readonly Finding[],
  checks: readonly JudgedCheck[],
  comparing: ReadonlySet<string>,
): readonly Finding[] => {
  const compared = checks.flatMap(({ check }) => (check.phase === 'compared' ? check.id : []))
  return findings.map((finding) => {
    const isKept = finding.keepNodesRunning === true || finding.canExpire === true
    const isEvent = comparing.has(finding.check) || (compared.includes(finding.check) && !isKept)
    return isEvent ? { ...finding, isEvent } : finding
  })
}

/** A cluster that does not answer may only not have been recognized in the history. */
const isFirstRecordedRun = ({ plan, findHistoryError }: RunInput, snapshot: Snapshot): boolean =>
  findHistoryError !== undefined &&
  lifecycleOf(snapshot).state !== 'no-contact' &&
  valueOf(snapshot, facts.earlierSnapshot) === undefined &&
  plan.planned.some(({ check }) => check.phase === 'compared')
