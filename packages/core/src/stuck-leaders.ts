/**
 * Derives from several snapshots which leaders are stuck. In one snapshot, a stuck leader and a busy one both have records to apply.
 * @packageDocumentation
 */

import { progressOf, waitingLeaders } from './cluster/leader-progress.ts'
import { newestView } from './cluster/newest-view.ts'
import { errorRecord } from './error/index.ts'
import type { Fact } from './fact.ts'
import { facts } from './facts.ts'
import { type Snapshot, valueOf, valuesOf } from './snapshot.ts'
import type { StoppedPartition } from './stopped-partitions.ts'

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
  const comparable = others.flatMap(({ snapshot: other, isConclusive }) => {
    const view = newestView(valuesOf(other, facts.clusterState))
    return view === undefined ? [] : [{ view, isConclusive }]
  })
  const unmovedByPartition = Map.groupBy(
    waitingLeaders(snapshot).filter((leader) =>
      comparable.every(({ view }) => progressOf(leader, view) === 'stuck'),
    ),
    ({ partition }) => partition,
  )
  const collected = (value: readonly string[]): Fact<readonly string[]> => ({
    status: 'collected',
    value,
    node: null,
    readAt: endedAt,
  })
  const none = collected([])
  const factFor = (partition: number): Fact<readonly string[]> => {
    const unmoved = unmovedByPartition.get(partition) ?? []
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
