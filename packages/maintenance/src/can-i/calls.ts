import { facts, type Lifecycle, nodeKey, type Outage } from '@restate-preflight/core'
import { errorCodes, factOf, isProbed } from '@restate-preflight/core/host'
import type { Blocker } from '@restate-preflight/engine/parts'
import { type RuleAnswer, noDetails } from '../question/question.ts'
import type { KnownSituation } from '../question/situation.ts'
import { askAgain, findOutWhy } from './ways-out.ts'

/** Probes are refused or get no answer on a path that does not lead through the nodes. If it does, stopping them may be the cure. */
export const judgeHangingCalls = (situation: KnownSituation): RuleAnswer | null => {
  const { lifecycle, earlier } = situation
  const blockers = probed(lifecycle)
    .filter(({ nodes }) => !nodes.some((node) => isAsked(node, situation)))
    .map(blockerFor)
  const [first] = blockers
  if (first === undefined || mayStopInOutage(situation)) return null
  const hasLasted = earlier?.some((before) => probed(before.lifecycle).length > 0)
  return {
    ...noDetails,
    answer: 'not-now',
    because: first.reason,
    blockers,
    waitFor: ['calls to get through'],
    nextSteps: [findOutWhy('Find out why:'), askAgain(situation, 'Then ask again:')],
    recheckMs: hasLasted === true ? undefined : 0,
  }
}

/** Nodes that are down make no outage worse. And a restart may be the cure, so an accepted pause ends the wait for calls to work. */
export const mayStopInOutage = ({ areDown, question, hasWaited }: KnownSituation): boolean =>
  areDown || (hasWaited && question.downtimeMs !== undefined)

/** The paths on which probes are refused or get no answer. */
export const hangingCalls = (situation: KnownSituation): readonly Blocker[] =>
  probed(situation.lifecycle).map(blockerFor)

/** A sentence that says so if no probe was answered through an ingress that stays; otherwise null. */
export const callsNotTried = (situation: KnownSituation): string | null => {
  const probes = factOf(situation.snapshot, facts.probes)
  const staying =
    probes.status === 'collected'
      ? probes.value.ingresses.filter(({ node }) => !isAsked(node, situation))
      : []
  if (staying.some(({ answered }) => answered.length > 0)) return null
  const error =
    probes.status === 'unavailable' ? probes.error : staying.find((own) => own.error !== null)?.error
  // Snapshots of older versions have no probes.
  return error == null || error.code === errorCodes.notInSnapshot
    ? 'Calls were not tried.'
    : `Calls were not tried: ${error.message}.`
}

const isAsked = (node: string | null, { question }: KnownSituation): boolean =>
  [...question.nodes].some((id) => nodeKey(id) === node)

const maxExamples = 10

const probed = ({ outages }: Lifecycle): readonly Outage[] => outages.filter(isProbed)

const blockerFor = ({ kind, problem, partitions }: Outage): Blocker => ({
  subsystem: kind === 'partitions' ? 'partitions' : 'ingress',
  reason: problem,
  count: partitions.length,
  examples: partitions.slice(0, maxExamples).map(String),
})
