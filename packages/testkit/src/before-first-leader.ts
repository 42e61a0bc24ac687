import { facts, valuesOf } from '@restate-preflight/core'
import type { ClusterBuilder } from './cluster-builder.ts'

/** The replicas of a new cluster, which have neither seen a leader nor applied a record. */
export const beforeFirstLeader = (builder: ClusterBuilder): ClusterBuilder => {
  const unstarted = {
    effectiveMode: 'follower',
    lastObservedLeaderEpoch: null,
    lastObservedLeaderNode: null,
    lastAppliedLsn: null,
    durableLsn: null,
  } as const
  for (const [admin, view] of valuesOf(builder.build(), facts.clusterState)) {
    const nodes = view.nodes.map((node) =>
      node.state === 'alive'
        ? { ...node, partitions: node.partitions.map((replica) => ({ ...replica, ...unstarted })) }
        : node,
    )
    builder.set(facts.clusterState, { ...view, nodes }, admin)
  }
  return builder
}
