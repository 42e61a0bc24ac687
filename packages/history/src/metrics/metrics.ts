import {
  type FactDefinition,
  facts,
  type FactValue,
  type Snapshot,
  valueOf,
  valuesOf,
} from '@restate-preflight/core'
import { isCounted } from '@restate-preflight/core/host'
import type { Member, NodeMetrics, U64 } from '@restate-preflight/core/model'
import type { MetricReport, MetricUnit, NodeReport, Report, ServiceReport } from '@restate-preflight/engine'
import { isPartialRun } from '../partial-run.ts'
import { trafficMetrics } from './traffic-metrics.ts'
import { errorCodesIn } from './error-codes.ts'
import { type LogReading, longestLogs, findHighestLsns } from './log-positions.ts'

interface Metric<Reading> {
  readonly title: string
  readonly unit: MetricUnit
  /** The value in a run; null if it was not read. */
  readonly read: (reading: Reading) => number | null | undefined
}

interface ClusterReading {
  readonly report: Report
  /** Undefined if the run did not keep its snapshot. */
  readonly snapshot: Snapshot | undefined
}

interface NodeReading extends ClusterReading {
  readonly node: NodeReport
  readonly metrics: NodeMetrics | undefined
  readonly member: Member | undefined
}

const clusterMetrics = {
  'partitions-led': {
    title: 'partitions with a leader',
    unit: 'count',
    read: ({ report }) => report.cluster.partitions?.led,
  },
  'partitions-stopped': {
    title: 'partitions that do not execute calls',
    unit: 'count',
    read: ({ report }) =>
      report.cluster.nodes.length === 0 ? null : report.cluster.impact.stoppedPartitions,
  },
  'nodes-serving': {
    title: 'nodes that serve',
    unit: 'count',
    read: ({ report: { cluster } }) =>
      cluster.nodes.length === 0 ? null : cluster.nodes.filter(({ state }) => state === 'serving').length,
  },
  services: {
    title: 'registered services',
    unit: 'count',
    read: ({ report }) => report.cluster.services?.count,
  },
  'calls-waiting': {
    title: 'calls that wait for a key, a slot, a retry or an operator',
    unit: 'count',
    read: ({ report }) => report.cluster.services?.calls.waiting,
  },
  'calls-paused': {
    title: 'paused calls',
    unit: 'count',
    read: ({ report }) => report.cluster.services?.calls.paused,
  },
  grade: {
    title: 'grade of the cluster',
    unit: 'grade',
    read: ({ report }) => (isPartialRun(report) ? null : report.grade.score),
  },
  findings: {
    title: 'findings that count',
    unit: 'count',
    read: ({ report }) => report.findings.filter(isCounted).length,
  },
  coverage: {
    title: 'share of the checks that could run',
    unit: 'percent',
    read: ({ report }) => 100 * report.coverage,
  },
  'run-time': {
    title: 'duration of a run',
    unit: 'milliseconds',
    read: ({ report }) => report.run.durationMs,
  },
  elections: {
    title: 'leader elections of the metadata store',
    unit: 'total',
    read: ({ report }) => numberOf(report.cluster.metadata?.term),
  },
  'leader-changes': {
    title: 'leader changes of all partitions',
    unit: 'total',
    read: ({ snapshot }) =>
      sumOf(listFactValues(snapshot, facts.epoch).map((epoch) => Number(epoch?.epoch ?? 0))),
  },
  'metadata-read-time': {
    title: 'slowest read of the metadata store from this machine',
    unit: 'milliseconds',
    read: ({ snapshot }) =>
      maxOf(listFactValues(snapshot, facts.linearizableRead).map(({ tookMs }) => tookMs)),
  },
  'metadata-size': {
    title: 'largest value in the metadata store',
    unit: 'bytes',
    read: ({ snapshot }) =>
      maxOf(listFactValues(snapshot, facts.stored).flatMap((value) => value?.bytes ?? [])),
  },
  'log-segments': {
    title: 'segments of all logs',
    unit: 'count',
    read: ({ snapshot }) =>
      sumOf((listFactValues(snapshot, facts.logs)[0]?.logs ?? []).map(({ chain }) => chain.length)),
  },
  'records-applied': {
    title: 'records applied in all partitions',
    unit: 'total',
    read: ({ snapshot }) => sumOf([...findHighestLsns(snapshot, 'lastAppliedLsn').values()]),
  },
  'records-archived': {
    title: 'records in the snapshots of all partitions',
    unit: 'total',
    read: ({ snapshot }) => sumOf([...findHighestLsns(snapshot, 'archivedLsn').values()]),
  },
  'records-trimmed': {
    title: 'records trimmed from the logs of all partitions',
    unit: 'total',
    read: ({ snapshot }) => sumOf(listFactValues(snapshot, facts.trimPoint).map(Number)),
  },
} as const satisfies Record<string, Metric<ClusterReading>>

const nodeMetrics = {
  restarts: {
    title: 'number of starts of the node',
    unit: 'total',
    read: ({ node }) => node.generation,
  },
  uptime: {
    title: 'time since the start of the process',
    unit: 'seconds',
    read: ({ node }) => node.ageSeconds,
  },
  leaders: {
    title: 'partitions that the node leads',
    unit: 'count',
    read: ({ node }) => node.partitions?.leads,
  },
  replicas: {
    title: 'partitions that the node follows',
    unit: 'count',
    read: ({ node }) => node.partitions?.follows,
  },
  'log-copies': {
    title: 'logs that the node stores',
    unit: 'count',
    read: ({ node }) => node.logs?.nodesets,
  },
  sequencers: {
    title: 'logs that the node writes to as sequencer',
    unit: 'count',
    read: ({ node }) => node.logs?.sequencers,
  },
  'certificate-lifetime': {
    title: 'time until the certificate expires',
    unit: 'seconds',
    read: ({ node, snapshot, report }) => {
      const expiry = snapshot && valueOf(snapshot, facts.advertised, node.id)?.certificate?.validTo
      return expiry === undefined ? null : (Date.parse(expiry) - Date.parse(report.run.endedAt)) / 1000
    },
  },
  'raft-log-entries': {
    title: 'entries in the Raft log of the metadata server',
    unit: 'count',
    read: ({ node, report }) => {
      const server = report.cluster.metadata?.servers.find((one) => one.node === node.id)
      return server?.lastIndex == null || server.firstIndex === null
        ? null
        : Number(BigInt(server.lastIndex) - BigInt(server.firstIndex))
    },
  },
  'raft-snapshot-size': {
    title: 'size of the Raft snapshot of the metadata server',
    unit: 'bytes',
    read: ({ node, report }) =>
      numberOf(report.cluster.metadata?.servers.find((one) => one.node === node.id)?.snapshotBytes),
  },
  'fsync-time': {
    title: 'mean time of an fsync',
    unit: 'milliseconds',
    read: ({ member }) => member?.fsyncMs,
  },
  'store-read-time': {
    title: 'mean time of a read of the metadata store',
    unit: 'milliseconds',
    read: ({ member }) => member?.readMs,
  },
  'store-write-time': {
    title: 'mean time of a write to the metadata store',
    unit: 'milliseconds',
    read: ({ member }) => member?.writeMs,
  },
  'failed-writes': {
    title: 'failed writes to the metadata store',
    unit: 'total',
    read: ({ metrics }) => metrics?.metadataWrites?.failed,
  },
  'disk-usage': {
    title: 'size of the databases on the disk',
    unit: 'bytes',
    read: ({ metrics }) => fileBytesOf(metrics, () => true),
  },
  'partition-store-size': {
    title: 'size of the partition store on the disk',
    unit: 'bytes',
    // With a database for each partition, their names end with its ID.
    read: ({ metrics }) => fileBytesOf(metrics, (name) => /^db(-\d+)?$/.test(name)),
  },
  'log-store-size': {
    title: 'size of the stored logs on the disk',
    unit: 'bytes',
    read: ({ metrics }) => fileBytesOf(metrics, (name) => name === 'log-server' || name === 'local-loglet'),
  },
  'metadata-store-size': {
    title: 'size of the metadata store on the disk',
    unit: 'bytes',
    read: ({ metrics }) => fileBytesOf(metrics, (name) => name === 'replicated-metadata-server'),
  },
  'compaction-backlog': {
    title: 'data that the databases still have to compact',
    unit: 'bytes',
    read: ({ metrics }) =>
      sumOf((metrics?.databases ?? []).flatMap((one) => one.pendingCompactionBytes ?? [])),
  },
  'write-stalls': {
    title: 'time during which the databases stalled writes',
    unit: 'seconds',
    read: ({ metrics }) => sumOf((metrics?.databases ?? []).flatMap((one) => one.writeStallSeconds ?? [])),
  },
  'memory-pool-usage': {
    title: 'usage of the fullest memory pool',
    unit: 'percent',
    read: ({ metrics }) =>
      maxOf(
        (metrics?.memoryPools ?? []).flatMap(({ usedBytes, capacityBytes }) =>
          capacityBytes === null || capacityBytes === 0 ? [] : (100 * usedBytes) / capacityBytes,
        ),
      ),
  },
  'snapshot-age': {
    title: 'median age of the partition snapshots',
    unit: 'seconds',
    read: ({ metrics }) => metrics?.snapshotAgeSeconds,
  },
} as const satisfies Record<string, Metric<NodeReading>>

const logMetrics = {
  'log-length': {
    title: 'records in the log that were not trimmed',
    unit: 'count',
    read: ({ records }) => records,
  },
} as const satisfies Record<string, Metric<LogReading>>

const serviceMetrics = {
  'service-calls-waiting': {
    title: 'waiting calls of a service',
    unit: 'count',
    read: ({ calls }) => calls.waiting,
  },
} as const satisfies Record<string, Metric<ServiceReport>>

/** The name of a recorded number. */
export type MetricId =
  | 'error-codes'
  | keyof typeof clusterMetrics
  | keyof typeof nodeMetrics
  | keyof typeof logMetrics
  | keyof typeof serviceMetrics
  | keyof typeof trafficMetrics

/** A recorded number, as shown to people. */
export interface MetricInfo extends MetricReport {
  readonly id: MetricId
  /** For logs, only the longest ones are recorded, and for services the worst ones. */
  readonly per: 'cluster' | 'node' | 'log' | 'service'
}

const infosOf = (table: Record<string, Metric<never>>, per: MetricInfo['per']): readonly MetricInfo[] =>
  Object.entries(table).map(([id, { title, unit }]) => ({ id: id as MetricId, title, unit, per }))

/** All recorded numbers. */
export const metrics: readonly MetricInfo[] = [
  ...infosOf(clusterMetrics, 'cluster'),
  ...infosOf(nodeMetrics, 'node'),
  { id: 'error-codes', title: 'failed requests to the node, by error code', unit: 'count', per: 'node' },
  ...infosOf(logMetrics, 'log'),
  ...infosOf(serviceMetrics, 'service'),
  ...infosOf(trafficMetrics, 'service'),
]

/** The name of a number in a run: `leaders N1` for a node, `log-length 12` for a log, `findings` for the cluster. */
export const numberKey = (metric: string, subject: string | null): string =>
  subject === null ? metric : `${metric} ${subject}`

/** The nodes, logs or services of which a run has recorded a metric. */
export const listMetricSubjects = (
  numbers: Readonly<Record<string, number>>,
  metric: MetricId,
): readonly string[] =>
  Object.keys(numbers).flatMap((key) => (key.startsWith(`${metric} `) ? key.slice(metric.length + 1) : []))

/** The numbers of a run by their key. Numbers that were not read are missing. */
export const numbersOf = (report: Report, snapshot?: Snapshot): Readonly<Record<string, number>> => {
  const errors = snapshot === undefined ? [] : [...errorCodesIn(snapshot)]
  const numbers = new Map(errors.map(([subject, count]) => [numberKey('error-codes', subject), count]))
  if (report.cluster.lifecycle.state === 'no-contact') return Object.fromEntries(numbers)
  const reading = { report, snapshot }
  const keep = <Reading>(table: Record<string, Metric<Reading>>, of: Reading, subject: string | null) => {
    for (const [id, { read }] of Object.entries(table)) {
      const value = read(of) ?? null
      if (value !== null && Number.isFinite(value)) numbers.set(numberKey(id, subject), rounded(value))
    }
  }
  keep<ClusterReading>(clusterMetrics, reading, null)
  for (const node of report.cluster.nodes) {
    const own = snapshot && valueOf(snapshot, facts.metrics, node.id)
    const member = report.cluster.store?.members?.find((one) => one.node === node.id)
    keep<NodeReading>(nodeMetrics, { ...reading, node, metrics: own, member }, node.id)
  }
  for (const log of longestLogs(snapshot)) keep<LogReading>(logMetrics, log, String(log.id))
  for (const service of report.cluster.services?.listed.slice(0, maxServices) ?? [])
    keep<ServiceReport>(serviceMetrics, service, service.name)
  for (const calls of report.cluster.services?.traffic?.services ?? [])
    keep(trafficMetrics, calls, calls.service)
  return Object.fromEntries(numbers)
}

/** A cluster can have thousands of services. A report lists those with the most waiting calls first. */
const maxServices = 10

/** Whether a key names a number of this metric. */
export const isOfMetric = (key: string, metric: MetricId): boolean =>
  key.startsWith(metric) && (key.length === metric.length || key[metric.length] === ' ')

const rounded = (value: number): number => Math.round(value * 1000) / 1000

const numberOf = (value: U64 | null | undefined): number | null => (value == null ? null : Number(value))

const listFactValues = <Fact extends FactDefinition<unknown>>(
  snapshot: Snapshot | undefined,
  fact: Fact,
): readonly FactValue<Fact>[] => (snapshot === undefined ? [] : [...valuesOf(snapshot, fact).values()])

const sumOf = (values: readonly number[]): number | null =>
  values.length === 0 ? null : values.reduce((sum, value) => sum + value, 0)

const fileBytesOf = (
  metrics: NodeMetrics | undefined,
  includes: (database: string) => boolean,
): number | null =>
  sumOf(
    (metrics?.databases ?? []).flatMap(({ name, fileBytes }) => (includes(name) ? (fileBytes ?? []) : [])),
  )

const maxOf = (values: readonly number[]): number | null => (values.length === 0 ? null : Math.max(...values))

/** `leaders N1` for a node, `log-length 12` for a log, `nodes-serving` for the cluster. */
export type Numbers = Readonly<Record<string, number>>
