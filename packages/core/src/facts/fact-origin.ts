/**
 * Where the value of a built-in fact comes from: from requests, or from other facts.
 * @packageDocumentation
 */

import { declareFact, type FactDefinition, type SubjectKind } from './fact.ts'

/** The size of a cluster, which determines the cost of a run. */
export interface ClusterSize {
  readonly nodes: number
  readonly partitions: number
}

/** Requests that are sent once, even if several facts and checks need them. */
export interface SharedRequest {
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

/** How the value of a built-in fact is obtained. */
export interface FactOrigin {
  /** The requests that are sent for it. Empty if it does not come from the nodes or the Admin API. */
  readonly reads?: readonly SharedRequest[]
  /** For a derived fact: the facts that are compared between snapshots. While it is undecided, each re-check reads them. */
  readonly compares?: readonly FactDefinition<unknown>[]
  /** Further facts that are read with it. */
  readonly uses?: readonly FactDefinition<unknown>[]
}

/** Declares a built-in fact with its origin, which authors of checks do not see. */
export const builtInFact = <T, Per extends SubjectKind>(
  definition: FactDefinition<T, Per> &
    FactOrigin &
    ({ readonly reads: unknown } | { readonly compares: unknown }),
): FactDefinition<T, Per> => declareFact(definition)

/** Requests that a healthy cluster does not need. */
export const rarely = (one: SharedRequest): SharedRequest => ({ ...one, isRare: true })

/** A size in bytes that grows with the cluster. */
export const estimateBytes =
  (base: number, { perNode = 0, perPartition = 0 } = {}) =>
  ({ nodes, partitions }: ClusterSize): number =>
    base + perNode * nodes + perPartition * partitions
