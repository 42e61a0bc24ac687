import {
  type Check,
  type ErrorRecord,
  facts,
  type Finding,
  type Snapshot,
  type Target,
  valueOf,
} from '@restate-preflight/core'
import { isSilent } from '@restate-preflight/core/helpers'
import { factOf, lifecycleOf, neededFacts } from '@restate-preflight/core/host'
import type { JudgedCheck } from '../judge/judged-check.ts'
import type { BanHistory } from '../select/ban-history.ts'
import type { RestartEvidence, RestartGap } from './judge-restarts.ts'
import { metadataServiceOf } from './overview/metadata-service.ts'
import { findRestartBan, type RestartBan } from './restart-ban.ts'

/** How a command has looked for reasons against restarts. */
export interface BanSearch {
  /** The results of the checks that can forbid restarts. */
  readonly banChecks: readonly JudgedCheck[]
  /** The IDs of such checks that did not run. Default: none. */
  readonly notRun?: readonly string[]
  /** The last recorded run, if the command has a history and does not record. */
  readonly history?: BanHistory | undefined
  /** Why a recorded run could not read the earlier ones. */
  readonly readError?: ErrorRecord | null
  /** A ban that the run does not report as a finding, because only the history or a check that is not selected shows it. */
  readonly hiddenBan?: RestartBan | null
}

/** What sorted findings and their search have against restarts. */
export const gatherRestartEvidence = (
  findings: readonly Finding[],
  search: BanSearch,
  snapshot: Snapshot,
): RestartEvidence => {
  const own = findRestartBan(findings, search.banChecks)
  const ban = own?.isConfirmed === true ? own : (search.hiddenBan ?? own)
  // No running node may stop anyway, and a gap would only delay the way back to a quorum.
  return { ban, gaps: lacksQuorum(snapshot) ? [] : listGaps(search, snapshot) }
}

/** Whether the metadata store only comes back with members that are down. If a majority answers, it elects a leader by itself. */
export const lacksQuorum = (snapshot: Snapshot): boolean => {
  if (lifecycleOf(snapshot).state !== 'metadata-unavailable') return false
  const store = metadataServiceOf(snapshot)
  return store !== null && store.members.length - store.missing.length < store.quorum.needs
}

const listGaps = (search: BanSearch, snapshot: Snapshot): readonly RestartGap[] => {
  const gaps: RestartGap[] = []
  const uncompared = findHistoryGap(search, snapshot)
  for (const judged of search.banChecks) {
    const error = judged.required ? findMissingResult(judged, snapshot) : undefined
    if (error !== undefined) gaps.push({ cause: 'no-result', check: judged.check.id, error })
  }
  if (uncompared !== null) gaps.push(uncompared)
  for (const check of search.notRun ?? []) gaps.push({ cause: 'not-run', check })
  return gaps
}

/** A comparison needs both the recorded run and what the metadata store has now. */
const findHistoryGap = ({ history, readError }: BanSearch, snapshot: Snapshot): RestartGap | null => {
  if (readError != null) return { cause: 'history', error: readError, isUnreadable: true }
  const { error, isUnreadable } = history?.comparison ?? {}
  if (error != null) return { cause: 'history', error, isUnreadable }
  const hasEarlier = (history?.earlier ?? valueOf(snapshot, facts.earlierSnapshot)) !== undefined
  if (!hasEarlier || lifecycleOf(snapshot).state !== 'metadata-unavailable') return null
  const stored = factOf(snapshot, facts.stored, 'partition_table')
  return stored.status === 'unavailable'
    ? { cause: 'history', error: stored.error, isUnreadable: true }
    : null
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
const listUnread = (check: Check, snapshot: Snapshot): readonly Target[] =>
  neededFacts([check]).flatMap(({ id, per }) =>
    Object.entries(snapshot.facts[id] ?? {}).flatMap(([subject, { status }]) =>
      status === 'unavailable' ? [{ kind: per, id: subject }] : [],
    ),
  )
