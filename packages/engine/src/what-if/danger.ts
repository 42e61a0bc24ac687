import {
  type Check,
  type Finding,
  type Lifecycle,
  type Message,
  nodeNames,
  type Snapshot,
  type Target,
} from '@restate-preflight/core'
import { compareFindings, isSilent, neededFacts } from '@restate-preflight/core/host'
import type { Clock } from '../clock.ts'
import { confirmFindings, type ConfirmInput } from '../confirm/confirm.ts'
import { judgeSnapshot, type JudgedPlan } from '../judge/judge.ts'
import { findingsOf } from '../report/findings.ts'
import type { JudgedCheck } from '../report/judged-check.ts'
import type { PlannedCheck } from '../select/plan.ts'
import { noSightings } from '../settle/sightings.ts'
import { type Judged, silent } from './question.ts'

/** What a re-check needs. */
export interface RecheckInput extends Pick<ConfirmInput, 'source' | 'signal'> {
  readonly clock: Clock
  /** Called before findings that forbid to stop any node are checked again. */
  readonly onWait?: ConfirmInput['onWait']
}

/** The checks that can find a reason to keep all nodes running. */
export const guardsAmong = (planned: readonly PlannedCheck[]): readonly PlannedCheck[] =>
  planned.filter(({ check }) =>
    Object.values<Message>(check.messages).some(({ keepNodesRunning }) => keepNodesRunning),
  )

/** The results of the checks that can forbid stopping any node. */
export interface Guarded {
  /** The answer to every question while nodes that stop may not start again, or lose data that only they have; otherwise null. */
  readonly danger: Judged | null
  /** The answer instead of yes while a check has no result; otherwise null. */
  readonly doubt: Judged | null
}

/** Findings are re-checked like in any run, because nodes need a few seconds to notice changed metadata. */
export const dangerIn = async (
  guards: readonly PlannedCheck[],
  { snapshot, lifecycle }: { readonly snapshot: Snapshot; readonly lifecycle: Lifecycle },
  { source, signal, clock, onWait }: RecheckInput,
): Promise<Guarded> => {
  const { checks } = await confirmFindings({
    mode: 'findings',
    first: snapshot,
    sightings: noSightings,
    judged: judgeSnapshot(guards, snapshot, lifecycle).map(withDangersOnly),
    failOn: 'low',
    mayBeExcused: () => false,
    ...{ source, signal, clock, onWait },
  })
  const found = findingsOf(checks, [], nodeNames(snapshot.nodes))
    .graded.map(({ finding }) => finding)
    .filter(({ confirmation }) => confirmation !== 'transient')
    .toSorted((a, b) => Number(isUncertain(a)) - Number(isUncertain(b)) || compareFindings(a, b))
  const worst = found.find(({ causedBy }) => causedBy === null) ?? found[0]
  if (worst === undefined) return { danger: null, doubt: doubtIn(checks, { snapshot, lifecycle }) }
  const { summary, actions, targets } = worst
  const danger: Judged = {
    ...silent,
    answer: 'no',
    because: `a node that stops now may not start again: ${summary}`,
    blockers: [{ subsystem: 'metadata', reason: summary, count: targets.length, examples: [] }],
    nextSteps: actions,
  }
  return { danger, doubt: null }
}

/**
 * The answer instead of yes if a check has no result; null if all have one. What a node that is down would have reported is not needed. And
 * without the metadata store, no node that runs may stop anyway.
 */
const doubtIn = (
  checks: readonly JudgedCheck[],
  { snapshot, lifecycle: { state, nodes } }: { readonly snapshot: Snapshot; readonly lifecycle: Lifecycle },
): Judged | null => {
  if (state === 'metadata-unavailable') return null
  const isDown = (node: string) => isSilent(nodes.get(node)?.state)
  const [lacking] = checks
    .filter(({ required }) => required)
    .flatMap(({ check, judgements }) => {
      const unread = unreadBy(check, snapshot)
      const lacksOnlyDown = unread.length > 0 && unread.every(({ kind, id }) => kind === 'node' && isDown(id))
      return judgements.flatMap(({ target, outcome }) => {
        const isExcused = target.kind === 'node' ? isDown(target.id) : lacksOnlyDown
        return outcome.kind === 'error' || (outcome.kind === 'unknown' && !isExcused)
          ? [{ id: check.id, reason: outcome.error.message }]
          : []
      })
    })
  if (lacking === undefined) return null
  return {
    ...silent,
    answer: 'unknown',
    because: `${lacking.id} has no result, and could forbid this: ${lacking.reason}`,
    nextSteps: [{ text: 'Find out why:', command: `restate-preflight check ${lacking.id}` }],
  }
}

/** What the facts of a check could not be read for. */
const unreadBy = (check: Check, { facts }: Snapshot): readonly Target[] =>
  neededFacts([check]).flatMap(({ id, per }) =>
    Object.entries(facts[id] ?? {}).flatMap(([subject, { status }]) =>
      status === 'unavailable' ? [{ kind: per, id: subject }] : [],
    ),
  )

/** Another finding was certain before this one could be. It often is the cause, and has better advice. */
const isUncertain = ({ confirmation }: Finding): boolean => confirmation === 'unconfirmed'

const withDangersOnly = ({ judgements, ...judged }: JudgedPlan): JudgedPlan => ({
  ...judged,
  judgements: judgements.map(({ target, outcome }) => {
    if (outcome.kind !== 'finding') return { target, outcome }
    const drafts = outcome.drafts.filter(({ texts }) => texts.keepNodesRunning)
    return { target, outcome: drafts.length === 0 ? { kind: 'pass' } : { ...outcome, drafts } }
  }),
})
