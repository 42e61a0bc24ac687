import type { NodeEntry, Target } from '@restate-preflight/core'

/** Whether a target is a registered node. */
export const isRegistered = (nodes: readonly NodeEntry[], target: Target): boolean =>
  nodes.some(({ key, registered }) => registered && key === target.id)

/** The reason for skipping a node that is not registered. */
export const notRegistered = 'the node is not in nodes_config'

/** The views of the admin nodes of this cluster. If the addresses lead to two clusters, the others show foreign replicas. */
export const keepOwnViews = <View>(
  nodes: readonly NodeEntry[],
  views: ReadonlyMap<string, View>,
): ReadonlyMap<string, View> =>
  new Map([...views].filter(([id]) => isRegistered(nodes, { kind: 'node', id })))
