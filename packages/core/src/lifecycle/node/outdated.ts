import { formatNodeId } from '../../model/index.ts'
import type { NodeEntry } from '../../snapshot/snapshot.ts'
import { identOf, type ClusterView } from '../cluster-view.ts'

/** Why the process no longer represents its node: the node was removed, or a newer process has registered. Null if it still does. */
export const whyOutdated = (view: ClusterView, node: NodeEntry): string | null => {
  const own = identOf(view, node.key)?.nodeId
  if (own == null) return null
  if (view.nodesConfiguration?.tombstones.includes(own.id)) return 'it was removed from nodes_config'
  const registered = view.nodesConfiguration?.nodes.find(({ id }) => id === own.id)
  if (registered === undefined || own.generation >= registered.currentGeneration.generation) return null
  return `nodes_config contains a newer generation: ${view.nameOf(formatNodeId(registered.currentGeneration))}`
}
