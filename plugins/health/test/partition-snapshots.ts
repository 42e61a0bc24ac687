import { facts } from '@restate-preflight/core'
import type { NodeSettings, ReplicaView } from '@restate-preflight/core/model'
import type { ClusterBuilder } from '@restate-preflight/testkit'

/** What the replicas of a partition know about its snapshots. */
interface Known {
  readonly leader?: Partial<ReplicaView>
  readonly follower?: Partial<ReplicaView>
  readonly uptimeSeconds?: number
}

/** All nodes have the same snapshot destination and these settings. */
export const withPartitionSnapshots = (
  builder: ClusterBuilder,
  settings: NodeSettings,
  { leader, follower, uptimeSeconds }: Known,
): ClusterBuilder => {
  const { nodes } = builder.build()
  for (const { key } of nodes) {
    builder
      .change(
        facts.settings,
        (own) => ({ ...own, 'worker.snapshots.destination': 's3:#000000000001', ...settings }),
        key,
      )
      .change(
        facts.clusterState,
        (view) => ({
          ...view,
          nodes: view.nodes.map((node) =>
            node.state === 'dead'
              ? node
              : {
                  ...node,
                  uptimeSeconds: uptimeSeconds ?? node.uptimeSeconds,
                  partitions: node.partitions.map((replica) => ({
                    ...replica,
                    ...(replica.effectiveMode === 'leader' ? leader : follower),
                  })),
                },
          ),
        }),
        key,
      )
  }
  return builder
}
