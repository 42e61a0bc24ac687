import { type ClusterParts, componentsOf, facts, nodeKey } from '@restate-preflight/core'
import { lifecycleOf, partsOf } from '@restate-preflight/core/host'
import type { Loglet, RegisteredNode, ReplicationProperty, ReplicaView } from '@restate-preflight/core/model'
import type { ClusterBuilder } from '../src/index.ts'

/** The parts of the built cluster. */
export const partsIn = (builder: ClusterBuilder): ClusterParts => {
  const snapshot = builder.build()
  const parts = partsOf(snapshot, lifecycleOf(snapshot))
  if ('unread' in parts) throw new Error(parts.unread.message)
  return parts
}

/** The components of the built cluster. */
export const componentsIn = (
  builder: ClusterBuilder,
  change: (parts: ClusterParts) => ClusterParts = (parts) => parts,
) => componentsOf(change(partsIn(builder)))

/** Changes entries of the nodes configuration, by node ID. */
export const changeNodes = (
  builder: ClusterBuilder,
  changes: { readonly [id: number]: Partial<RegisteredNode> },
): ClusterBuilder =>
  builder.change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.map((node) => ({ ...node, ...changes[node.id] })),
  }))

/** Gives a log one segment for each of these loglets. */
export const setChain = (
  builder: ClusterBuilder,
  id: number,
  ...loglets: readonly Loglet[]
): ClusterBuilder => {
  const chain = loglets.map((loglet, index) => ({
    baseLsn: String(index + 1),
    index,
    createdAt: null,
    loglet,
  }))
  return builder.change(facts.logs, (value) => ({
    ...value,
    logs: value.logs.map((log) => (log.id === id ? { ...log, chain } : log)),
  }))
}

/** A loglet with two copies on these log servers. N1 is its sequencer. */
export const storedOn = (...nodeset: readonly number[]): Loglet => ({
  kind: 'replicated',
  logletId: '0',
  sequencer: { id: 1, generation: 1 },
  replication: { node: 2 },
  nodeset,
})

/** Sets the replication of new segments. */
export const replicateLogs = (builder: ClusterBuilder, replication: ReplicationProperty): ClusterBuilder =>
  builder.change(facts.logs, (logs) => ({
    ...logs,
    defaultProvider: { kind: 'replicated' as const, replication, targetNodesetSize: 0 },
  }))

/** Sets the snapshot destinations of N1, N2, … Undefined stands for a node that does not report its settings. */
export const setDestinations = (
  builder: ClusterBuilder,
  ...destinations: readonly (string | null | undefined)[]
): ClusterBuilder => {
  for (const [index, destination] of destinations.entries()) {
    const node = nodeKey(index + 1)
    if (destination === undefined) builder.forget(facts.settings, node)
    else builder.set(facts.settings, { 'worker.snapshots.destination': destination }, node)
  }
  return builder
}

/** Changes the replicas on one node in the view of one admin node. */
export const changeView = (
  builder: ClusterBuilder,
  admin: string,
  id: number,
  changes: Partial<ReplicaView>,
): ClusterBuilder =>
  builder.change(
    facts.clusterState,
    (view) => ({
      ...view,
      nodes: view.nodes.map((node) =>
        node.state === 'alive' && node.id === id
          ? { ...node, partitions: node.partitions.map((replica) => ({ ...replica, ...changes })) }
          : node,
      ),
    }),
    admin,
  )

/** What all admin nodes see of the only partition: on each node a healthy replica with these changes, or none. */
export const seeReplicas = (
  builder: ClusterBuilder,
  size: number,
  replicaOn: (id: number) => Partial<ReplicaView> | null,
): ClusterBuilder => {
  for (let admin = 1; admin <= size; admin++) {
    builder.change(
      facts.clusterState,
      (view) => {
        const [healthy] = view.nodes.flatMap((node) => (node.state === 'alive' ? node.partitions : []))
        return {
          ...view,
          nodes: view.nodes.map((node) => {
            const changes = replicaOn(node.id)
            return node.state === 'alive' && healthy !== undefined
              ? { ...node, partitions: changes === null ? [] : [{ ...healthy, ...changes }] }
              : node
          }),
        }
      },
      nodeKey(admin),
    )
  }
  return builder
}
