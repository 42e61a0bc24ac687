/**
 * Caches values that are derived from a fact.
 * @packageDocumentation
 */

import type { ClusterStateView, Log, Logs, NodeView, ReplicaView } from '../model/index.ts'

/**
 * Creates a function that derives a result from the value of a fact, and computes it once for each value. A check may run for 65,535
 * targets, so it should not search a list again each time. Facts never change, so the result depends only on the value. It is
 * released together with the value.
 */
export const derived = <Value extends object, Result>(
  derive: (value: Value) => Result,
): ((value: Value) => Result) => {
  const known = new WeakMap<Value, Result>()
  return (value) => known.getOrInsertComputed(value, derive)
}

/** The same for a list of values, which may be a new list each time. The last result is kept as long as the first value exists. */
export const derivedFromAll = <Value extends object, Result>(
  derive: (values: readonly Value[]) => Result,
): ((values: readonly Value[]) => Result) => {
  const known = new WeakMap<Value, { readonly values: readonly Value[]; readonly result: Result }>()
  return (values) => {
    const [first] = values
    if (first === undefined) return derive(values)
    const before = known.get(first)
    if (
      before?.values.length === values.length &&
      before.values.every((value, index) => value === values[index])
    )
      return before.result
    const result = derive(values)
    known.set(first, { values: [...values], result })
    return result
  }
}

/** The log with this ID, in the format of targets. */
export const logWithId = (logs: Logs, id: string): Log | undefined => logsById(logs).get(id)

const logsById = derived(
  ({ logs }: Logs): ReadonlyMap<string, Log> =>
    // If several logs have the same ID, the first one is used.
    new Map(logs.toReversed().map((log) => [String(log.id), log])),
)

/** A replica, and the node that it is on, as seen by an admin node. */
export interface ReplicaOnNode {
  readonly node: Extract<NodeView, { readonly state: 'alive' }>
  readonly replica: ReplicaView
}

/** The replicas of a partition on nodes that the admin node sees as alive. */
export const replicasIn = (view: ClusterStateView, partitionId: number): readonly ReplicaOnNode[] =>
  replicasByPartition(view).get(partitionId) ?? []

const replicasByPartition = derived(
  ({ nodes }: ClusterStateView): ReadonlyMap<number, readonly ReplicaOnNode[]> => {
    const found = new Map<number, ReplicaOnNode[]>()
    for (const node of nodes) {
      if (node.state === 'dead') continue
      for (const replica of node.partitions) {
        // `push` would reserve room for 16 more replicas in each list.
        found.set(replica.partitionId, (found.get(replica.partitionId) ?? []).concat({ node, replica }))
      }
    }
    return found
  },
)
