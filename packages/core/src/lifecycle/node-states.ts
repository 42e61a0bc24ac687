import type { NodeEntry } from '../snapshot/snapshot.ts'
import { factOfNode, type ClusterView } from './cluster-view.ts'
import type { NodeStateDefinition } from './definition.ts'
import { awaitingProvisioning } from './node/awaiting-provisioning.ts'
import { booting } from './node/booting.ts'
import { hung } from './node/hung.ts'
import { isolated } from './node/isolated.ts'
import { joining } from './node/joining.ts'
import { orphan } from './node/orphan.ts'
import { serving } from './node/serving.ts'
import { shuttingDown } from './node/shutting-down.ts'
import { starting } from './node/starting.ts'
import { unreachable } from './node/unreachable.ts'
import { zombie } from './node/zombie.ts'
import type { NodeLifecycle, NodeState, Stage } from '../model/state.ts'
import { canFollow } from './transition.ts'
import { errorCodes } from '../error/catalogue.ts'

/**
 * The states of a node in the order in which they are tested. The first one that applies is the state of the node, and the last one
 * always applies.
 */
export const nodeStateTable: readonly NodeStateDefinition[] = [
  unreachable,
  hung,
  shuttingDown,
  joining,
  booting,
  awaitingProvisioning,
  orphan,
  starting,
  isolated,
  zombie,
  serving,
]

/** The state of one node. */
export const nodeStateOf = (view: ClusterView, node: NodeEntry): NodeLifecycle => {
  for (const { state, judge } of nodeStateTable) {
    const because = judge(view, node)
    if (because !== null) return { state, because }
  }
  throw new Error('the last state of a node always holds')
}

/** Whether a node was skipped on purpose. Its state is then irrelevant for the cluster. */
export const wasNotAsked = (view: ClusterView, { key }: NodeEntry): boolean => {
  const fact = factOfNode(view, key)
  return fact?.status === 'unavailable' && fact.error.code === errorCodes.nodeSkipped
}

/** Whether a node in the state `before` can later be in the state `after`. `reached` is from `facts.earlierSnapshot`. */
export const nodeCanBecome = (before: NodeState, after: NodeState, reached?: Stage): boolean =>
  canFollow(nodeStateTable, before, after, reached)
