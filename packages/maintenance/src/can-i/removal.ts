import {
  type Action,
  agree,
  canStoreLogs,
  type ClusterParts,
  componentsOf,
  counted,
  list,
  nodeKey,
  preflight,
  restatectl,
  without,
} from '@restate-preflight/core'
import { isLeaving } from '@restate-preflight/core/helpers'
import {
  admitLogServers,
  canPlaceReplicas,
  destinationOf,
  findDownNodes,
  findHoldings,
  isActiveWorkerNode,
  isDown,
  spareLogServer,
  toAction,
} from '@restate-preflight/core/host'
import {
  formatReplication,
  type RegisteredNode,
  type ReplicationProperty,
} from '@restate-preflight/core/model'
import { listLastSteps } from './last-steps.ts'
import { type RuleAnswer, noDetails, sameQuestion } from '../question/question.ts'
import { hasRecords, listRemains } from './remains.ts'
import { listStepsToEmpty, listStepsToHandOver } from './removal-steps.ts'
import type { KnownSituation } from '../question/situation.ts'
import { findOutWhy } from './ways-out.ts'

export const noNodeLeft = ({ parts, question: { step, nodes } }: KnownSituation): RuleAnswer | null =>
  step === 'remove' && parts.configuration.nodes.every(({ id }) => nodes.has(id))
    ? { ...noDetails, answer: 'no', because: 'no other node is left' }
    : null

export const tooFewNodesLeft = ({
  parts,
  snapshot,
  question: { step, nodes },
}: KnownSituation): RuleAnswer | null => {
  const shortages = step === 'remove' ? shortagesWithout(parts, nodes) : []
  const [first] = shortages
  if (first === undefined) return null
  const registered = parts.configuration.nodes
  const reserve = registered.filter(
    (node) => !nodes.has(node.id) && node.storageState === 'read-only' && !isLeaving(node),
  )
  const down = findDownNodes(snapshot)
  // If a node that runs leaves too, the filter of the steps asks for the others first.
  const lost = nodes.isSubsetOf(down)
    ? registered.filter((node) => nodes.has(node.id) && storesLogs(node)).length
    : 0
  return {
    ...noDetails,
    answer: 'no',
    because: `the other nodes are too few for the replication of ${first.subject}s (${formatReplication(first.replication)})`,
    nextSteps:
      first.subject === 'log' && reserve.length > 0
        ? [...admitLogServers(reserve, parts.nameOf), { text: 'Then ask again.' }]
        : [{ text: 'Add another node first.' }, ...stepsToLowerReplication(shortages, lost)],
  }
}

/** Without partition snapshots, Restate keeps the old records on the nodes that leave. Old versions do not report their settings. */
export const partitionSnapshotsMissing = (situation: KnownSituation): RuleAnswer | null => {
  const { parts, question } = situation
  const { step, nodes } = question
  if (step !== 'remove' || !hasRecords(parts, nodes)) return null
  const unable = parts.configuration.nodes
    .filter(
      ({ id, roles }) => !nodes.has(id) && roles.includes('worker') && destinationOf(parts, id) === null,
    )
    .map(({ id }) => id)
  if (unable.length === 0) return null
  return {
    ...noDetails,
    answer: 'no',
    because: `the removal requires snapshots, but ${list(unable.map(parts.nameOf))} ${agree(unable.length, 'has', 'have')} no snapshot destination`,
    nextSteps: [
      ...stepsBeforeRestarts(situation, unable),
      toAction({
        text: 'Set `destination` and `snapshot-interval` in the section `[worker.snapshots]` of the configuration, and restart the workers one at a time. Then ask again:',
        command: sameQuestion(parts.configuration, question),
      }),
    ],
  }
}

/** With a node down, the other nodes may be unable to restart. */
const stepsBeforeRestarts = (situation: KnownSituation, restarted: readonly number[]): readonly Action[] => {
  const { parts, question } = situation
  const down = parts.configuration.nodes
    .map(({ id }) => nodeKey(id))
    .filter((key) => isDown(parts.identOf(key)))
  const components = componentsOf(parts)
  if (down.length === 0 || restarted.every((id) => without(components, new Set([id])).answer === 'yes'))
    return []
  const isReplaced =
    new Set(down).isSubsetOf(new Set([...question.nodes].map(nodeKey))) &&
    fewNodesLeft(parts, question.nodes).length === 0
  if (isReplaced) return listStepsToHandOver(situation).map(toAction)
  return [
    toAction({
      text: `Before the next step, bring ${list(down.map(parts.nameOf))} back, or add a node with the same roles and ask again. Until then, restarting a worker stops calls. If a node does not start, see:`,
      command: preflight('explain', 'health/node-alive'),
    }),
  ]
}

/** The nodes still have replicas, records or a vote, or can get them. */
export const nodeStillUsed = (situation: KnownSituation): RuleAnswer | null => {
  const { parts, question } = situation
  const { step, nodes } = question
  const blockers = step === 'remove' ? listRemains(parts, nodes) : []
  const [first] = blockers
  if (first === undefined) return null
  return {
    ...noDetails,
    answer: 'no',
    because: first.reason,
    blockers,
    notes: [...fewNodesLeft(parts, nodes), ...noSpareLogServer(parts, nodes)],
    nextSteps: listStepsToEmpty(situation).map(toAction),
  }
}

export const replicasUnread = ({ parts, question: { step, nodes } }: KnownSituation): RuleAnswer | null => {
  const unread = step === 'remove' ? findHoldings(parts, nodes).unread.length : 0
  if (unread === 0) return null
  return {
    ...noDetails,
    answer: 'unknown',
    because: `it could not be read which nodes have replicas of ${counted(unread, 'partition')}`,
    nextSteps: [findOutWhy('Find out why:')],
  }
}

export const nothingLeftOnNode = (situation: KnownSituation): RuleAnswer | null => {
  const { parts, question } = situation
  if (question.step !== 'remove') return null
  return {
    ...noDetails,
    answer: 'yes',
    because: `nothing is left on ${list([...question.nodes].map(parts.nameOf))}`,
    notes: fewNodesLeft(parts, question.nodes),
    nextSteps: listLastSteps(situation).map(toAction),
  }
}

const storesLogs = ({ storageState }: RegisteredNode): boolean => storageState === 'read-write'

const fewNodesLeft = ({ configuration }: ClusterParts, leaving: ReadonlySet<number>): readonly string[] => {
  const staying = configuration.nodes.length - leaving.size
  return staying < 3
    ? [
        `Afterwards, ${counted(staying, 'node')} ${agree(staying, 'is', 'are')} left, and none of them can stop.`,
      ]
    : []
}

const noSpareLogServer = (parts: ClusterParts, leaving: ReadonlySet<number>): readonly string[] => {
  const { configuration } = parts
  const nodes = configuration.nodes.filter(({ id }) => !leaving.has(id))
  const losesServer = configuration.nodes.some((node) => leaving.has(node.id) && storesLogs(node))
  return losesServer && spareLogServer({ ...parts, configuration: { ...configuration, nodes } }) !== null
    ? ['Afterwards, logs need all remaining log servers, and none of them can stop.']
    : []
}

/** A replication that the remaining nodes cannot provide. */
interface Shortage {
  readonly subject: 'log' | 'partition'
  readonly replication: ReplicationProperty
  /** The number of remaining nodes that can hold a copy. */
  readonly nodes: number
}

/** Without enough log servers, logs stop as soon as their leader moves, which the first step of a removal causes. */
const shortagesWithout = (
  { configuration, table, logs: { defaultProvider } }: ClusterParts,
  leaving: ReadonlySet<number>,
): readonly Shortage[] => {
  const own = configuration.nodes.filter(({ id }) => leaving.has(id))
  const others = { ...configuration, nodes: configuration.nodes.filter(({ id }) => !leaving.has(id)) }
  const shortages: Shortage[] = []
  if (
    defaultProvider.kind === 'replicated' &&
    own.some(storesLogs) &&
    !canStoreLogs(others, defaultProvider.replication)
  )
    shortages.push({
      subject: 'log',
      replication: defaultProvider.replication,
      nodes: others.nodes.filter(storesLogs).length,
    })
  if (
    table.replication !== null &&
    own.some(isActiveWorkerNode) &&
    !canPlaceReplicas(others, table.replication, { has: () => true })
  )
    shortages.push({
      subject: 'partition',
      replication: table.replication,
      nodes: others.nodes.filter(isActiveWorkerNode).length,
    })
  return shortages
}

/** Not offered for copies in several zones or regions, because a plain number would also drop that rule. */
const stepsToLowerReplication = (shortages: readonly Shortage[], lostServers: number): readonly Action[] => {
  if (
    shortages.some(
      ({ nodes, replication: { zone, region } }) => nodes === 0 || (zone ?? region) !== undefined,
    )
  )
    return []
  // If records need all log servers, none of them can stop.
  const copiesOf = ({ subject, nodes }: Shortage): number =>
    subject === 'log' && nodes > 2 ? nodes - 1 : nodes
  // New segments also use the lost log servers, and cannot be sealed if those could have all copies of a record.
  if (shortages.some((one) => one.subject === 'log' && copiesOf(one) <= lostServers)) return []
  const cost = shortages.some(({ nodes }) => nodes === 1)
    ? 'With one copy, calls stop while its node is down, and the loss of its disk can lose data'
    : 'The cluster then tolerates fewer failures'
  const flags = shortages.flatMap((one) => [`--${one.subject}-replication`, String(copiesOf(one))])
  return [
    toAction({
      text: `Or, to shrink the cluster, lower the replication and ask again. ${cost}:`,
      command: restatectl('config', 'set', ...flags),
    }),
  ]
}
