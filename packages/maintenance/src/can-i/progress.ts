/**
 * Probes do not touch the log, so they are answered while records are neither stored nor applied. Only comparing reads shows that.
 * @packageDocumentation
 */

import { derived, facts, nodeKey, type Outage, type Snapshot, valueOf } from '@restate-preflight/core'
import { listNodes, outagesIn } from '@restate-preflight/core/host'
import { type Blocker, comparedWithEarlier, listFactsToRecheck } from '@restate-preflight/engine/parts'
import { mayStopInOutage } from './calls.ts'
import { type RuleAnswer, noDetails } from '../question/question.ts'
import type { KnownSituation } from '../question/situation.ts'
import { askAgain, findOutWhy } from './ways-out.ts'

/** Admin nodes refresh their view within this time, so a busy leader has moved by the next read. */
export const progressPauseMs = 2_000

/**
 * A sequencer does not reach a log server, or a leader applies nothing, or the reads so far cannot rule this out. If one of the nodes
 * is involved, stopping it may be the cure.
 */
export const recordsStuck = (situation: KnownSituation): RuleAnswer | null => {
  if (mayStopInOutage(situation)) return null
  const asked = new Set([...situation.question.nodes].map(nodeKey))
  const blockers = standstills(situation)
    .filter(({ nodes }) => !nodes.some((node) => asked.has(node)))
    .map(({ blocker }) => blocker)
  const [first] = blockers
  if (first === undefined && !isInDoubt(situation)) return null
  return {
    ...noDetails,
    answer: 'not-now',
    because: first?.reason ?? 'records are waiting, and have not been seen to move yet',
    blockers,
    waitFor: ['records to be stored and applied'],
    nextSteps: [findOutWhy('Find out why:'), askAgain(situation, 'Then ask again:')],
    recheckMs: first === undefined ? progressPauseMs : undefined,
  }
}

/** The links on which no records arrive, and the leaders that apply none. */
export const stuckRecords = (situation: KnownSituation): readonly Blocker[] =>
  standstills(situation).map(({ blocker }) => blocker)

/** The outages of the latest read, with those that only the reads before it show. */
export const outagesSoFar = derived((situation: KnownSituation): readonly Outage[] =>
  outagesIn(compared(situation), situation.lifecycle),
)

interface Standstill {
  readonly nodes: readonly string[]
  readonly blocker: Blocker
}

const maxExamples = 10

const standstills = (situation: KnownSituation): readonly Standstill[] => {
  const { nameOf } = situation.parts
  const snapshot = compared(situation)
  const blocker = (subsystem: Blocker['subsystem'], reason: string, ids: readonly number[]): Blocker => ({
    subsystem,
    reason,
    count: ids.length,
    examples: ids.slice(0, maxExamples).map(String),
  })
  const links = (valueOf(snapshot, facts.brokenLogLinks) ?? []).map(({ sequencer, servers, logs }) => ({
    // With another server cut off too, the one that stops is not the cause.
    nodes: [sequencer, ...(servers.length === 1 ? servers : [])],
    blocker: blocker(
      'logs',
      `appends from ${nameOf(sequencer)} do not reach ${listNodes(servers, nameOf)}`,
      logs,
    ),
  }))
  const leaders = outagesSoFar(situation)
    .filter(({ because }) => because === 'no-progress')
    .map(({ nodes, problem, partitions }) => ({ nodes, blocker: blocker('partitions', problem, partitions) }))
  return [...links, ...leaders]
}

/** A recording has one read, and a first read is repeated in any case. */
const isInDoubt = (situation: KnownSituation): boolean =>
  (situation.earlier ?? []).length > 0 && listFactsToRecheck(compared(situation)).length > 0

/** The latest read, with the facts that are derived from the earlier ones. */
export const compared: (situation: KnownSituation) => Snapshot = derived(
  ({ snapshot, earlier }: KnownSituation): Snapshot => comparedWithEarlier(snapshot, earlier ?? []),
)
