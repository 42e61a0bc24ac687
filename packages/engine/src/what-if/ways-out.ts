import type { Action, ClusterParts, Effect, Failure } from '@restate-preflight/core'
import { list, nodeKey } from '@restate-preflight/core'
import { addCopies, spareLogServer } from '@restate-preflight/core/host'
import { isMetadataMember } from '@restate-preflight/core/model'
import { acceptPause } from './pause.ts'
import { type Question, sameQuestion } from './question.ts'

/** Other nodes that are already unavailable, formatted as `n1 (N2)`. */
interface Unavailable {
  readonly down: readonly string[]
  readonly cutOff: readonly string[]
}

/** What to do if a step is not safe. */
export const waysOut = (
  parts: ClusterParts,
  effect: Effect,
  question: Question,
  { down, cutOff }: Unavailable,
): readonly Action[] => {
  const { configuration, nameOf } = parts
  const { answer, blockers, dependsOn } = effect
  const { step, nodes } = question
  const failed = failedNodes(parts)
    .filter((id) => !nodes.has(id))
    .map(nameOf)
  const again = `${sameQuestion(configuration, question)} --wait 5m`
  switch (answer) {
    case 'yes':
      return []
    case 'not-now':
      return [{ text: 'Ask again in a moment, or wait until the answer is yes:', command: again }]
    case 'unknown':
      return [
        {
          text: `Find out why ${dependsOn[0] === undefined ? 'a node' : nameOf(dependsOn[0].node)} could not be read:`,
          command: 'restate-preflight status',
        },
      ]
    case 'no':
      if (down.length > 0) return [{ text: `Bring ${list(down)} back, then ask again:`, command: again }]
      if (cutOff.length > 0)
        return [
          {
            text: `${list(cutOff)} ${cutOff.length === 1 ? 'runs, but is' : 'run, but are'} cut off from the other nodes. Find out why:`,
            command: 'restate-preflight status',
          },
          { text: 'Then ask again:', command: again },
        ]
      if (failed.length > 0)
        return [
          {
            text: `A role of ${list(failed)} does not work. Find out which one:`,
            command: 'restate-preflight check health/roles-ready',
          },
          { text: 'Then ask again:', command: again },
        ]
      if (lostMembers(parts).length > 0)
        return [
          {
            text: `${list(lostMembers(parts).map(nameOf))} cannot vote in the metadata store. For the steps, see:`,
            command: 'restate-preflight explain consistency/raft-members-keep-up',
          },
          { text: 'Then ask again:', command: again },
        ]
      if (nodes.size > 1)
        return [
          {
            text: 'Stop fewer nodes at a time. To see which nodes can stop together:',
            command: `restate-preflight can-i ${step} --max`,
          },
        ]
      return [
        ...unique(blockers.flatMap(({ kind, ids }) => wayOutOf(kind, ids, moreCopies(parts)))),
        ...acceptPause(parts, effect, question),
      ]
  }
}

/** Nodes that run without one of their roles, for example because their disk was full. */
const failedNodes = ({ configuration, identOf }: ClusterParts): readonly number[] =>
  configuration.nodes.flatMap(({ id }) => {
    const ident = identOf(nodeKey(id))
    if (ident.status === 'unavailable') return []
    const { workerStatus, logServerStatus, adminStatus } = ident.value
    return [workerStatus, logServerStatus, adminStatus].includes('failsafe') ? [id] : []
  })

/** Members of the metadata store that run without their original data. */
const lostMembers = ({ configuration, identOf }: ClusterParts): readonly string[] =>
  configuration.nodes
    .filter(isMetadataMember)
    .map(({ id }) => nodeKey(id))
    .filter((node) => {
      const ident = identOf(node)
      return ident.status === 'collected' && ident.value.metadataServerStatus === 'standby'
    })

/** Several problems can have the same way out. */
const unique = (actions: readonly Action[]): readonly Action[] => [
  ...new Map(actions.map((action) => [action.text, action])).values(),
]

const moreCopies = (parts: ClusterParts): Action => {
  const step = addCopies(parts) ?? spareLogServer(parts)
  if (step !== null) return step
  const { defaultProvider } = parts.logs
  const { zone = 1, region = 1 } = defaultProvider.kind === 'replicated' ? defaultProvider.replication : {}
  return Math.max(zone, region) > 1
    ? { text: 'Run nodes in more zones or regions than the replication requires.' }
    : {
        text: 'Enough copies are configured, but too few nodes can take over. See what is missing:',
        command: 'restate-preflight check health/survives-node-loss',
      }
}

/** Why a single node may be missed although all others run. */
const wayOutOf = (kind: Failure['kind'], ids: readonly string[], moreCopies: Action): readonly Action[] => {
  switch (kind) {
    case 'no-quorum':
      return [
        {
          text: 'Run at least three nodes with the role `metadata-server`. If a new one does not become a member of the metadata store by itself, add it. For <NODE>, use its ID:',
          command: 'restatectl metadata-server add-node <NODE>',
        },
      ]
    case 'too-few-log-servers':
    case 'no-replica':
      return [moreCopies]
    case 'log-on-one-node':
      return [
        {
          text: 'See how to replicate the logs:',
          command: 'restate-preflight explain provisioning/log-provider-replicated',
        },
      ]
    case 'election-frozen':
      return [
        {
          text: 'Unfreeze the leader election:',
          command: `restatectl partitions leadership unfreeze ${ids.slice(0, 1).join('')}`,
        },
      ]
    case 'no-admin':
      return [{ text: 'Run a second node with the role `admin`.' }]
    case 'no-ingress':
      return [{ text: 'Run a second node with the role `http-ingress`.' }]
  }
}
