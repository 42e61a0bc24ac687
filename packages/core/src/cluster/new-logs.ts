import type { Lifecycle } from '../model/state.ts'
import type { Logs, NodesConfiguration } from '../model/index.ts'
import { canStoreLogs } from './quorum.ts'
import { nodeKey } from '../snapshot/snapshot.ts'

/**
 * Whether the nodes that are serving can store a new log. The first replica of a partition creates its log. So if a log is missing although
 * it could be stored, no replica has started. If it could not, the replicas are waiting for it.
 */
export const canCreateLogs = (
  { defaultProvider }: Logs,
  configuration: NodesConfiguration,
  lifecycle: Lifecycle,
): boolean => {
  if (defaultProvider.kind !== 'replicated') return true
  const nodes = configuration.nodes.filter(({ id }) => lifecycle.nodes.get(nodeKey(id))?.state === 'serving')
  return canStoreLogs({ ...configuration, nodes }, defaultProvider.replication)
}
