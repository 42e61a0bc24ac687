import { facts, type Lifecycle, type Snapshot, valueOf } from '@restate-preflight/core'
import { closedLogs } from '@restate-preflight/core/host'
import { formatReplication, type Log, type Loglet, type LogProvider } from '@restate-preflight/core/model'

/** Statistics of the logs. Lists have at most 100 items. */
export interface LogsReport {
  readonly count: number
  readonly version: number
  /** The provider of new segments: `replicated`, `local`, `in-memory`, or another name that the cluster uses. */
  readonly provider: string
  readonly replication: string | null
  /** Number of logs by the nodeset size of their tail segment, smallest first. */
  readonly nodesets: readonly { readonly size: number; readonly logs: number }[]
  /** IDs of logs whose tail segment cannot be written to, whatever the state of nodes that were not asked. */
  readonly withoutWriteQuorum: readonly number[]
}

const maxListed = 100

/** Null if bifrost_config could not be read. */
export const logsOf = (snapshot: Snapshot, lifecycle: Lifecycle): LogsReport | null => {
  const logs = valueOf(snapshot, facts.logs)
  if (logs === undefined) return null
  const sizes = Map.groupBy(logs.logs.flatMap(replicatedTail), ({ nodeset }) => nodeset.length)
  return {
    count: logs.logs.length,
    version: logs.version,
    provider: providerName(logs.defaultProvider),
    replication:
      logs.defaultProvider.kind === 'replicated' ? formatReplication(logs.defaultProvider.replication) : null,
    nodesets: [...sizes]
      .map(([size, own]) => ({ size, logs: own.length }))
      .toSorted((a, b) => a.size - b.size),
    withoutWriteQuorum: closedLogs(snapshot, lifecycle).slice(0, maxListed),
  }
}

/** Number of tail nodesets that include a node, and number of logs that it writes as sequencer. */
export interface NodeLogs {
  readonly nodesets: number
  readonly sequencers: number
}

/** By plain node ID; all zero for a node that is not in any tail segment. Null if the logs could not be read. */
export const logsByNode = (snapshot: Snapshot): ((id: number) => NodeLogs) | null => {
  const tails = valueOf(snapshot, facts.logs)?.logs.flatMap(replicatedTail)
  if (tails === undefined) return null
  const members = Map.groupBy(
    tails.flatMap(({ nodeset }) => nodeset),
    (id) => id,
  )
  const writers = Map.groupBy(tails, ({ sequencer }) => sequencer.id)
  return (id) => ({ nodesets: members.get(id)?.length ?? 0, sequencers: writers.get(id)?.length ?? 0 })
}

const providerName = (provider: LogProvider): string =>
  provider.kind === 'unknown' ? provider.name : provider.kind

type ReplicatedLoglet = Extract<Loglet, { kind: 'replicated' }>

const replicatedTail = ({ chain }: Log): readonly ReplicatedLoglet[] => {
  const tail = chain.at(-1)?.loglet
  return tail?.kind === 'replicated' ? [tail] : []
}
