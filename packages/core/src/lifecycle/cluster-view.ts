import { facts } from '../facts/facts.ts'
import { isOutOfReach } from '../error/has-code.ts'
import type {
  EpochMetadata,
  Ident,
  Instant,
  Logs,
  MetadataServerView,
  NodesConfiguration,
  PartitionTable,
} from '../model/index.ts'
import { clusterSubject, type Fact, type FactDefinition } from '../facts/fact.ts'
import { nodeNames } from '../snapshot/node-names.ts'
import { factOf, valueOf, valuesOf, type NodeEntry, type Snapshot } from '../snapshot/snapshot.ts'
import type { ClusterStateView } from '../model/index.ts'
import type { LinearizableRead } from '../facts/facts.ts'
import type { NameOf } from '../words/words.ts'
import { errorCodes } from '../error/catalogue.ts'

/** The facts of a snapshot that the states of nodes and cluster depend on, looked up once. */
export interface ClusterView {
  readonly snapshot: Snapshot
  readonly now: Instant
  readonly nodes: readonly NodeEntry[]
  readonly nameOf: NameOf
  readonly idents: ReadonlyMap<string, Fact<Ident>>
  readonly reads: ReadonlyMap<string, Fact<LinearizableRead>>
  readonly metadataServers: ReadonlyMap<string, MetadataServerView>
  readonly adminViews: ReadonlyMap<string, ClusterStateView>
  /** Node key → fingerprints from caches and linearizable reads. Nodes without a fingerprint are missing. */
  readonly fingerprints: ReadonlyMap<string, ReadonlySet<string>>
  readonly nodesConfiguration: NodesConfiguration | undefined
  readonly partitionTable: PartitionTable | undefined
  readonly logs: Logs | undefined
  readonly epochs: ReadonlyMap<string, EpochMetadata | null>
  /** Keys that do not exist in the store. For keys with their own fact, also if no other key was read. */
  readonly absentKeys: readonly string[]
}

/** The facts that the lifecycle is derived from. Every run reads them. */
export const lifecycleFacts: readonly FactDefinition<unknown>[] = [
  facts.ident,
  facts.linearizableRead,
  facts.metadataServer,
  facts.clusterState,
  facts.fingerprint,
  facts.nodesConfiguration,
  facts.partitionTable,
  facts.logs,
  facts.epoch,
  facts.stored,
  facts.probes,
]

export const viewCluster = (snapshot: Snapshot): ClusterView => ({
  snapshot,
  now: snapshot.endedAt,
  nodes: snapshot.nodes,
  nameOf: nodeNames(snapshot.nodes),
  idents: new Map(snapshot.nodes.map(({ key }) => [key, factOf(snapshot, facts.ident, key)])),
  reads: new Map(snapshot.nodes.map(({ key }) => [key, factOf(snapshot, facts.linearizableRead, key)])),
  metadataServers: valuesOf(snapshot, facts.metadataServer),
  adminViews: valuesOf(snapshot, facts.clusterState),
  fingerprints: fingerprintsOf(snapshot),
  nodesConfiguration: valueOf(snapshot, facts.nodesConfiguration),
  partitionTable: valueOf(snapshot, facts.partitionTable),
  logs: valueOf(snapshot, facts.logs),
  epochs: valuesOf(snapshot, facts.epoch),
  absentKeys: absentKeysIn(snapshot),
})

/** The ident of a node, or why there is none; undefined if the node was not asked. */
export const factOfNode = (view: ClusterView, key: string): Fact<Ident> | undefined => view.idents.get(key)

/** The ident of a node, if it answered. */
export const identOf = (view: ClusterView, key: string): Ident | undefined => {
  const fact = factOfNode(view, key)
  return fact?.status === 'collected' ? fact.value : undefined
}

/** Why this machine cannot reach a node that the cluster sees as alive; undefined for all others. */
export const outOfReach = (view: ClusterView, key: string): string | undefined => {
  const fact = factOfNode(view, key)
  return fact?.status === 'unavailable' && isOutOfReach(fact.error) ? fact.error.message : undefined
}

/** `n3 (N3) at http://10.0.0.3:5122`; only the address for a node without an ID. */
export const nodeAt = ({ nameOf }: ClusterView, key: string, address: string): string =>
  key === address ? address : `${nameOf(key)} at ${address}`

/** Seconds from an instant to the time of the snapshot; Infinity without an instant. */
export const secondsSince = (view: ClusterView, instant: Instant | null | undefined): number =>
  instant == null ? Number.POSITIVE_INFINITY : (Date.parse(view.now) - Date.parse(instant)) / 1000

const absentKeysIn = (snapshot: Snapshot): readonly string[] => {
  const absent = [...valuesOf(snapshot, facts.stored)].flatMap(([key, value]) =>
    value === null ? [key] : [],
  )
  const lacking = Object.entries({
    bifrost_config: facts.logs,
    partition_table: facts.partitionTable,
  }).flatMap(([key, definition]) => {
    const fact = factOf(snapshot, definition, clusterSubject)
    return fact.status === 'unavailable' && fact.error.code === errorCodes.serviceNotReady ? [key] : []
  })
  return [...new Set([...absent, ...lacking])]
}

const fingerprintsOf = (snapshot: Snapshot): ReadonlyMap<string, ReadonlySet<string>> => {
  const found = new Map<string, Set<string>>()
  const add = (key: string, fingerprint: string | null) => {
    if (fingerprint !== null) found.getOrInsert(key, new Set()).add(fingerprint)
  }
  for (const [key, fingerprint] of valuesOf(snapshot, facts.fingerprint)) add(key, fingerprint)
  for (const [key, read] of valuesOf(snapshot, facts.linearizableRead)) add(key, read.clusterFingerprint)
  return found
}
