import type { Loglet, ReplicationProperty, Segment, U64 } from '../model/index.ts'

/** Nodes that a part of a log is on. */
export interface StoredSegment {
  readonly nodeset: readonly number[]
  readonly replication: ReplicationProperty
}

/** What is known about the records of a partition. */
export interface LogRecords {
  readonly chain: readonly Segment[]
  /** The last LSN that is in a partition snapshot; null if no snapshot is known. */
  readonly archivedLsn: bigint | null
  /** Undefined if it was not read. */
  readonly trimPoint: U64 | undefined
}

/**
 * The older segments that a new replica must read; null if it cannot start.
 *
 * Replicas that have reached the last segment do not need older ones, so these do not matter while such a replica is left. A new replica starts
 * from the latest partition snapshot, or from the first record if the log was never trimmed, and then reads all later records. They can be on other
 * nodes than new records. The last segment is not included, because each partition always needs it. Source: `PartitionStoreManager::open`.
 */
export const segmentsToReplay = ({
  chain,
  archivedLsn,
  trimPoint,
}: LogRecords): readonly StoredSegment[] | null => {
  const start = archivedLsn ?? 0n
  // A log can also be trimmed after the latest partition snapshot.
  if (trimPoint === undefined || start < BigInt(trimPoint)) return null
  const needed = chain.flatMap(({ loglet }, index) => {
    const next = chain[index + 1]
    return next !== undefined && BigInt(next.baseLsn) - 1n > start && loglet.kind !== 'sealed' ? [loglet] : []
  })
  // Other nodes cannot read logs that are not replicated.
  if (!needed.every(isReplicated)) return null
  const stored = needed.map(({ nodeset, replication }) => ({ nodeset, replication }))
  return [...new Map(stored.map((segment) => [JSON.stringify(segment), segment])).values()]
}

/** A segment on several log servers. */
export type ReplicatedLoglet = Extract<Loglet, { readonly kind: 'replicated' }>

export const isReplicated = (loglet: Loglet): loglet is ReplicatedLoglet => loglet.kind === 'replicated'
