import type { BrokenPath } from './broken-path.ts'

/** Something that does not work for callers. It is derived from what was seen, and does not need a known cause. */
export type Outage = ClusterOutage | PartitionsOutage | IngressOutage | MetadataOutage | HandlerOutage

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
    | { readonly because: 'no-role' | 'down' }
    | { readonly because: 'no-answer'; readonly path: BrokenPath }
    | { readonly because: 'refused'; readonly status: number }
  )

/** Partitions cannot get new leaders, and deployments fail. */
export interface MetadataOutage extends OutageParts {
  readonly kind: 'metadata'
  readonly because: 'unreadable' | 'unwritable'
}

/** The calls of a handler on its latest deployment fail, or stand still. */
export interface HandlerOutage extends OutageParts {
  readonly kind: 'handler'
  /**
   * - `retried`: all calls fail, and are retried or paused.
   * - `failed`: all calls end with an error.
   * - `unmoved`: all calls stand still.
   * - `partly-retried`: some calls succeed, but at least a fifth keeps failing.
   */
  readonly because: 'retried' | 'failed' | 'unmoved' | 'partly-retried'
  readonly service: string
  readonly handler: string
  /** Null if the service is not registered. */
  readonly deployment: string | null
  /** The number of calls that wait, or that have ended with an error. */
  readonly calls: number
  /** The ID of one of them. */
  readonly example: string
  /** One of their errors, which can contain payload. If they stand still, a sentence that says where. */
  readonly seen: string
  /** For how long it has lasted. */
  readonly seconds: number
  /** Whether it has lasted long enough to count. A run reads again until it has, or until it is over. */
  readonly hasLasted: boolean
  /** Set if the handler worked on an earlier deployment, and never on this one. */
  readonly release: { readonly revision: number; readonly ageSeconds: number } | null
}
