import type { BrokenPath } from '../broken-paths.ts'

/** Something that does not work for callers. It is derived from what was seen, and does not need a known cause. */
export type Outage = ClusterOutage | PartitionsOutage | IngressOutage | MetadataOutage

/** What all outages have. */
export interface OutageParts {
  /** What does not work, as a clause: `3 of 24 partitions have no leader`. */
  readonly problem: string
  /** The keys of the nodes that are involved. Stopping one of them may end the outage. */
  readonly nodes: readonly string[]
  /** The IDs of the partitions that are known to be affected. */
  readonly partitions: readonly number[]
}

/** There is no single cluster that could accept calls. */
export interface ClusterOutage extends OutageParts {
  readonly kind: 'cluster'
  readonly because: 'split' | 'unprovisioned' | 'starting'
}

/** Partitions execute no calls, through whichever ingress they arrive. */
export type PartitionsOutage = OutageParts & { readonly kind: 'partitions' } & (
    | { readonly because: 'no-leader' | 'leader-silent' | 'no-progress' | 'log-closed' | 'log-unreached' }
    | { readonly because: 'no-answer'; readonly path: BrokenPath }
  )

/** Calls do not get into the cluster, or not from an ingress to a leader. */
export type IngressOutage = OutageParts & { readonly kind: 'ingress' } & (
    { readonly because: 'no-role' | 'down' } | { readonly because: 'no-answer'; readonly path: BrokenPath }
  )

/** Partitions cannot get new leaders, and deployments fail. */
export interface MetadataOutage extends OutageParts {
  readonly kind: 'metadata'
  readonly because: 'unreadable' | 'unwritable'
}
