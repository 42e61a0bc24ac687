import type { CallState } from './call-groups.ts'
import type { CallPosition } from './call-position.ts'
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
  readonly because: 'split' | 'separate-servers' | 'unprovisioned' | 'starting'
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
   * - `partly-retried`: many calls do, and others succeed.
   * - `failed`: calls end with an error.
   * - `unmoved`: calls stand still, or take far longer than usual.
   */
  readonly because: 'retried' | 'failed' | 'unmoved' | 'partly-retried'
  /** How many calls there were since it began, and how many of them are affected. */
  readonly share?: { readonly calls: number; readonly failed: number }
  /** The result of the bad calls, their share, and their median duration if they are slow. */
  readonly level?: { readonly result: string; readonly share: number; readonly slowMs?: number }
  /** For `unmoved`: whether most late calls still end. */
  readonly isSlow?: boolean
  /** Set if all started calls of the handler that have made no progress since this time hang. */
  readonly hangingSince?: string
  /** The number of these calls, unless only a sample was read. */
  readonly hangingCalls?: number
  /** For calls that are stuck or slow: the duration from which a call is late, if earlier calls show it. */
  readonly lateSeconds?: number
  /** For `unmoved`: the services whose calls these calls wait for. */
  readonly awaited?: readonly string[]
  /** For `unmoved`: whether the deployment has received the calls, and has sent nothing at all. */
  readonly isUnanswered?: boolean
  readonly service: string
  readonly handler: string
  /** Null if the service is not registered. */
  readonly deployment: string | null
  /** Whether it began before that deployment was registered, and says nothing about its code. */
  readonly isOlderThanDeployment?: boolean
  /** The number of calls that wait, or that have ended with an error. */
  readonly calls: number
  /** The ID of one of them. */
  readonly example: string
  /** One of their errors, which can contain payload. If they stand still, a sentence that says where. */
  readonly seen: string
  /** Where most of the open calls are, if that is known. */
  readonly position?: CallPosition | undefined
  /** For how long it has lasted. */
  readonly seconds: number
  /** Whether it has lasted long enough to count. A run reads again until it has, or until it is over. */
  readonly hasLasted: boolean
  /** Set if the handler did better until this deployment was registered. */
  readonly release: { readonly revision: number; readonly ageSeconds: number } | null
}

/** A handler that has no outage, but is not known to work. */
export interface HandlerDoubt extends Pick<
  HandlerOutage,
  | 'service'
  | 'handler'
  | 'calls'
  | 'example'
  | 'seen'
  | 'position'
  | 'seconds'
  | 'hangingSince'
  | 'hangingCalls'
> {
  /**
   * - `new-error`, `returned-error`: it has a server error that it never had, or only had in an incident.
   * - `few-errors`: a known error has become more frequent, but in few calls.
   * - `new-delay`: it has new late calls.
   * - `more-waits`: since its release, more of its calls wait for a promise or signal.
   * - `few-succeed`, `few-end`: few or none of its calls succeed, or end at all.
   * - `no-answer`: its service has never sent anything for any of its calls.
   * - `hanging`, `left-hanging`: some of its calls hang, or those of an earlier release still do.
   * - `loop-stopped`: a loop of delayed calls has ended with an error.
   */
  readonly because:
    | 'new-error'
    | 'returned-error'
    | 'few-errors'
    | 'new-delay'
    | 'more-waits'
    | 'few-succeed'
    | 'few-end'
    | 'no-answer'
    | 'hanging'
    | 'left-hanging'
    | 'loop-stopped'
  /** For `loop-stopped`: the key of `example`, which can contain payload. */
  readonly objectKey?: string | undefined
  /** The state of the first of these calls. */
  readonly state: CallState
}
