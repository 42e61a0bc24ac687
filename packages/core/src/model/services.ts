import type { Instant, U64 } from './scalar.ts'

/** The Admin API that the facts about services were read from. */
export interface AdminApi {
  readonly address: string
  /** The version of the server that answered. */
  readonly version: string
  /** Set if the calls could not be counted, but all partitions have answered a simpler query. */
  readonly partitionsAnswer?: boolean
}

/** The deployments that some connections to the URL of the Admin API have seen. */
export interface RegistryView {
  /** Their number, and the ID of the newest. */
  readonly deployments: number
  readonly newest: string | null
  readonly connections: number
}

/** A registered deployment. Its `additional_headers` can contain secrets, so their values are not kept. */
export interface Deployment {
  readonly id: string
  readonly kind: 'http' | 'lambda'
  /** The URI without credentials and query, or the ARN of an AWS Lambda function. A token in its path is `***` and a short hash. */
  readonly address: string
  readonly createdAt: string
  /** The range of service protocol versions that its SDK supports. */
  readonly minProtocol: number
  readonly maxProtocol: number
  /** For example `restate-sdk-typescript/1.17.2`; null if the SDK does not report it. */
  readonly sdk: string | null
  /** The names of its services, also of those that now have a newer deployment. */
  readonly services: readonly string[]
  /** The revision of each of these services. Missing in snapshots of older versions. */
  readonly revisions?: readonly number[]
  /** The flags of `restate deployments register` that repeat its options, such as `--metadata=team=shop`. A secret value is `***`. Missing if it has none. */
  readonly flags?: readonly string[]
  /** The names of its additional headers. Missing if it has none. */
  readonly headerNames?: readonly string[]
  /** Set if `address` lacks the credentials or the query of its URI. */
  readonly isAddressPartial?: true
}

/** The latest revision of a service, with the settings that apply to it. */
export interface Service extends CodeOptions {
  readonly name: string
  readonly kind: 'service' | 'virtual-object' | 'workflow'
  /** The ID of its latest deployment, on which new calls start. */
  readonly deployment: string
  readonly revision: number
  /** Whether it can be called through the ingress. */
  readonly isPublic: boolean
  readonly handlers: readonly Handler[]
  /** The option `metadata` of its code. A secret value is `***`. Missing if it is empty, and in snapshots of older versions. */
  readonly metadata?: Readonly<Record<string, string>>
  /** Durations such as `1h 30m`, which the helper `restateDurationMs` parses; null if the setting does not apply. */
  readonly idempotencyRetention: string | null
  readonly journalRetention: string | null
  readonly workflowRetention: string | null
  readonly inactivityTimeout: string | null
  readonly abortTimeout: string | null
}

/** Options of a service or a handler. Missing if those of the service apply, and in snapshots of older versions. */
export interface CodeOptions {
  readonly documentation?: string
  /** Whether state is read on demand, instead of being sent with each attempt. */
  readonly enableLazyState?: boolean
  /** With lazy state, the keys that are still sent with each attempt. Missing before Restate 1.8. */
  readonly preloadedKeys?: readonly string[]
  /** A handler only has the properties that it overrides. */
  readonly retryPolicy?: RetryPolicy
}

/** How a failing call is retried. Intervals are durations such as `500ms`. */
export interface RetryPolicy {
  readonly initialInterval?: string
  readonly exponentiationFactor?: number
  /** For a service, a missing maximum means that there is no limit. */
  readonly maxInterval?: string
  readonly maxAttempts?: number
  readonly onMaxAttempts?: 'pause' | 'kill'
}

/** A handler of a service. */
export interface Handler extends CodeOptions {
  readonly name: string
  /** An `exclusive` handler locks its key. Handlers of plain services are `shared`. */
  readonly kind: 'exclusive' | 'shared' | 'workflow'
  readonly isPublic: boolean
  /** The handler's own metadata, without that of the service. Missing if it is empty. */
  readonly metadata?: Readonly<Record<string, string>>
  /** Missing if that of the service applies. */
  readonly journalRetention?: string
  readonly idempotencyRetention?: string
  readonly inactivityTimeout?: string
  readonly abortTimeout?: string
}

/** A Kafka subscription. Its options can contain secrets, so they are not kept. */
export interface Subscription {
  readonly id: string
  /** `kafka://CLUSTER/TOPIC`. */
  readonly source: string
  /** The service and the handler that receive the events. */
  readonly service: string
  readonly handler: string
  /** The ID of the first subscription with the same consumer group, which may be this one. Missing if the group is not known. */
  readonly group?: string
  /** Missing in snapshots of older versions. */
  readonly createdAt?: Instant
}

/** The status of an invocation that has not completed, as in the table `sys_invocation`. */
export type InvocationStatus =
  'scheduled' | 'pending' | 'ready' | 'running' | 'backing-off' | 'suspended' | 'paused'

/** Invocations of one handler. Their ages are measured with the clock of the server. */
export interface Calls {
  readonly service: string
  readonly handler: string
  /** The deployment that the calls are pinned to. Null until they are pinned: they then use the latest one of their service. */
  readonly deployment: string | null
  readonly count: number
  /** The ID of one of these invocations. */
  readonly example: string
}

/** Invocations with the same handler, deployment and status. */
export interface OpenCalls extends Calls {
  readonly status: InvocationStatus
  /** The time since the oldest call was created. */
  readonly oldestSeconds: number
  /** The longest and the shortest time since one of the calls made progress. A retry is not progress. */
  readonly maxIdleSeconds: number
  readonly minIdleSeconds: number
  /** For scheduled calls, the time until the last one is due; null for all others. */
  readonly lastDueInSeconds: number | null
  /** The time until the first one is due, if that is earlier. */
  readonly firstDueInSeconds?: number
  /** The IDs of these calls, if there are at most ten. Missing before Restate 1.8, and after a scan of more than 100,000 calls. */
  readonly ids?: readonly string[]
}

/** The invocations of a cluster, counted by the server. */
export interface InvocationCounts {
  /** All invocations that have not completed. */
  readonly open: readonly OpenCalls[]
  /** The services with a successful call that Restate still retains, and the time since the last one. */
  readonly succeeded: readonly { readonly service: string; readonly lastSeconds: number }[]
  /** The IDs of the subscriptions that created a call that is open or still retained. */
  readonly delivering: readonly string[]
  /** When each of them created its newest call. Missing if there are none, and in snapshots of older versions. */
  readonly newestDeliveries?: readonly { readonly subscription: string; readonly createdAt: Instant }[]
  /** Set if only a sample of the ended calls was read. */
  readonly isSample?: true
  /** The time of the server when it counted. Missing if it has no calls, and in snapshots of older versions. */
  readonly now?: Instant
}

/** Invocations that are paused, or that have failed with the same error code since they last made progress. */
export interface FailingCalls extends Calls {
  readonly status: 'paused' | 'retrying'
  /** The error code of Restate, for example `RT0010`; null if the error has none. */
  readonly code: string | null
  /** The first line of the last error, which can contain payload; null if an operator paused the calls. */
  readonly reason: string | null
  /** The name of the step that threw this error, if any. It can contain payload. */
  readonly step?: string
  /** The longest time for which one of the calls has been failing or paused. */
  readonly oldestSeconds: number
  /** The same time for each of the 20 calls that began to fail last. */
  readonly newestSeconds: readonly number[]
  /** The number of calls that wait for the keys of these calls. Only calls of exclusive handlers block them. */
  readonly queued: number
  /** Set if the retries look intended: their status code is from 400 to 499, or many successful calls of the handler were retried too. */
  readonly isPolling?: true
  /** Set if the request to the deployment has failed, and not the handler. Missing in snapshots of older versions. */
  readonly kind?: DeploymentFailure
  /**
   * Set for calls without a pin, and for moved calls, that have not been tried on the latest deployment: the ID of the one that caused their error, or null if it
   * was removed.
   */
  readonly failedOn?: string | null
  /** Set if no call of the handler succeeded while these failed, but one has since their last attempt. */
  readonly isRecovering?: true
  /** Set if the calls were resumed or moved after an error, and have failed again. */
  readonly hasFailedAgain?: true
  /** Set if the calls are pinned, and each journal in a sample of them has more than the input and reads of state. */
  readonly haveSteps?: true
  /** Set if Restate would not keep the journal of one of the calls after its end, so that it cannot be restarted. */
  readonly lacksJournal?: true
  /** The partition keys of the calls in `newestSeconds`, rounded down to 16 bits. Missing in snapshots of older versions. */
  readonly partitionKeys?: readonly U64[]
  /** The IDs of these calls, if there are at most ten. Missing in snapshots of older versions. */
  readonly ids?: readonly string[]
}

/**
 * - `unreachable`: there is no connection.
 * - `denied`: the deployment, or a proxy in front of it, does not accept the credentials.
 * - `unavailable`: a proxy answers that the deployment is not available.
 * - `broken`: the request ends before its response is complete.
 */
export type DeploymentFailure = 'unreachable' | 'denied' | 'unavailable' | 'broken'

/** Running invocations that made their last progress within the same second. */
export interface StalledCalls extends Calls {
  /** When the last of them made progress, and the time since then. */
  readonly since: Instant
  readonly idleSeconds: number
  /** Whether their SDK has reported a wait, for example for a sleep. It can stay set after a step has ended. Always false before Restate 1.7. */
  readonly isWaiting: boolean
  /** Set if the journals of some of these calls were looked up, and show that the reported wait is over. */
  readonly hasWaitEnded?: boolean
}

/** Invocations of a service that could run, but wait for a free slot of the invoker. */
export interface CallsWithoutSlot {
  readonly service: string
  readonly count: number
  /** The longest time for which one of the calls has been waiting. */
  readonly oldestSeconds: number
}

/** Invocations that lock a key and wait for a call that needs the same key, directly or through other calls. */
export interface DeadlockedCalls extends Calls {
  /** The longest time since one of the calls made progress. */
  readonly oldestSeconds: number
  /** The number of calls that wait for their keys. */
  readonly queued: number
  /** The IDs of these calls. Missing in snapshots of older versions. */
  readonly ids?: readonly string[]
}
