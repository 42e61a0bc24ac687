import {
  agree,
  brokenConnections,
  compareText,
  counted,
  type Effect,
  facts,
  hasExternalMetadataStore,
  list,
  type NameOf,
  nodeKey,
  preflight,
  restatectl,
  type Subsystem,
  valueOf,
  workWithout,
} from '@restate-preflight/core'
import { isSilent } from '@restate-preflight/core/helpers'
import { brokenBeside, listNodes, storeIsEmpty, toAction } from '@restate-preflight/core/host'
import type { Blocker } from '@restate-preflight/engine/parts'
import { blockerOf } from './loss-text.ts'
import { acceptPause, alreadyBroken } from './pause.ts'
import { type RuleAnswer, noDetails } from '../question/question.ts'
import type { KnownSituation } from '../question/situation.ts'
import { viewPauseMs } from './steadiness.ts'
import { askAgain, findOutWhy, otherNodesDown, listDistinctRemedies, waysOut } from './ways-out.ts'

export const onlyNode = (situation: KnownSituation): RuleAnswer | null => {
  const { parts, question } = situation
  const [only, ...more] = parts.configuration.nodes
  if (only === undefined || more.length > 0 || !question.nodes.has(only.id)) return null
  const name = parts.nameOf(only.id)
  const count = parts.table.partitions.length
  const broken = alreadyBroken(situation)
  const afterwards =
    broken === undefined ? ', and then continue' : `, and may not work then, because ${broken}`
  return {
    ...noDetails,
    answer: 'no',
    because: `${name} is the only node`,
    blockers: [{ subsystem: 'partitions', reason: `${name} has all partitions`, count, examples: [] }],
    nextSteps:
      question.step === 'stop'
        ? [{ text: `If a pause is fine, stop it anyway: calls wait until it is back${afterwards}.` }]
        : acceptPause(situation),
  }
}

/** Something would stop even if all other nodes that run were ready. */
export const componentStops = (situation: KnownSituation): RuleAnswer | null =>
  situation.effect.answer === 'no' ? { ...withLosses(situation), nextSteps: waysOut(situation) } : null

/** No node can read the metadata store, whether it runs on the nodes or not. */
export const metadataStoreSilent = ({ parts, lifecycle, question }: KnownSituation): RuleAnswer | null => {
  const isRunning = [...question.nodes].some((id) => !isSilent(lifecycle.nodes.get(nodeKey(id))?.state))
  if (lifecycle.state !== 'metadata-unavailable' || !isRunning) return null
  const isEmpty = lifecycle.outages.some(({ problem }) => problem === storeIsEmpty)
  const isExternal = !isEmpty && hasExternalMetadataStore(parts.configuration)
  const reason = isEmpty
    ? storeIsEmpty
    : `the metadata store ${isExternal ? 'outside of the cluster ' : ''}does not answer`
  return {
    ...noDetails,
    answer: 'no',
    because: reason,
    blockers: [{ subsystem: 'metadata', reason, count: 1, examples: [] }],
    notes: ['Meanwhile, partitions get no new leader, and nodes that restart cannot join the cluster again.'],
    nextSteps: [
      isExternal
        ? { text: 'Check whether etcd or the object store is running, and whether the nodes can reach it.' }
        : findOutWhy('Find out why:'),
    ],
  }
}

/** Something would stop unless a node works whose state could not be read. */
export const nodeUnread = (situation: KnownSituation): RuleAnswer | null => {
  const { effect, parts } = situation
  if (effect.answer !== 'unknown') return null
  const [first] = effect.dependsOn
  const node = first === undefined ? 'a node' : parts.nameOf(first.node)
  return { ...withLosses(situation), nextSteps: [findOutWhy(`Find out why ${node} could not be read:`)] }
}

/** The step needs a replica that keeps failing to start, so waiting does not help. */
export const replicaCrashing = (situation: KnownSituation): RuleAnswer | null => {
  const { effect, parts, snapshot, question } = situation
  const needed = new Set(
    effect.blockers.flatMap(({ subsystem, ids }) => (subsystem === 'partitions' ? ids : [])),
  )
  const crashing = (valueOf(snapshot, facts.crashingReplicas) ?? []).filter(({ partition }) =>
    needed.has(String(partition)),
  )
  const nodes = new Set(crashing.map(({ node }) => node)).difference(
    new Set([...question.nodes].map(nodeKey)),
  )
  if (nodes.size === 0) return null
  return {
    ...withLosses(situation),
    answer: 'no',
    because: `the replicas on ${listNodes(nodes, parts.nameOf)} would have to take over, but keep failing to start`,
    nextSteps: [toAction({ text: 'Repair them first. For the steps:', command: preflight('check') })],
  }
}

/** Something would stop unless a node first finishes starting, catches up, or stores again. */
export const nodeNotReady = (situation: KnownSituation): RuleAnswer | null => {
  const { effect, parts } = situation
  if (effect.answer !== 'not-now') return null
  const isOnlyReplicas = effect.dependsOn.every(({ subsystem }) => subsystem === 'partitions')
  return {
    ...withLosses(situation),
    waitFor: awaited(effect.dependsOn, parts.nameOf),
    nextSteps: [askAgain(situation)],
    recheckMs: isOnlyReplicas ? viewPauseMs : undefined,
  }
}

/** Under load, it takes two views to see that a replica keeps up. Undefined if all replicas are ready. */
export const recheckForReplicas = ({ components }: KnownSituation): number | undefined =>
  components.some(
    ({ subsystem, nodes }) => subsystem === 'partitions' && [...nodes.values()].includes('arriving'),
  )
    ? viewPauseMs
    : undefined

/** A broken connection between other nodes does no harm while these nodes run, but the cluster would then need both of its ends. */
export const connectionBroken = (situation: KnownSituation): RuleAnswer | null => {
  const { parts, components, question } = situation
  const broken = brokenConnections(parts)
  const ends = broken.find((pair) => !pair.some((id) => question.nodes.has(id)))
  if (ends === undefined || workWithout(components, question.nodes, broken)) return null
  const [from, to] = ends.map(parts.nameOf)
  const stopped = listNodes(question.nodes, parts.nameOf)
  return {
    ...noDetails,
    answer: 'not-now',
    because: `${from} cannot reach ${to}, and without ${stopped}, the cluster needs both`,
    waitFor: [`${from} to reach ${to}`],
    nextSteps: [
      toAction({
        text: `Check the network from ${from} to ${to}, and the registered address of ${to}:`,
        command: restatectl('nodes', 'list'),
      }),
      askAgain(situation),
    ],
  }
}

/** Partitions would have to start on worker nodes that first ask a snapshot repository. */
export const repositoryNeeded = (situation: KnownSituation): RuleAnswer | null => {
  const { answer, blockers } = situation.withoutRepository.effect
  if (answer === 'yes') return null
  const ids = blockers.flatMap((loss) => loss.ids)
  const partitions = ids.length === 1 ? `partition ${ids[0]}` : counted(ids.length, 'partition')
  return {
    ...noDetails,
    answer: 'unknown',
    because: `${partitions} would have to start on another node, and it is not known whether that node depends on a snapshot repository that it cannot read`,
    blockers: blockers.map((loss) => blockerOf(loss, 'might')),
    nextSteps: [...listDistinctRemedies(situation, blockers), ...acceptPause(situation)],
  }
}

/** What is known not to work already, and does not use the nodes. */
export const alreadyBrokenIn = ({ components, question }: KnownSituation): readonly Blocker[] =>
  brokenBeside(components, question.nodes).map((loss) => blockerOf(loss, 'now'))

/** The answer of the components, with what would stop. */
const withLosses = (situation: KnownSituation): RuleAnswer => {
  const { answer, blockers: losses } = situation.effect
  const blockers = losses.map((loss) => blockerOf(loss, answer === 'unknown' ? 'might' : 'would'))
  const down = otherNodesDown(situation)
  return {
    ...noDetails,
    answer,
    because: blockers[0]?.reason ?? '',
    blockers,
    alreadyBroken: alreadyBrokenIn(situation),
    notes: down.length === 0 ? [] : [`${list(down)} ${agree(down.length, 'is', 'are')} already down.`],
  }
}

const awaited = (dependsOn: Effect['dependsOn'], nameOf: NameOf): readonly string[] => {
  const bySubsystem = Map.groupBy(dependsOn, ({ subsystem }) => subsystem)
  const texts = [...bySubsystem].map(([subsystem, own]) =>
    awaitedFor(subsystem, [...new Set(own.map(({ node }) => nameOf(node)))].sort(compareText)),
  )
  return [...new Set(texts)]
}

const awaitedFor = (subsystem: Subsystem, nodes: readonly string[]): string => {
  const several = nodes.length > 1
  switch (subsystem) {
    case 'metadata':
      return `the metadata ${several ? 'servers' : 'server'} of ${list(nodes)}`
    case 'logs':
      return `the log ${several ? 'servers' : 'server'} of ${list(nodes)}`
    case 'partitions':
      return `${list(nodes)} to catch up with ${several ? 'their' : 'its'} partitions`
    case 'admin':
    case 'ingress':
      return `${list(nodes)} to start`
  }
}
