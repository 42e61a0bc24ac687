/**
 * Derives from several snapshots which leaders are stuck. In one snapshot, a stuck leader and a busy one both have records to apply.
 * @packageDocumentation
 */

import { derived } from './derived.ts'
import { errorRecord } from './error/index.ts'
import type { Fact } from './fact.ts'
import { facts } from './facts.ts'
import { nodeKey, type Snapshot, valueOf, valuesOf } from './snapshot.ts'
import { backlogOf, type StoppedPartition } from './stopped-partitions.ts'

/** Admin nodes poll every 1.5 s. A leader that works applies something within four polls. */
export const stuckAfterMs = 6_000

/** A snapshot to compare with. */
export interface OtherSnapshot {
  readonly snapshot: Snapshot
  /** Whether a leader that is at the same record in both snapshots is stuck. Otherwise, the snapshot can only show progress. */
  readonly isConclusive: boolean
}

/** Adds `facts.stuckLeaders`. It is unavailable (RP6007) for partitions whose leader may still be either stuck or busy. */
export const withStuckLeaders = (snapshot: Snapshot, others: readonly OtherSnapshot[]): Snapshot => {
  const { endedAt } = snapshot
  const comparable = others.filter((other) => waitingLeaders(other.snapshot) !== null)
  const collected = (value: readonly string[]): Fact<readonly string[]> => ({
    status: 'collected',
    value,
    node: null,
    readAt: endedAt,
  })
  const none = collected([])
  const factFor = (partition: number): Fact<readonly string[]> => {
    const unmoved = (waitingLeaders(snapshot)?.get(partition) ?? []).filter(({ applied }) =>
      comparable.every((other) =>
        waitingLeaders(other.snapshot)
          ?.get(partition)
          ?.some((leader) => leader.applied === applied),
      ),
    )
    if (unmoved.length === 0) return none
    if (comparable.some(({ isConclusive }) => isConclusive)) return collected(unmoved.map(({ node }) => node))
    const error = errorRecord('RP6007', {
      target: String(partition),
      message: `the leader of partition ${partition} may be stuck or busy`,
    })
    return { status: 'unavailable', error, askedAt: endedAt, gaveUpAt: endedAt }
  }
  const partitions = valueOf(snapshot, facts.partitionTable)?.partitions ?? []
  const byPartition = Object.fromEntries(partitions.map(({ id }) => [id, factFor(id)]))
  return { ...snapshot, facts: { ...snapshot.facts, [facts.stuckLeaders.id]: byPartition } }
}

/** The partitions with a stuck leader. Empty if the fact was not derived. */
export const stuckPartitions = (snapshot: Snapshot): readonly StoppedPartition[] =>
  [...valuesOf(snapshot, facts.stuckLeaders)].flatMap(([partition, nodes]) =>
    nodes.map((node) => ({ partition: Number(partition), because: 'no-progress' as const, node })),
  )

interface WaitingLeader {
  readonly partition: number
  readonly node: string
  readonly applied: string
}

/** The leaders with records to apply, by partition, in the newest view of an admin node; null without a view. */
const waitingLeaders = derived((snapshot: Snapshot): ReadonlyMap<number, readonly WaitingLeader[]> | null => {
  const [newest] = [...valuesOf(snapshot, facts.clusterState).values()]
    .filter(({ refreshedAgoMs }) => refreshedAgoMs !== null)
    .toSorted((a, b) => (a.refreshedAgoMs ?? 0) - (b.refreshedAgoMs ?? 0))
  if (newest === undefined) return null
  const leaders = newest.nodes.flatMap((node) =>
    (node.state === 'alive' ? node.partitions : [])
      .filter(({ effectiveMode, brokenReason }) => effectiveMode === 'leader' && brokenReason === null)
      .filter((replica) => (backlogOf(replica) ?? 0n) > 0n)
      .map(({ partitionId, lastAppliedLsn }) => ({
        partition: partitionId,
        node: nodeKey(node.id),
        applied: lastAppliedLsn ?? '0',
      })),
  )
  return Map.groupBy(leaders, ({ partition }) => partition)
})
