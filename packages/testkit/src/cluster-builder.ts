import {
  clusterSubject,
  errorRecord,
  facts,
  nodeKey,
  type ErrorCode,
  type ErrorRecord,
  type Fact,
  type FactDefinition,
  type FactValue,
  type NodeEntry,
  type Snapshot,
} from '@restate-preflight/core'
import type { MetadataServerView } from '@restate-preflight/core/model'
import {
  capturableFacts,
  deepFreeze,
  errorCodes,
  findDeclaredSetting,
  snapshotFormat,
  snapshotSchemaVersion,
  wellKnownKeys,
} from '@restate-preflight/core/host'
import { healthyFacts } from './healthy-facts.ts'
import { addressOf, ident, metadataDigest } from './healthy-values.ts'
import { maskLikeRun } from './mask-like-run.ts'

export { addressOf }

/** The size of the cluster, and other properties. */
export interface ClusterShape {
  /** Default 3, with the IDs N1, N2, … and all roles. */
  readonly nodes?: number
  /** Names of the nodes. Default n1, n2, … Use others to detect texts that confuse names and IDs. */
  readonly names?: readonly string[]
  /** Default 4. N1 leads partition 0, N2 leads partition 1, … */
  readonly partitions?: number
  /** Number of given addresses. Default 1. */
  readonly addresses?: number
  /** The version of Restate. Default 1.8.1. It does not follow new releases, so that golden files stay valid. */
  readonly version?: string
}

/** The time of built snapshots. The nodes have been running long enough that the cluster has settled. */
export const testTime = '2026-01-01T12:00:00.000Z'

/** Changes one value of a snapshot. */
type Change<T> = (value: T) => T

/**
 * Builds snapshots for tests. It starts as a healthy, settled cluster. A test then changes only what it is about. The methods change
 * the builder and return it.
 */
export interface ClusterBuilder {
  /** Sets the value of a fact, in which secrets are masked as in a run. The default subject is the cluster, or all nodes for a `nodeSetting`. */
  set<D extends FactDefinition<unknown>>(fact: D, value: FactValue<D>, subject?: string): ClusterBuilder
  /** Changes the value of a fact, based on its current value. */
  change<D extends FactDefinition<unknown>>(
    fact: D,
    change: Change<FactValue<D>>,
    subject?: string,
  ): ClusterBuilder
  /** Makes a fact unavailable, with an error code or a complete error. Default: RP2101, connection refused. */
  lose(fact: FactDefinition<unknown>, subject?: string, error?: ErrorCode | ErrorRecord): ClusterBuilder
  /** Removes a fact, as in a snapshot of an older version. */
  forget(fact: FactDefinition<unknown>, subject?: string): ClusterBuilder
  /** Makes all facts of a node unavailable. With `RP3001`, the node hangs. */
  down(node: string, code?: ErrorCode): ClusterBuilder
  /** Makes the probes for these partitions through the ingress of a node go unanswered. */
  unanswered(ingress: string, partitions: readonly number[]): ClusterBuilder
  /** Makes the ingress of a node refuse all requests with this HTTP status. */
  refusing(ingress: string, status: number): ClusterBuilder
  /** Adds a node that is waiting to be provisioned. Its key is `addressOf(id)`, which is also a given address. */
  waiting(id: number): ClusterBuilder
  /** Replaces the list of nodes. */
  nodes(change: Change<readonly NodeEntry[]>): ClusterBuilder
  /** The frozen snapshot. */
  build(): Snapshot
}

/** Facts that are read from each node. */
const factsOfNodes = capturableFacts.filter(({ per }) => per === 'node')

/** Facts about the cluster as a whole that are read through its nodes. */
const factsOfCluster = capturableFacts.filter(({ per, scope }) => per === 'cluster' && scope === undefined)

/** A healthy cluster without services. */
export const clusterBuilder = (shape: ClusterShape = {}): ClusterBuilder => {
  const ids = Array.from({ length: shape.nodes ?? 3 }, (_, index) => index + 1)
  const names = ids.map((id, index) => shape.names?.[index] ?? `n${id}`)
  const partitions = Array.from({ length: shape.partitions ?? 4 }, (_, index) => index)
  const entries = ids.map((id, index): NodeEntry => ({
    key: nodeKey(id),
    id,
    name: names[index] ?? null,
    address: addressOf(id),
    registered: true,
  }))
  const given = ids.slice(0, shape.addresses ?? 1)
  const builder = builderOf(entries, given.map(addressOf))
  const healthy = healthyFacts({ ids, names, given, partitions, version: shape.version ?? '1.8.1' })
  for (const name of Object.keys(healthy) as (keyof typeof healthy)[])
    for (const [subject, value] of healthy[name])
      builder.set<FactDefinition<unknown>>(facts[name], value, subject)
  return builder
}

/** Nodes that are waiting to be provisioned. Their keys are their addresses. */
export const unprovisionedBuilder = (shape: Pick<ClusterShape, 'nodes'> = {}): ClusterBuilder => {
  const ids = Array.from({ length: shape.nodes ?? 3 }, (_, index) => index + 1)
  const builder = builderOf([], [])
  for (const id of ids) builder.waiting(id)
  for (const key of wellKnownKeys) builder.lose(facts.stored, key, errorCodes.storeNotProvisioned)
  for (const fact of factsOfCluster) builder.lose(fact, clusterSubject, errorCodes.storeNotProvisioned)
  return builder
}

const waitingEntry = (id: number): NodeEntry => ({
  key: addressOf(id),
  id: null,
  name: null,
  address: addressOf(id),
  registered: false,
})

const waitingMetadataServer: MetadataServerView = {
  status: 'awaiting-provisioning',
  configuration: null,
  leader: null,
  raft: null,
  snapshot: null,
}

const unprovisionedIdent = (id: number) => ({
  ...ident(id),
  status: 'starting-up' as const,
  nodeId: null,
  adminStatus: 'starting-up' as const,
  workerStatus: 'starting-up' as const,
  logServerStatus: 'starting-up' as const,
  metadataServerStatus: 'awaiting-provisioning' as const,
  cachedVersions: { nodesConfiguration: 0, partitionTable: 0, logs: 0, schema: 0 },
})

const builderOf = (
  initialNodes: readonly NodeEntry[],
  initialAddresses: readonly string[],
): ClusterBuilder => {
  let entries = initialNodes
  let addresses = initialAddresses
  const table = new Map<string, Map<string, Fact<unknown>>>()
  const put = (fact: FactDefinition<unknown>, subject: string, value: Fact<unknown>) => {
    table.getOrInsertComputed(fact.id, () => new Map()).set(subject, value)
  }
  const builder: ClusterBuilder = {
    set: (fact, value, subject = clusterSubject) => {
      if (subject === clusterSubject && findDeclaredSetting(fact.id) !== undefined) {
        for (const { key } of entries) builder.set(fact, value, key)
        return builder
      }
      const node = fact.per === 'node' ? subject : fact.per === 'address' ? null : 'N1'
      put(fact, subject, { status: 'collected', value: maskLikeRun(fact, value), node, readAt: testTime })
      return builder
    },
    change: <D extends FactDefinition<unknown>>(
      fact: D,
      change: Change<FactValue<D>>,
      subject = clusterSubject,
    ) => {
      const present = table.get(fact.id)?.get(subject)
      const [example] = table.get(fact.id)?.keys() ?? []
      if (present === undefined && subject === clusterSubject && example !== undefined)
        throw new Error(
          `${fact.id} has a value for each ${fact.per}. Pass the ${fact.per} as the last argument, such as '${example}'.`,
        )
      if (present?.status !== 'collected')
        throw new Error(`the snapshot has no value for ${fact.id} of ${subject}`)
      return builder.set(fact, change(present.value as FactValue<D>), subject)
    },
    lose: (fact, subject = clusterSubject, cause = errorCodes.connectionRefused) => {
      const error = typeof cause === 'string' ? errorRecord(cause, { target: subject }) : cause
      put(fact, subject, { status: 'unavailable', error, askedAt: testTime, gaveUpAt: testTime })
      return builder
    },
    forget: (fact, subject = clusterSubject) => {
      table.get(fact.id)?.delete(subject)
      if (table.get(fact.id)?.size === 0) table.delete(fact.id)
      return builder
    },
    down: (node, code = errorCodes.connectionRefused) => {
      for (const fact of factsOfNodes) builder.lose(fact, node, code)
      for (const id of table.keys())
        if (findDeclaredSetting(id) !== undefined) builder.lose({ ...facts.settings, id }, node, code)
      const address = entries.find(({ key }) => key === node)?.address
      if (address !== undefined && addresses.includes(address))
        builder.lose(facts.addressContact, address, code)
      return table.get(facts.probes.id)?.get(clusterSubject)?.status === 'collected'
        ? builder.change(facts.probes, (probes) => ({
            ...probes,
            ingresses: probes.ingresses.filter((ingress) => ingress.node !== node),
          }))
        : builder
    },
    unanswered: (node, partitions) =>
      builder.change(facts.probes, (probes) => ({
        ...probes,
        ingresses: probes.ingresses.map((ingress) =>
          ingress.node === node
            ? {
                ...ingress,
                answered: ingress.answered.filter((id) => !partitions.includes(id)),
                unanswered: [...new Set([...ingress.unanswered, ...partitions])],
              }
            : ingress,
        ),
      })),
    refusing: (node, refusedWith) =>
      builder.change(facts.probes, (probes) => ({
        ...probes,
        ingresses: probes.ingresses.map((ingress) =>
          ingress.node === node ? { ...ingress, answered: [], unanswered: [], refusedWith } : ingress,
        ),
      })),
    waiting: (id) => {
      const entry = waitingEntry(id)
      const { key } = entry
      entries = [...entries, entry]
      addresses = [...addresses, key]
      builder
        .set(facts.addressContact, { node: key }, key)
        .set(facts.ident, unprovisionedIdent(id), key)
        .set(facts.fingerprint, null, key)
        .set(facts.metadataServer, waitingMetadataServer, key)
        .lose(facts.clusterState, key, errorCodes.serviceNotReady)
        .lose(facts.linearizableRead, key, errorCodes.storeNotProvisioned)
      for (const fact of [facts.cachedNodesConfiguration, facts.cachedPartitionTable, facts.cachedLogs]) {
        builder.set(fact, { ...metadataDigest('nodes_config'), version: 0, bodyVersion: 0 }, key)
      }
      return builder
    },
    nodes: (change) => {
      entries = change(entries)
      return builder
    },
    build: () =>
      deepFreeze(
        structuredClone({
          format: snapshotFormat,
          schemaVersion: snapshotSchemaVersion,
          takenAt: testTime,
          endedAt: testTime,
          addresses,
          nodes: entries,
          facts: Object.fromEntries([...table].map(([id, bySubject]) => [id, Object.fromEntries(bySubject)])),
          cost: { rpcs: 0, bytesReceived: 0, durationMs: 0, effects: [] },
        }),
      ),
  }
  return builder
}
