/**
 * Finds partitions whose log is on the disk of one node, and that went on without it on another node.
 * @packageDocumentation
 */

import type { EpochMetadata, Log, Logs, NodesConfiguration, PartitionTable } from '../model/index.ts'

/** The metadata that shows where partitions have run. */
export interface Placements {
  readonly configuration: NodesConfiguration
  readonly table: PartitionTable
  readonly logs: Logs
  /** By partition ID. */
  readonly epochs: ReadonlyMap<string, EpochMetadata | null>
}

/** A partition that has different data on different nodes. */
export interface SplitPartition {
  readonly partition: number
  /** The ID of the node on which the partition started. */
  readonly origin: number
  /** The ID of the node that led it without these records. */
  readonly movedTo: number
}

/**
 * With the providers `local` and `in-memory`, each node has its own log under the same ID. A leader on another node finds it empty, and
 * starts with empty state. The positions of the replicas do not show this for long, because the new leader overtakes the old one.
 */
export const splitPartitions = ({
  configuration,
  table,
  logs,
  epochs,
}: Placements): readonly SplitPartition[] => {
  const local = new Map(logs.logs.filter(startsOnOneNode).map((log) => [log.id, log]))
  if (local.size === 0) return []
  const workers = configuration.nodes.filter(({ roles }) => roles.includes('worker')).map(({ id }) => id)
  const origin = Math.min(...workers, ...configuration.tombstones)
  return table.partitions.flatMap(({ id, logId }) => {
    const [log, epoch] = [local.get(logId), epochs.get(String(id))]
    // The first replica set has version 1.
    if (log === undefined || epoch == null || epoch.current.version < 2) return []
    const movedTo = firstSequencer(log) ?? epoch.leader?.nodeId.id ?? origin
    return movedTo === origin ? [] : [{ partition: id, origin, movedTo }]
  })
}

/** Whether the oldest records of a log are only on the node that wrote them. */
export const startsOnOneNode = ({ chain: [first] }: Log): boolean =>
  first?.loglet.kind === 'local' || first?.loglet.kind === 'in-memory'

/** The leader that ended the local segment. Restate makes it the sequencer of the next one. */
const firstSequencer = ({ chain }: Log): number | undefined =>
  chain.flatMap(({ loglet }) => (loglet.kind === 'replicated' ? loglet.sequencer.id : []))[0]
