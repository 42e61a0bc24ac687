/** The writes of a node to the metadata store since its process started, from its metrics. */
export interface WriteCounts {
  readonly completed: number
  /** Includes the writes that lost a race against another node, which also happens in a healthy cluster. */
  readonly failed: number
  /** Whether it has tried to write within about a minute. */
  readonly isRecent: boolean
}

/** The write counts of one process. */
export interface WritesOfNode extends WriteCounts {
  /** The key of the node. */
  readonly node: string
  readonly generation: number
}

/** How many addresses of etcd gave each answer. All are 0 for other stores, and if the nodes do not report their settings. */
export interface StoreHealth {
  readonly healthy: number
  readonly unhealthy: number
  /** Not reachable from this machine without credentials. */
  readonly unknown: number
}

/** What became of the writes to an external metadata store during a run. A cluster only writes when something changes. */
export type MetadataWrites =
  | { readonly state: 'accepted' | 'not-seen' }
  | {
      readonly state: 'refused'
      /** The keys of the nodes whose writes failed. Empty if the store itself reports that it is unhealthy. */
      readonly nodes: readonly string[]
      /** The number of writes that failed during the run. */
      readonly failed: number
    }
