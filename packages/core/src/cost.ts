/**
 * The cost of reading facts, in calls and bytes.
 * @packageDocumentation
 */

import type { Check } from './check.ts'
import type { FactDefinition } from './fact.ts'
import { facts } from './facts.ts'
import { bytesText } from './quantities.ts'
import { foundationFacts } from './snapshot.ts'
import { counted } from './words.ts'

/** The size of a cluster, which determines the cost of a run. */
export interface ClusterSize {
  readonly nodes: number
  readonly partitions: number
}

/** The cluster size for which costs are documented. */
export const typicalSize: ClusterSize = { nodes: 3, partitions: 24 }

/** The cost of reading data from a cluster. */
export interface ReadCost {
  readonly rpcs: number
  /** Received bytes for typical contents, rounded up. */
  readonly bytes: number
}

/** Requests that are sent once, even if several facts and checks need them. */
interface Read {
  readonly per: 'node' | 'partition' | 'ingress and partition' | 'run'
  /** Number of requests for each node or partition, or for the run. */
  readonly rpcs: number
  /** Size of the responses to these requests. */
  readonly bytes: (size: ClusterSize) => number
  /** The called methods, with their names in Restate. */
  readonly calls: readonly string[]
  /** Whether these requests are unnecessary for a healthy cluster that does not change. The cost does not include them. */
  readonly isRare?: true
}

const sized =
  (base: number, perNode = 0, perPartition = 0) =>
  ({ nodes, partitions }: ClusterSize): number =>
    base + perNode * nodes + perPartition * partitions

const nodesConfiguration = sized(150, 330)
const partitionTable = sized(150, 0, 70)
const logs = sized(250, 0, 330)

const read = (per: Read['per'], rpcs: number, bytes: Read['bytes'], ...calls: readonly string[]): Read => ({
  per,
  rpcs,
  bytes,
  calls,
})

const rarely = (one: Read): Read => ({ ...one, isRare: true })

const getIdent = 'NodeCtlSvc.GetIdent'
const getMetadata = 'NodeCtlSvc.GetMetadata'
const proxyGet = 'MetadataProxySvc.Get'
const proxyGetVersion = 'MetadataProxySvc.GetVersion'

const reads = {
  ident: read('node', 1, sized(260), getIdent),
  cachedNodes: read('node', 1, nodesConfiguration, getMetadata),
  /** From the given address, assuming that there is only one. */
  nodesOfGiven: read('run', 1, nodesConfiguration, getMetadata),
  cachedPartitionTable: read('node', 1, partitionTable, getMetadata),
  cachedLogs: read('node', 1, logs, getMetadata),
  metadataServer: read('node', 1, sized(80, 12), 'MetadataServerSvc.Status'),
  clusterState: read(
    'node',
    1,
    ({ nodes, partitions }) => 30 * nodes + 2 * partitions * 90,
    'ClusterCtrlSvc.GetClusterState',
  ),
  linearizableRead: read('node', 1, nodesConfiguration, proxyGet),
  metrics: read('node', 1, sized(165_000, 0, 3_600), 'GET /metrics'),
  gossip: read('node', 1, sized(810, 12), 'ClusterCtrlSvc.Query'),
  /** One admin node queries all others. */
  settings: read('run', 1, sized(200, 2_600), 'ClusterCtrlSvc.Query'),
  epochs: read('partition', 1, sized(330), proxyGet),
  /** One admin node asks the log servers. Logs that they have not used since they started need a request each, as do all logs before 1.7. */
  trimPoints: read('run', 1, sized(300, 0, 30), 'ClusterCtrlSvc.Query', 'ClusterCtrlSvc.DescribeLog'),
  /** One admin node asks the log servers. */
  logletTails: read('run', 1, sized(600, 600, 120), 'ClusterCtrlSvc.Query'),
  ingressHealth: read('node', 1, sized(60), 'GET /restate/health'),
  /** Large clusters get fewer. */
  probes: read('ingress and partition', 1, sized(80), 'GET /restate/invocation/ID/output'),
  storedPartitionTable: read('run', 1, partitionTable, proxyGet),
  storedLogs: read('run', 1, logs, proxyGet),
  /** Depends on what is deployed; this is the size for a few services. */
  laterKeys: read('run', 2, sized(3_000), proxyGet),
  /** Only if metadata has changed during the run. */
  storedVersions: rarely(read('run', 4, sized(40), proxyGetVersion)),
  /** Only if a given address is not the registered one. */
  advertised: rarely(read('run', 1, sized(260), getIdent)),
  adminApi: read('run', 1, sized(600), 'GET /version'),
  /** The sizes from here on are those for a few services. */
  deployments: read('run', 1, sized(2_000), 'GET /deployments'),
  services: read('run', 1, sized(5_000), 'GET /services'),
  subscriptions: read('run', 1, sized(20), 'GET /subscriptions'),
  counts: read('run', 1, sized(2_000), 'POST /query'),
  /** Only if the counts show calls that may be stuck, or if there are subscriptions. */
  details: rarely(read('run', 5, sized(1_000), 'POST /query')),
} as const

/** The requests that the collector sends for each fact. */
const readsOfFacts: { readonly [Name in keyof typeof facts]: readonly Read[] } = {
  addressContact: [reads.ident, reads.nodesOfGiven],
  ident: [reads.ident],
  advertised: [reads.ident, reads.advertised],
  cachedNodesConfiguration: [reads.cachedNodes],
  cachedPartitionTable: [reads.cachedPartitionTable],
  cachedLogs: [reads.cachedLogs],
  fingerprint: [reads.linearizableRead],
  metadataServer: [reads.metadataServer],
  clusterState: [reads.clusterState],
  linearizableRead: [reads.linearizableRead],
  metrics: [reads.metrics],
  gossip: [reads.gossip],
  settings: [reads.settings],
  probes: [reads.ingressHealth, reads.probes],
  pods: [],
  earlierSnapshot: [],
  history: [],
  stuckLeaders: [reads.storedPartitionTable, reads.clusterState],
  brokenLogLinks: [reads.storedLogs, reads.settings, reads.logletTails],
  stored: [reads.storedPartitionTable, reads.storedLogs, reads.laterKeys, reads.epochs],
  storedAfter: [reads.storedVersions],
  nodesConfiguration: [reads.linearizableRead],
  partitionTable: [reads.storedPartitionTable],
  logs: [reads.storedLogs],
  epoch: [reads.storedPartitionTable, reads.epochs],
  trimPoint: [reads.storedPartitionTable, reads.storedLogs, reads.trimPoints],
  logletTails: [reads.logletTails],
  adminApi: [reads.adminApi],
  deployments: [reads.adminApi, reads.deployments],
  services: [reads.adminApi, reads.services],
  subscriptions: [reads.adminApi, reads.subscriptions],
  invocations: [reads.adminApi, reads.subscriptions, reads.counts],
  failingCalls: [reads.adminApi, reads.counts, reads.details],
  callsWithoutSlot: [reads.adminApi, reads.counts, reads.details],
  deadlockedCalls: [reads.adminApi, reads.counts, reads.details],
}

const readsById = new Map<string, readonly Read[]>(
  (Object.keys(readsOfFacts) as (keyof typeof facts)[]).map((name) => [facts[name].id, readsOfFacts[name]]),
)

const readsOf = (needed: Iterable<FactDefinition<unknown>>): readonly Read[] => [
  ...new Set([...needed].flatMap(({ id }) => readsById.get(id) ?? [])),
]

/** The total cost of reading several facts from a healthy cluster that does not change. Shared requests count once. */
export const costOf = (needed: Iterable<FactDefinition<unknown>>, size: ClusterSize): ReadCost => {
  const times = {
    node: size.nodes,
    partition: size.partitions,
    'ingress and partition': size.nodes * size.partitions,
    run: 1,
  }
  const sum = (count: (one: Read) => number) =>
    readsOf(needed).reduce((total, one) => total + (one.isRare ? 0 : times[one.per] * count(one)), 0)
  return { rpcs: sum(({ rpcs }) => rpcs), bytes: sum(({ bytes }) => bytes(size)) }
}

/**
 * The cost of a check in addition to the basic facts that every run reads: `RPCs: 2 per node, 1 per partition; 30 RPCs and 18 kB with
 * 3 nodes and 24 partitions`.
 */
export const checkCostText = (check: Check): string => {
  const basis = new Set(readsOf(foundationFacts))
  const own = Object.values(check.facts).filter((fact) => readsOf([fact]).some((one) => !basis.has(one)))
  const extra = readsOf(own).filter((one) => !basis.has(one) && !one.isRare)
  if (extra.length === 0) return 'no additional RPCs'
  const { rpcs, bytes } = costOf([...foundationFacts, ...own], typicalSize)
  const least = costOf(foundationFacts, typicalSize)
  const { nodes, partitions } = typicalSize
  return `RPCs: ${timesText(extra)}; ${counted(rpcs - least.rpcs, 'RPC')} and ${bytesText(bytes - least.bytes)} with ${nodes} nodes and ${partitions} partitions`
}

/** The requests for a fact. */
export interface FactRequests {
  /** Names of the methods: `Service.Method`, or method and path for HTTP. Empty if the fact needs no request. */
  readonly calls: readonly string[]
  /** Number of requests per node, partition or run, for example `1 per node` or `up to 4 per run`; `none` if there are none. */
  readonly times: string
  /** For a cluster of `typicalSize`, without other facts. */
  readonly cost: ReadCost
}

/** The requests for a fact, and their cost. Facts can share requests, so a run costs less than the sum. */
export const requestsOf = (fact: FactDefinition<unknown>): FactRequests => {
  const own = readsOf([fact])
  return {
    calls: [...new Set(own.flatMap(({ calls }) => calls))],
    times: timesText(own) || 'none',
    cost: costOf([fact], typicalSize),
  }
}

const timesText = (some: readonly Read[]): string =>
  (['node', 'partition', 'ingress and partition', 'run'] as const)
    .flatMap((kind) => {
      const reads = some.filter((one) => one.per === kind)
      const rpcs = reads.reduce((total, one) => total + one.rpcs, 0)
      const upTo = reads.some(({ isRare }) => isRare) ? 'up to ' : ''
      return rpcs === 0 ? [] : [`${upTo}${rpcs} per ${kind}`]
    })
    .join(', ')
