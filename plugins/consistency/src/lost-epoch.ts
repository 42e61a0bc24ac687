import type { ActionText } from '@restate-preflight/core'
import { formatReplication, type PartitionTable } from '@restate-preflight/core/model'
import { keepRunning, nextMembership, patchEpoch } from './repairs.ts'
import { epochOf, leadersAmong, newestOf, type SeenReplica } from './seen-replicas.ts'

/** The replica that shows that a partition has had a leader, and so a stored epoch. Undefined if none does. */
export const findEpochWitness = (replicas: readonly SeenReplica[]): SeenReplica | undefined =>
  newestOf(leadersAmong(replicas)) ?? newestOf(replicas.filter((one) => epochOf(one) > 0n))

/** Writes the whole `pp_epoch_N` from the running replicas. `storedVersion` is 0 for a missing key. */
export const stepsToRebuildEpoch = (
  replicas: readonly SeenReplica[],
  table: PartitionTable | undefined,
  storedVersion: number,
): readonly ActionText[] => {
  const witness = findEpochWitness(replicas)
  const replication = table?.replication
  const { partitionId, updatedAt, lastObservedLeaderNode } = witness?.replica ?? {}
  if (
    witness === undefined ||
    partitionId === undefined ||
    !replication ||
    !updatedAt ||
    !lastObservedLeaderNode
  )
    return [
      keepRunning,
      'The running nodes do not show enough to write it back. Ask the Restate team for help.',
    ]
  const epoch = epochOf(witness)
  const value = {
    epoch,
    leader_metadata: {
      node_id: [lastObservedLeaderNode.id, lastObservedLeaderNode.generation],
      partition_id: partitionId,
    },
    current: {
      version: nextMembership,
      replica_set: [...new Set(replicas.map(({ node }) => node.id))].toSorted((a, b) => a - b),
      replication: formatReplication(replication),
      modified_at: Date.parse(updatedAt),
      context: {},
    },
    next: null,
  }
  const text = `Store the leader epoch and the running replicas of partition ${partitionId}.`
  return [
    keepRunning,
    'The repair cannot bring back a pinned leader, a frozen election or a frozen placement. Afterwards, set these again, and check again.',
    patchEpoch(text, { partition: partitionId, epoch, version: storedVersion }, [
      { op: 'add', path: '', value },
    ]),
  ]
}
