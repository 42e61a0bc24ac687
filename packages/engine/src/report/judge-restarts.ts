/**
 * The answer to "may a node restart?". `can-i`, `plan`, the guard, the gate and the advice of every report take it from here.
 * @packageDocumentation
 */

import type { Check, ErrorRecord, Finding, Snapshot, Target } from '@restate-preflight/core'
import { isSilent } from '@restate-preflight/core/helpers'
import { lifecycleOf, neededFacts } from '@restate-preflight/core/host'
import type { JudgedCheck } from '../judge/judged-check.ts'
import type { RestartsReport } from './report.ts'
import { findRestartBan, type RestartBan } from './restart-ban.ts'

/** How a command has looked for reasons against restarts. */
export interface BanSearch {
  /** The results of the checks that can forbid restarts. */
  readonly guards: readonly JudgedCheck[]
  /** The IDs of such checks that did not run. */
  readonly notRun: readonly string[]
  /** Why a history that is needed could not be compared; otherwise null. */
  readonly historyError: ErrorRecord | null
  /** A ban that only the history shows, in a run that does not report it as a finding. */
  readonly hiddenBan?: RestartBan | null
}

/** A reason why a ban may have been missed. */
export type RestartDoubt =
  | { readonly cause: 'no-result'; readonly check: string; readonly error: ErrorRecord }
  | { readonly cause: 'history'; readonly error: ErrorRecord }
  | { readonly cause: 'not-run'; readonly check: string }

/** The doubts are also listed next to a ban, because they decide if the user accepts that ban. */
export interface RestartAnswer {
  readonly answer: RestartsReport['answer']
  readonly ban: RestartBan | null
  readonly doubts: readonly RestartDoubt[]
}

/** Decides from sorted findings. A ban that may pass leaves the answer unknown. */
export const judgeRestarts = (
  findings: readonly Finding[],
  search: BanSearch,
  snapshot: Snapshot,
): RestartAnswer => {
  const own = findRestartBan(findings, search.guards)
  const ban = own === null || own.mayPass ? (search.hiddenBan ?? own) : own
  const doubts = listDoubts(search, snapshot)
  if (ban !== null && !ban.mayPass) return { answer: 'ban', ban, doubts }
  return { answer: ban === null && doubts.length === 0 ? 'none' : 'unknown', ban, doubts }
}

/** The answer as a report stores it, so that a later gate can use it. */
export const summarizeRestarts = (
  { answer, ban, doubts }: RestartAnswer,
  { guards }: BanSearch,
): RestartsReport => ({
  answer,
  forbiddenBy: answer === 'ban' ? (ban?.unwaived ?? []) : [],
  withoutResult: doubts.flatMap((doubt) => (doubt.cause === 'no-result' ? doubt.check : [])),
  searched: guards.map(({ check }) => check.id).toSorted(),
})

/** Without the metadata store, no running node may stop anyway, and a doubt would only delay the way back to a quorum. */
const listDoubts = (search: BanSearch, snapshot: Snapshot): readonly RestartDoubt[] => {
  if (lifecycleOf(snapshot).state === 'metadata-unavailable') return []
  const doubts: RestartDoubt[] = []
  for (const guard of search.guards) {
    const error = guard.required ? findMissingResult(guard, snapshot) : undefined
    if (error !== undefined) doubts.push({ cause: 'no-result', check: guard.check.id, error })
  }
  if (search.historyError !== null) doubts.push({ cause: 'history', error: search.historyError })
  for (const check of search.notRun) doubts.push({ cause: 'not-run', check })
  return doubts
}

/** What a node that is down would have reported is not needed. */
const findMissingResult = (
  { check, judgements }: JudgedCheck,
  snapshot: Snapshot,
): ErrorRecord | undefined => {
  const { nodes } = lifecycleOf(snapshot)
  const isDownNode = ({ kind, id }: Target): boolean => kind === 'node' && isSilent(nodes.get(id)?.state)
  for (const { target, outcome } of judgements) {
    if (outcome.kind === 'error') return outcome.error
    if (outcome.kind !== 'unknown') continue
    const lacking = target.kind === 'node' ? [target] : listUnread(check, snapshot)
    if (lacking.length === 0 || !lacking.every(isDownNode)) return outcome.error
  }
  return undefined
}

/** What the facts of a check could not be read for. */
const listUnread = (check: Check, { facts }: Snapshot): readonly Target[] =>
  neededFacts([check]).flatMap(({ id, per }) =>
    Object.entries(facts[id] ?? {}).flatMap(([subject, { status }]) =>
      status === 'unavailable' ? [{ kind: per, id: subject }] : [],
    ),
  )
