/**
 * Derives from several snapshots which leaders are stuck. In one snapshot, a stuck leader and a busy one both have records to apply.
 * @packageDocumentation
 */

import { type Fact, facts, type Snapshot, valueOf, valuesOf } from '@restate-preflight/core'
import { newestView } from '@restate-preflight/core/helpers'
import { collectedAt, progressOf, waitingLeaders } from '@restate-preflight/core/host'
import { askForRecheck, type OtherSnapshot } from './undecided.ts'

/** Admin nodes poll every 1.5 s. A leader that works applies something within four polls. */
export const stuckAfterMs = 6_000

/** Derives `facts.stuckLeaders` by partition. It is undecided for partitions whose leader may still be either stuck or busy. */
export const stuckLeadersIn = (
  snapshot: Snapshot,
  others: readonly OtherSnapshot[],
): Record<string, Fact<readonly string[]>> => {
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
  const collected = (value: readonly string[]): Fact<readonly string[]> =>
    collectedAt(value, snapshot.endedAt)
  const none = collected([])
  const factFor = (partition: number): Fact<readonly string[]> => {
    const unmoved = unmovedByPartition.get(partition) ?? []
    if (unmoved.length === 0) return none
    if (comparable.some(({ isConclusive }) => isConclusive)) return collected(unmoved.map(({ node }) => node))
    return askForRecheck(
      snapshot,
      `the leader of partition ${partition} may be stuck or busy`,
      String(partition),
    )
  }
  const partitions = valueOf(snapshot, facts.partitionTable)?.partitions ?? []
  return Object.fromEntries(partitions.map(({ id }) => [id, factFor(id)]))
}
