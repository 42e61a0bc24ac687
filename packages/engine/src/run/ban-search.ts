/**
 * How a command looks for reasons against restarts.
 * @packageDocumentation
 */

import { type FactDefinition, facts, type Snapshot } from '@restate-preflight/core'
import { type ConfirmMode, draftOf, lifecycleOf, neededFacts } from '@restate-preflight/core/host'
import { type Decide, done, type Moment } from '../drive/decide.ts'
import type { TimedRead } from '../drive/timeline.ts'
import { judgeSnapshot } from '../judge/judge.ts'
import type { JudgedCheck } from '../judge/judged-check.ts'
import { findingsOf } from '../report/findings.ts'
import { stopsNode } from '../report/finish-steps.ts'
import type { RestartEvidence } from '../report/judge-restarts.ts'
import { keepBanChecks, type RestartBan } from '../report/restart-ban.ts'
import type { BanSearch } from '../report/restart-evidence.ts'
import type { BanHistory } from '../select/ban-history.ts'
import {
  checksFor,
  listBanChecks,
  type Plan,
  type PlannedCheck,
  planOnlyForBans,
  readsCostlyFacts,
} from '../select/plan.ts'
import { confirming, type RecheckProgress } from './confirm/confirm.ts'
import type { RunInput } from './run-types.ts'

/**
 * Runs the checks that can forbid restarts on the first read of a timeline. Their findings are re-checked like in any run, because nodes need
 * a few seconds to notice changed metadata.
 */
export const searchBans =
  (checks: readonly PlannedCheck[], mode: ConfirmMode): Decide<RestartEvidence, RecheckProgress> =>
  (timeline, now) => {
    const [read] = timeline.reads
    if (read === undefined) throw new RangeError('the timeline lacks the read to search')
    const { snapshot, history } = read
    const planned = checksFor(keepBanChecks(checks).map(planOnlyForBans), snapshot, history)
    const judged = judgeSnapshot(planned, snapshot, lifecycleOf(snapshot))
    const policy = { mode, failOn: 'low', showsOnlyWorst: true, mayBeExcused: () => false } as const
    const next = confirming({ ...policy, judged })(timeline, now)
    if (next.kind === 'read') return { ...next, handOver: undefined }
    const search = { banChecks: next.result.checks, history }
    return done(findingsOf(search.banChecks, snapshot, [], { search }).evidence)
  }

/** The planned checks. `maintenance` adds all others that can forbid restarts, unless they are skipped or disabled. */
export const listChecksToRun = ({ plan, policy }: RunInput): readonly PlannedCheck[] =>
  policy.gate === 'maintenance' ? [...plan.planned, ...(plan.unplannedBanChecks ?? [])] : plan.planned

/** What a run with a history reads for its advice, because its own checks may not need it. */
export const listFactsForAdvice = ({
  plan,
  history,
  findHistoryError,
}: RunInput): readonly FactDefinition<unknown>[] =>
  history === undefined && findHistoryError === undefined
    ? []
    : neededFacts(listComparingBanChecks(listAllBanChecks(plan)).map(({ check }) => check)).filter(
        ({ costly }) => costly !== true,
      )

/** A check that only ran to find a ban is reported with that ban, or with the error that has kept it from looking. */
export const dropIdleBanChecks = (checks: readonly JudgedCheck[]): readonly JudgedCheck[] =>
  checks.flatMap((judged) => {
    if (judged.isOnlyForBans !== true) return judged
    const judgements = judged.judgements.filter(({ outcome }) =>
      outcome.kind === 'finding'
        ? outcome.drafts.some(({ confirmation }) => confirmation !== 'transient')
        : outcome.kind === 'error' && judged.required,
    )
    return judgements.length === 0 ? [] : { ...judged, judgements }
  })

/** The results of a run, and the read that they are from. */
interface Searched {
  readonly checks: readonly JudgedCheck[]
  readonly read: TimedRead
  /** A history that was read afterwards, for the advice. */
  readonly lateHistory: BanHistory | undefined
}

/** What a run with these results has done to find a ban. */
export const describeSearch = ({ plan, policy }: RunInput, searched: Searched, now: Moment): BanSearch => {
  const banChecks = keepBanChecks(searched.checks)
  const skipped = keepBanChecks(plan.left).filter(({ reason }) => reason === 'skipped')
  const notRun = [...listAllBanChecks(plan), ...skipped]
    .filter(({ check }) => !banChecks.some((one) => one.check === check))
    // `maintenance` has compared with whatever history `can-i` would find.
    .filter(({ check }) => policy.gate !== 'maintenance' || check.phase !== 'compared')
  return {
    banChecks,
    notRun: [...new Set(notRun.map(({ check }) => check.id))],
    history: searched.read.history ?? searched.lateHistory,
    hiddenBan: findHiddenBan(plan, searched, now),
  }
}

/** The checks that can find a ban in the history. */
export const listComparingBanChecks = (checks: readonly PlannedCheck[]): readonly PlannedCheck[] =>
  keepBanChecks(checks).filter(
    ({ check }) =>
      check.phase === 'compared' ||
      neededFacts([check]).some((fact) => fact === facts.earlierSnapshot || fact === facts.history),
  )

/** Whether the state of the cluster can lead to the advice to start or restart a node. */
export const mayNeedRestart = (snapshot: Snapshot): boolean => lifecycleOf(snapshot).state !== 'serving'

const advisesRestart = ({ judgements }: JudgedCheck): boolean =>
  judgements
    .flatMap(({ outcome }) => (outcome.kind === 'finding' ? outcome.drafts : []))
    .some(({ draft }) => draft.texts.fix?.some((step) => stopsNode(draftOf(step))))

const listAllBanChecks = (plan: Plan): readonly PlannedCheck[] => [
  ...listBanChecks(plan),
  ...(plan.skippedBanChecks ?? []),
]

/** The advice obeys the history, and each check that the selection has left out, as far as its facts were read. That changes no finding, and so no exit code. */
const findHiddenBan = (
  plan: Plan,
  { checks, read, lateHistory }: Searched,
  now: Moment,
): RestartBan | null => {
  if (!checks.some(advisesRestart) && !mayNeedRestart(read.snapshot)) return null
  const all = listAllBanChecks(plan)
  const comparing = listComparingBanChecks(all)
  const left = all.filter((one) => {
    const hasRun = checks.some(({ check }) => check === one.check)
    if (comparing.includes(one)) return !hasRun || lateHistory?.earlier !== undefined
    return !hasRun && !readsCostlyFacts(one.check)
  })
  const timeline = { startedMs: read.startedMs, reads: [{ ...read, history: read.history ?? lateHistory }] }
  const next = searchBans(left, 'off')(timeline, { ...now, isAborted: true })
  const ban = next.kind === 'done' ? next.result.ban : null
  return ban?.isConfirmed === true ? { ...ban, isHidden: true } : null
}
