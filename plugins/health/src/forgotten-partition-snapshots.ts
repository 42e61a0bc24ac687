import { dayMs } from '@restate-preflight/core/helpers'
import type { ClusterStateView, Instant, NodesConfiguration } from '@restate-preflight/core/model'

/**
 * Whether a worker node may have stopped or left within the last day. Only the process that has taken a partition snapshot remembers it, so the repository can
 * then have later snapshots than any replica knows. The next leader usually takes a new one within a day.
 */
export const mayHaveForgottenPartitionSnapshots = (
  { nodes, tombstones, modifiedAt }: NodesConfiguration,
  view: ClusterStateView,
  now: Instant,
): boolean => {
  if (tombstones.length > 0 && modifiedAt !== null && Date.parse(now) - Date.parse(modifiedAt) < dayMs)
    return true
  const steady = view.nodes.filter((node) => node.state === 'alive' && 1_000 * node.uptimeSeconds >= dayMs)
  return nodes.some(({ id, roles }) => roles.includes('worker') && !steady.some((node) => node.id === id))
}
