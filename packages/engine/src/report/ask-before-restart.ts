/**
 * If a run may have missed a ban, its advice to restart a node begins with `can-i`, which ignores every selection of checks and reads the history.
 * @packageDocumentation
 */

import { type Action, facts, nodeNames, preflight, type Snapshot, valueOf } from '@restate-preflight/core'
import { errorKind, factOf, isSkipped, lifecycleOf, toAction } from '@restate-preflight/core/host'
import type { RestartAnswer } from './judge-restarts.ts'
import { lacksQuorum } from './restart-evidence.ts'

/** Without a quorum of the metadata store, `can-i` cannot find what a run has missed, and would only delay the way back to one. */
export const canFindBans = (snapshot: Snapshot): boolean =>
  valueOf(snapshot, facts.nodesConfiguration) !== undefined && !lacksQuorum(snapshot)

/** The step before a restart of these nodes, or of any node if none is named. None if that cannot do harm. */
export const askBeforeRestart = (
  nodes: readonly string[] | undefined,
  snapshot: Snapshot,
  restarts: RestartAnswer,
): readonly Action[] => {
  const risky = nodes?.filter(
    (node) =>
      isRegistered(node, snapshot) && (restarts.isStartUnknown || !refusesConnections(node, snapshot)),
  )
  if (risky?.length === 0) return []
  const only = risky?.length === 1 ? risky[0] : undefined
  const text =
    only === undefined
      ? 'Before you restart a node, ask whether that is safe. For <NODE>, use its name:'
      : `Before you restart ${nodeNames(snapshot.nodes)(only)}, ask whether that is safe:`
  return [toAction({ text, command: preflight('can-i', 'restart', only ?? '<NODE>'), isPrecondition: true })]
}

/** The nodes in a state whose usual steps include a restart. */
export const listNodesToRestart = (snapshot: Snapshot): readonly string[] => {
  const { nodes } = lifecycleOf(snapshot)
  return [...nodes].flatMap(([key, { state }]) =>
    ['hung', 'orphan', 'unreachable'].includes(state) && !wasSkipped(key, snapshot) ? key : [],
  )
}

const isRegistered = (node: string, { nodes }: Snapshot): boolean =>
  nodes.some(({ key, registered }) => registered && key === node)

const wasSkipped = (node: string, snapshot: Snapshot): boolean => {
  const ident = factOf(snapshot, facts.ident, node)
  return ident.status === 'unavailable' && isSkipped(ident.error)
}

const refusesConnections = (node: string, snapshot: Snapshot): boolean => {
  const ident = factOf(snapshot, facts.ident, node)
  return ident.status === 'unavailable' && errorKind(ident.error) === 'connection-failed'
}
