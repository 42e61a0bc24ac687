import { facts } from '@restate-preflight/core'
import { type StoredCalls, delayedSends, storedCalls } from '@restate-preflight/core/host'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'

/** The three nodes report these features for each partition. */
export const withFeatures = (
  cluster: ClusterBuilder,
  featuresOf: (partitionId: number) => readonly string[],
): ClusterBuilder =>
  ['N1', 'N2', 'N3'].reduce(
    (builder, admin) =>
      builder.change(
        facts.clusterState,
        (view) => ({
          ...view,
          nodes: view.nodes.map((node) =>
            node.state === 'dead'
              ? node
              : {
                  ...node,
                  partitions: node.partitions.map((own) => ({
                    ...own,
                    enabledFeatures: featuresOf(own.partitionId),
                  })),
                },
          ),
        }),
        admin,
      ),
    cluster,
  )

/** Three nodes that have not migrated. Those without a version of their own have the first one. */
export const withVersions = (...versions: readonly (string | null)[]): ClusterBuilder =>
  withFeatures(
    clusterBuilder({ version: '1.7.12' })
      .change(facts.nodesConfiguration, (configuration) => ({
        ...configuration,
        nodes: configuration.nodes.map((node, index) => ({
          ...node,
          binaryVersion: versions[index] ?? versions[0] ?? null,
        })),
      }))
      .set(delayedSends, []),
    () => [],
  )

/** Three nodes with 1.7.12, whose calls were counted. The other partitions have as many calls together as the largest one. */
export const beforeUpgrade = ({
  largest = 0,
  started = [],
}: Partial<Pick<StoredCalls, 'started'> & Pick<StoredCalls['unmigrated'], 'largest'>> = {}): ClusterBuilder =>
  withVersions('1.7.12').set(storedCalls, { started, unmigrated: { total: 2 * largest, largest } })

/** Three nodes with 1.7.12, on which a service has just made a delayed send. */
export const withDelayedSends = (): ClusterBuilder =>
  withVersions('1.7.12').set(delayedSends, [
    { sender: 'Cart', service: 'Mail', handler: 'remind', count: 1, newestSeconds: 3 },
  ])
