import { compareText, type ErrorRecord, facts, type Snapshot, valuesOf } from '@restate-preflight/core'
import type {
  DatabaseMetrics,
  Instant,
  Member,
  NodeMetrics,
  RepeatedElections,
} from '@restate-preflight/core/model'
import { repeatedElections, type ValueLimit, valueLimitIn } from '@restate-preflight/core/helpers'
import { factOf, readStoreMembers, termReadingOf, describeStoreWeakness } from '@restate-preflight/core/host'

/** The metadata store as seen by each node, and its storage (`status --metadata`, audits and `serve`). Reports of earlier versions can have only `nodes`. */
export interface MetadataStoreReport {
  /** All nodes that are registered or that answered. */
  readonly nodes: readonly MetadataAccessReport[]
  /** The figures that each registered node has measured itself. */
  readonly members?: readonly Member[]
  /** What weakens the store, as a clause; null if nothing was seen to. */
  readonly weakness?: string | null
  /** Null unless recorded runs show four elections in 15 minutes. */
  readonly repeatedElections?: RepeatedElections | null
  /** The ten largest values. */
  readonly keys?: readonly { readonly key: string; readonly version: number | null; readonly bytes: number }[]
  /** The size from which the nodes or etcd refuse a value; null if it is unknown. */
  readonly limitBytes?: number | null
  /** With etcd: whether its limit is stated, assumed or unknown, in sentences. */
  readonly limitNote?: string
  /** What has changed in the metadata since the previous recorded run of this profile. Missing without such a run. */
  readonly changes?: {
    /** The last 50 changes, the earliest first, each with the time of the first run that showed it. */
    readonly listed: readonly { readonly at: Instant; readonly text: string }[]
    readonly omitted: number
  }
}

/** How the metadata store is read through one node. */
export interface MetadataAccessReport {
  readonly node: string
  /** A linearizable read of nodes_config through the node. */
  readonly read: {
    /** Null if the read failed or the key does not exist. */
    readonly version: number | null
    readonly tookMs: number | null
    readonly error: ErrorRecord | null
  }
  /** Totals over all RocksDB databases; null if the metrics are missing or could not be read. */
  readonly storage: StorageReport | null
  /** The view of the failure detector (gossip); null as above. */
  readonly failureDetector: {
    readonly alive: number
    /** Dead, suspect, or failing over. */
    readonly others: number
    readonly lonely: boolean | null
  } | null
  /** The memory pool with the highest usage; null if there are no metrics for memory pools. */
  readonly fullestPool: { readonly name: string; readonly percent: number } | null
  /** Why the metrics could not be read. */
  readonly metricsError: ErrorRecord | null
}

export interface StorageReport {
  /** Databases that reject writes, and databases that delay them. */
  readonly stopped: readonly string[]
  readonly delayed: readonly string[]
  /** Since the start of the process; null if there is no metric. */
  readonly backgroundErrors: number | null
  readonly writeStallSeconds: number | null
  /** Bytes that are waiting for compaction. */
  readonly pendingCompactionBytes: number | null
}

export const metadataStoreOf = (snapshot: Snapshot, advise: Advise): MetadataStoreReport => ({
  nodes: snapshot.nodes.map(({ key }) => accessThrough(snapshot, key, advise)),
  members: readStoreMembers(snapshot).members,
  weakness: describeStoreWeakness(snapshot),
  repeatedElections: repeatedElections(termReadingOf(snapshot)),
  keys: [...valuesOf(snapshot, facts.stored)]
    .flatMap(([key, value]) => (value === null ? [] : { key, version: value.version, bytes: value.bytes }))
    .toSorted((a, b) => b.bytes - a.bytes || compareText(a.key, b.key))
    .slice(0, maxKeys),
  ...describeLimit(valueLimitIn(snapshot)),
})

const maxKeys = 10

const describeLimit = (limit: ValueLimit | null) => ({
  limitBytes: limit?.bytes ?? null,
  ...(limit?.note && { limitNote: limit.note }),
})

type Advise = (error: ErrorRecord) => ErrorRecord

const accessThrough = (snapshot: Snapshot, node: string, advise: Advise): MetadataAccessReport => {
  const read = factOf(snapshot, facts.linearizableRead, node)
  const metrics = factOf(snapshot, facts.metrics, node)
  const value = metrics.status === 'collected' ? metrics.value : null
  return {
    node,
    read:
      read.status === 'collected'
        ? { version: read.value.version, tookMs: read.value.tookMs, error: null }
        : { version: null, tookMs: null, error: advise(read.error) },
    storage: storageOf(value),
    failureDetector: failureDetectorOf(value),
    fullestPool: fullestPoolOf(value),
    metricsError: metrics.status === 'unavailable' ? advise(metrics.error) : null,
  }
}

const storageOf = (metrics: NodeMetrics | null): StorageReport | null => {
  const databases = metrics?.databases ?? null
  if (databases === null) return null
  const sum = (values: readonly (number | null)[]): number | null => {
    const known = values.flatMap((one) => one ?? [])
    return known.length === 0 ? null : known.reduce((total, one) => total + one, 0)
  }
  const namesOf = (where: (database: DatabaseMetrics) => boolean) =>
    databases.filter(where).map(({ name }) => name)
  return {
    stopped: namesOf(({ isWriteStopped }) => isWriteStopped === true),
    delayed: namesOf(({ delayedWriteBytesPerSecond }) => (delayedWriteBytesPerSecond ?? 0) > 0),
    backgroundErrors: sum(databases.map(({ backgroundErrors }) => backgroundErrors)),
    writeStallSeconds: sum(databases.map(({ writeStallSeconds }) => writeStallSeconds)),
    pendingCompactionBytes: sum(databases.map(({ pendingCompactionBytes }) => pendingCompactionBytes)),
  }
}

const failureDetectorOf = (metrics: NodeMetrics | null): MetadataAccessReport['failureDetector'] => {
  const detector = metrics?.failureDetector ?? null
  const alive = detector?.nodes['alive']
  if (detector === null || alive === undefined) return null
  const all = Object.values(detector.nodes).reduce((total, count) => total + count, 0)
  return { alive, others: all - alive, lonely: detector.lonely }
}

const fullestPoolOf = (metrics: NodeMetrics | null): MetadataAccessReport['fullestPool'] => {
  const pools = (metrics?.memoryPools ?? []).flatMap(({ name, usedBytes, capacityBytes }) =>
    capacityBytes === null ? [] : [{ name, percent: Math.floor((100 * usedBytes) / capacityBytes) }],
  )
  return pools.toSorted((a, b) => b.percent - a.percent)[0] ?? null
}
