/**
 * Partitions that do not execute calls, and why.
 * @packageDocumentation
 */

import { isDown } from '../facts/silence.ts'
import { facts } from '../facts/facts.ts'
import { leadersOf } from './leaders.ts'
import { isSilent } from './states-in.ts'
import type { Lifecycle } from '../model/state.ts'
import { factOf, nodeKey, valueOf, valuesOf, type Snapshot } from '../snapshot/snapshot.ts'

/** A partition that does not execute calls, so callers have to wait. */
export interface StoppedPartition {
  readonly partition: number
  /**
   * `no-leader`: no node leads it. `leader-silent`: its leader does not answer. `no-progress`: its leader has records to apply, but
   * has not applied any of them between two snapshots.
   */
  readonly because: 'no-leader' | 'leader-silent' | 'no-progress'
  /** The node that leads it; null if there is none. */
  readonly node: string | null
}

/**
 * The partitions without a leader that answers, by ID. Empty if no admin node has a view of the partitions. One snapshot cannot
 * distinguish a stuck leader from a busy one, so `health/partition-makes-progress` compares several.
 */
export const stoppedPartitions = (
  snapshot: Snapshot,
  { nodes }: Pick<Lifecycle, 'nodes'>,
): readonly StoppedPartition[] => {
  const leaders = leadersOf(valuesOf(snapshot, facts.clusterState), valuesOf(snapshot, facts.epoch))
  if (leaders === null) return []
  const table = valueOf(snapshot, facts.partitionTable)?.partitions ?? []
  return table.flatMap(({ id: partition }): readonly StoppedPartition[] => {
    const leader = leaders.get(partition)
    if (leader === undefined) return [{ partition, because: 'no-leader', node: null }]
    if (leader === null) return []
    const node = nodeKey(leader)
    const isLost = isSilent(nodes.get(node)?.state) && isDown(factOf(snapshot, facts.ident, node))
    return isLost ? [{ partition, because: 'leader-silent', node }] : []
  })
}

/** The partitions with a stuck leader. Empty if the fact was not derived. */
export const stuckPartitions = (snapshot: Snapshot): readonly StoppedPartition[] =>
  [...valuesOf(snapshot, facts.stuckLeaders)].flatMap(([partition, nodes]) =>
    nodes.map((node) => ({ partition: Number(partition), because: 'no-progress' as const, node })),
  )
