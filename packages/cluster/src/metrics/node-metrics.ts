import { compareText, errorRecord } from '@restate-preflight/core'
import type {
  DatabaseMetrics,
  FailureDetectorMetrics,
  MemoryPoolMetrics,
  NodeMetrics,
  NodeTimings,
  RaftMetrics,
  Timing,
  WriteCounts,
} from '@restate-preflight/core/model'
import type { Reply } from '../transport/reply.ts'
import { parseMetrics, type MetricLine } from './parse-metrics.ts'

/** Parses the metrics in a reply. A text in another format becomes an error. */
export const nodeMetricsOf = (reply: Reply<string>, url: string): Reply<NodeMetrics> => {
  if (!reply.ok) return reply
  const metrics = toNodeMetrics(reply.value)
  if (metrics !== null) return { ...reply, value: metrics }
  const error = errorRecord('RP5002', {
    target: url,
    message: `the reply of ${url} to GET /metrics is not in the Prometheus text format`,
    layers: [url, 'GET /metrics'],
  })
  return { ok: false, error, askedAt: reply.askedAt, gaveUpAt: reply.readAt }
}

/** Names in 1.7.12. */
const names = {
  writeStopped: 'restate_rocksdb_is_write_stopped',
  delayedWrites: 'restate_rocksdb_actual_delayed_write_rate_bytes',
  pendingCompaction: 'restate_rocksdb_estimate_pending_compaction_bytes',
  backgroundErrors: 'restate_rocksdb_background_errors',
  writeStall: 'restate_rocksdb_db_write_stall_seconds_sum',
  tableFiles: 'restate_rocksdb_live_sst_files_size_bytes',
  blobFiles: 'restate_rocksdb_live_blob_file_size_bytes',
  leader: 'restate_metadata_server_replicated_leader_id',
  applied: 'restate_metadata_server_replicated_applied_lsn',
  committed: 'restate_metadata_server_replicated_committed_lsn',
  firstIndex: 'restate_metadata_server_replicated_first_index',
  lastIndex: 'restate_metadata_server_replicated_last_index',
  nodesSeen: 'restate_failure_detector_nodes_total',
  lonely: 'restate_failure_detector_lonely',
  blocked: 'restate_partition_blocked_flare',
  stops: 'restate_partition_stop_total',
  failedDownloads: 'restate_partition_store_snapshots_download_failed_total',
  uploads: 'restate_partition_store_snapshots_upload_total',
  failedUploads: 'restate_partition_store_snapshots_upload_failed_total',
  kafkaEvents: 'restate_kafka_ingress_requests_total',
  poolUsage: 'restate_memory_pool_usage_bytes',
  poolCapacity: 'restate_memory_pool_capacity_bytes',
  snapshotAge: 'restate_partition_snapshot_age_seconds',
  puts: 'restate_metadata_client_put_total',
  putDuration: 'restate_metadata_client_put_duration_seconds',
} as const

/** Different names in 1.6.2. */
const olderNames = { delayedWrites: 'restate_rocksdb_actual_delayed_write_rate' } as const

/** Summaries of which the sum and the count are read. The quantiles of RocksDB cover the whole uptime. */
const timed = {
  fsync: ['restate_rocksdb_wal_file_sync_seconds'],
  reads: [
    'restate_metadata_client_get_duration_seconds',
    'restate_metadata_client_get_version_duration_seconds',
  ],
  writes: [names.putDuration],
} as const

/** Unlike those of RocksDB, the quantiles of this summary forget old values. */
const operationTimes = 'restate_rocksdb_perf_total_duration_seconds'

const wanted: ReadonlySet<string> = new Set([
  ...Object.values(names),
  ...Object.values(olderNames),
  operationTimes,
  timed.reads[0],
  ...Object.values(timed)
    .flat()
    .flatMap((name) => [`${name}_sum`, `${name}_count`]),
])

/** Exported only after a partition was blocked or has stopped, with a view of its partitions, after a write, an upload or a failed download, with a Kafka consumer, or since 1.7. */
const onlySometimes: ReadonlySet<string> = new Set([
  names.blocked,
  names.stops,
  names.failedDownloads,
  names.uploads,
  names.failedUploads,
  names.kafkaEvents,
  names.snapshotAge,
  names.blobFiles,
  names.puts,
  names.putDuration,
])

/** Null if the text is not in the Prometheus text format. */
export const toNodeMetrics = (text: string): NodeMetrics | null => {
  const samples = parseMetrics(text, wanted)
  if (samples === null) return null
  const byName = Map.groupBy(samples, ({ name }) => name)
  const all = (name: string): readonly MetricLine[] => byName.get(name) ?? []
  const failedDownloads = total(all(names.failedDownloads)) ?? 0
  const uploads = { succeeded: total(all(names.uploads)) ?? 0, failed: total(all(names.failedUploads)) ?? 0 }
  return {
    bytes: Buffer.byteLength(text),
    databases: databasesIn(all),
    raft: raftIn(all),
    failureDetector: failureDetectorIn(all),
    blockedPartitions: all(names.blocked)
      .filter(({ value }) => value > 0)
      .map(({ labels }) => ({
        partition: labels.get('partition') ?? 'unknown',
        reason: labels.get('reason') ?? 'unknown',
      }))
      .toSorted((a, b) => Number(a.partition) - Number(b.partition) || compareText(a.reason, b.reason)),
    ...replicaErrorsIn(all),
    ...(failedDownloads > 0 && { failedDownloads }),
    ...(uploads.succeeded + uploads.failed > 0 && { uploads }),
    ...countKafkaEvents(all),
    memoryPools: memoryPoolsIn(all),
    snapshotAgeSeconds: single(
      all(names.snapshotAge).filter(({ labels }) => labels.get('quantile') === '0.5'),
    ),
    metadataWrites: writesIn(all),
    timings: timingsIn(all),
    ...recentTimesIn(all),
    absent: Object.values(names)
      .filter((name) => !onlySometimes.has(name) && !byName.has(name))
      .toSorted(compareText),
  }
}

type Samples = (name: string) => readonly MetricLine[]

/** JSON does not support NaN and infinity, and they have no meaning here. */
const finite = (value: number | undefined): number | null =>
  value !== undefined && Number.isFinite(value) ? value : null

const numbers = (samples: readonly MetricLine[]): readonly number[] =>
  samples.flatMap(({ value }) => finite(value) ?? [])

const single = (samples: readonly MetricLine[]): number | null => numbers(samples)[0] ?? null

/** Version 1.6 repeats the values of a database for each column family. */
const greatest = (samples: readonly MetricLine[]): number | null => {
  const values = numbers(samples)
  return values.length === 0 ? null : Math.max(...values)
}

/** The sum of the values of all column families. */
const total = (samples: readonly MetricLine[]): number | null => {
  const values = numbers(samples)
  return values.length === 0 ? null : values.reduce((sum, value) => sum + value, 0)
}

const databasesIn = (all: Samples): readonly DatabaseMetrics[] | null => {
  const database = ({ labels }: MetricLine): string => labels.get('db') ?? 'unknown'
  const ofDatabases = [
    names.writeStopped,
    names.delayedWrites,
    olderNames.delayedWrites,
    names.pendingCompaction,
    names.backgroundErrors,
    names.writeStall,
  ]
  const found = [...new Set(ofDatabases.flatMap((name) => all(name).map(database)))].sort(compareText)
  if (found.length === 0) return null
  return found.map((name) => {
    const own = (metric: string) => all(metric).filter((sample) => database(sample) === name)
    const stopped = greatest(own(names.writeStopped))
    return {
      name,
      isWriteStopped: stopped === null ? null : stopped !== 0,
      delayedWriteBytesPerSecond: greatest([...own(names.delayedWrites), ...own(olderNames.delayedWrites)]),
      pendingCompactionBytes: total(own(names.pendingCompaction)),
      fileBytes: total([...own(names.tableFiles), ...own(names.blobFiles)]),
      backgroundErrors: greatest(own(names.backgroundErrors)),
      writeStallSeconds: single(own(names.writeStall)),
    }
  })
}

/** Only for members. Other nodes export zeros or nothing. */
const raftIn = (all: Samples): RaftMetrics | null => {
  const leader = single(all(names.leader))
  const raft = {
    leader: leader === 0 ? null : leader,
    applied: single(all(names.applied)),
    committed: single(all(names.committed)),
    firstIndex: single(all(names.firstIndex)),
    lastIndex: single(all(names.lastIndex)),
  }
  return Object.values(raft).every((value) => value === null) ? null : raft
}

const failureDetectorIn = (all: Samples): FailureDetectorMetrics | null => {
  const seen = all(names.nodesSeen)
  const lonely = single(all(names.lonely))
  if (seen.length === 0 && lonely === null) return null
  return {
    nodes: Object.fromEntries(
      seen
        .map(({ labels, value }): [string, number] => [labels.get('state') ?? 'unknown', finite(value) ?? 0])
        .toSorted(([a], [b]) => compareText(a, b)),
    ),
    lonely: lonely === null ? null : lonely !== 0,
  }
}

const replicaErrorsIn = (all: Samples): Pick<NodeMetrics, 'replicaErrors'> => {
  const errors = all(names.stops).filter(({ labels }) => labels.get('type') !== 'normal')
  const byPartition = [...Map.groupBy(errors, ({ labels }) => labels.get('partition') ?? 'unknown')]
  return errors.length === 0
    ? {}
    : { replicaErrors: Object.fromEntries(byPartition.map(([id, own]) => [id, total(own) ?? 0])) }
}

/** Since 1.7, there is a counter for each partition of the topic. */
const countKafkaEvents = (all: Samples): Pick<NodeMetrics, 'kafkaEvents'> => {
  const counters = Map.groupBy(
    all(names.kafkaEvents),
    ({ labels }) => labels.get('subscription') ?? 'unknown',
  )
  if (counters.size === 0) return {}
  const kafkaEvents = [...counters].map(([subscription, own]) => ({ subscription, count: total(own) ?? 0 }))
  return { kafkaEvents: kafkaEvents.toSorted((a, b) => compareText(a.subscription, b.subscription)) }
}

/** The quantiles of the duration cover the last 40 to 60 s, and are 0 without a write in that time. */
const writesIn = (all: Samples): WriteCounts | null => {
  const counted = (status: string): number =>
    single(all(names.puts).filter(({ labels }) => labels.get('status') === status)) ?? 0
  return all(names.puts).length === 0
    ? null
    : {
        completed: counted('completed'),
        failed: counted('failed'),
        isRecent: greatest(all(names.putDuration)) !== 0,
      }
}

const timingsIn = (all: Samples): NodeTimings => {
  const timingOf = (summaries: readonly string[]): Timing | null => {
    const count = total(summaries.flatMap((name) => all(`${name}_count`)))
    const seconds = total(summaries.flatMap((name) => all(`${name}_sum`)))
    return count === null || seconds === null ? null : { count, seconds }
  }
  return { fsync: timingOf(timed.fsync), reads: timingOf(timed.reads), writes: timingOf(timed.writes) }
}

const recentTimesIn = (all: Samples): Pick<NodeMetrics, 'recentWrites' | 'recentReadMs'> => {
  const recentWrites = readQuantiles(
    all(operationTimes).filter(({ labels }) => labels.get('name') === 'loglet-write-batch'),
  )
  const recentReadMs = readQuantiles(all(timed.reads[0]))?.medianMs
  return { ...(recentWrites && { recentWrites }), ...(recentReadMs != null && { recentReadMs }) }
}

/** Quantiles are 0 without a sample. With a single sample, they differ only by their error of 0.01%. */
const readQuantiles = (samples: ReturnType<Samples>): NodeMetrics['recentWrites'] => {
  const [median, longest] = ['0.5', '1'].map((quantile) =>
    greatest(samples.filter(({ labels }) => labels.get('quantile') === quantile)),
  )
  if (!median || !longest) return undefined
  return { medianMs: longest - median <= longest / 10_000 ? null : toMs(median), longestMs: toMs(longest) }
}

const toMs = (seconds: number): number => Math.round(seconds * 100_000) / 100

const memoryPoolsIn = (all: Samples): readonly MemoryPoolMetrics[] | null => {
  const capacities = new Map(
    all(names.poolCapacity).map(({ labels, value }) => [labels.get('name'), finite(value)]),
  )
  const pools = all(names.poolUsage).flatMap(({ labels, value }) => {
    const name = labels.get('name')
    const used = finite(value)
    // For a pool without a limit, the capacity is zero or the largest possible number.
    const capacity = capacities.get(name) ?? 0
    const capacityBytes = capacity > 0 && capacity < Number.MAX_SAFE_INTEGER ? capacity : null
    return name === undefined || used === null ? [] : [{ name, usedBytes: used, capacityBytes }]
  })
  return pools.length === 0 ? null : pools.toSorted((a, b) => compareText(a.name, b.name))
}
