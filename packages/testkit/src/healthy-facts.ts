import { clusterSubject, type facts, type FactValue, nodeKey } from '@restate-preflight/core'
import { metadataKeys } from '@restate-preflight/core/model'
import { laterKeys } from '@restate-preflight/core/host'
import {
  addressOf,
  callProbes,
  clusterStateView,
  epochMetadata,
  gossipView,
  ident,
  logletTails,
  logs,
  metadataDigest,
  metadataServerView,
  nodeMetrics,
  nodeSettings,
  nodesConfiguration,
  partitionTable,
  testFingerprint,
} from './healthy-values.ts'
import { invocations, outcomes } from './service-builders.ts'

/** The nodes and partitions of a built cluster. */
export interface Layout {
  readonly ids: readonly number[]
  readonly names: readonly string[]
  /** The IDs of the nodes whose addresses were given. */
  readonly given: readonly number[]
  readonly partitions: readonly number[]
  readonly version: string
}

/** Values by subject. */
type BySubject<T> = readonly (readonly [subject: string, value: T])[]

/** The values of each built-in fact in a healthy cluster without services. A fact without values is not in the snapshot. */
export const healthyFacts = ({
  ids,
  names,
  given,
  partitions,
  version,
}: Layout): { readonly [Name in keyof typeof facts]: BySubject<FactValue<(typeof facts)[Name]>> } => {
  const ofCluster = <const T>(value: T): BySubject<T> => [[clusterSubject, value]]
  const byNode = <T>(valueOf: (id: number) => T): BySubject<T> => ids.map((id) => [nodeKey(id), valueOf(id)])
  // One value for all nodes: with 200 nodes, separate views would need a lot of memory.
  const ofNodes = <const T>(value: T): BySubject<T> => byNode(() => value)
  const byPartition = <T>(valueOf: (id: number) => T): BySubject<T> =>
    partitions.map((id) => [String(id), valueOf(id)])
  const digests = (keys: readonly string[]) => keys.map((key) => [key, metadataDigest(key)] as const)
  return {
    addressContact: given.map((id) => [addressOf(id), { node: nodeKey(id) }]),
    ident: byNode(ident),
    advertised: byNode((id) => ({ address: addressOf(id), nodeId: { id, generation: 1 } })),
    cachedNodesConfiguration: byNode(() => metadataDigest('nodes_config')),
    cachedPartitionTable: byNode(() => metadataDigest('partition_table')),
    cachedLogs: byNode(() => metadataDigest('bifrost_config')),
    cachedRegistry: byNode(() => ({ ...metadataDigest('schema_registry'), version: 0, bodyVersion: 0 })),
    fingerprint: ofNodes(testFingerprint),
    metadataServer: ofNodes(metadataServerView(ids)),
    clusterState: ofNodes(clusterStateView(ids, partitions)),
    metrics: ofNodes(nodeMetrics(ids)),
    writeCounts: ofCluster([]),
    storeHealth: ofCluster({ healthy: 0, unhealthy: 0, unknown: 0 }),
    crashingReplicas: ofCluster([]),
    metadataWrites: ofCluster({ state: 'not-seen' }),
    clock: ofNodes({ minAheadMs: -5, maxAheadMs: 5 }),
    gossip: ofNodes(gossipView(ids)),
    settings: ofNodes(nodeSettings),
    linearizableRead: byNode(() => ({ version: 5, clusterFingerprint: testFingerprint, tookMs: 4 })),
    stored: [
      ...digests(metadataKeys),
      ...laterKeys.map((key) => [key, null] as const),
      ...digests(partitions.map((id) => `pp_epoch_${id}`)),
    ],
    epoch: byPartition((id) => epochMetadata(id, ids)),
    trimPoint: byPartition(() => '0'),
    storedAfter: ofCluster({ nodes_config: 5, partition_table: 5, bifrost_config: 5, schema_registry: null }),
    lostRegistryCodecs: ofCluster([]),
    nodesConfiguration: ofCluster(nodesConfiguration(ids, names, version)),
    partitionTable: ofCluster(partitionTable(partitions, ids)),
    logs: ofCluster(logs(partitions, ids)),
    logletTails: ofCluster(logletTails(partitions, ids)),
    brokenLogLinks: ofCluster([]),
    adminApi: ofCluster({ address: 'http://127.0.0.1:9070', version }),
    deployments: ofCluster([]),
    services: ofCluster([]),
    subscriptions: ofCluster([]),
    invocations: ofCluster(invocations()),
    outcomes: ofCluster(outcomes()),
    failingCalls: ofCluster([]),
    callsWithoutSlot: ofCluster([]),
    stalledCalls: ofCluster([]),
    deadlockedCalls: ofCluster([]),
    futureCalls: ofCluster([]),
    childCalls: ofCluster({ parents: [], uncounted: [] }),
    registryViews: ofCluster([]),
    probes: ofCluster(callProbes(ids, partitions)),
    pods: [],
    earlierSnapshot: [],
    history: [],
    outageLimits: [],
    etcdLimit: [],
    step: [],
    stuckLeaders: [],
    restarts: [],
    memberReads: [],
  }
}
