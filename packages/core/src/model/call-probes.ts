import type { ErrorRecord } from './error-record.ts'

/**
 * The results of probes. A probe asks an ingress for the output of an invocation that does not exist. It travels to the leader of a
 * partition and back, like a call, and writes nothing.
 */
export interface CallProbes {
  /** The partitions that were to be tried. Those that are known to have no working leader are not among them. */
  readonly partitions: readonly ProbedPartition[]
  readonly ingresses: readonly IngressProbes[]
  /** What was not tried, because the number of probes is limited. `links`: pairs of an ingress and a node that leads partitions. */
  readonly leftOut: {
    readonly partitions: number
    readonly links: number
  }
}

/** A partition, and its leader at the time of the probes. */
export interface ProbedPartition {
  readonly id: number
  /** The key of the node, for example `N2`; null if it is unknown. */
  readonly node: string | null
}

/** The probes through one ingress. A partition that is in neither list was not tried, or its result shows nothing. */
export interface IngressProbes {
  /** The key of its node; null for the URL in the configuration. */
  readonly node: string | null
  /** Null if this machine has no address for it. */
  readonly address: string | null
  /** IDs of the partitions that answered. */
  readonly answered: readonly number[]
  /** IDs of the partitions that did not answer in time, or for which the ingress reported a failure. */
  readonly unanswered: readonly number[]
  /** Set if it refused all requests, or kept refusing some at a slow pace, with this HTTP status: 429, or one from 500. */
  readonly refusedWith?: number
  /** Set if the configured ingress refused requests with 429 or 503, even if it answered their repetitions. */
  readonly refusals?: IngressRefusals
  /** Set if it accepts connections, but does not even answer the request for its health. */
  readonly isSilent?: true
  /** Only read if `ingress.request-size-limit` is 1 MiB or less. */
  readonly requests?: IngressCounts
  /** Why some or all probes have no result, for example a closed port; null if all have one. */
  readonly error: ErrorRecord | null
}

/** The requests of one read that an ingress has refused. */
export interface IngressRefusals {
  /** The HTTP status of the last refusal. */
  readonly status: number
  readonly count: number
  /** All requests, including repetitions. */
  readonly requests: number
}

/** What an ingress has counted since the start of its process. */
export interface IngressCounts {
  /** Includes health checks and probes, and since Restate 1.8 all requests that are too large. */
  readonly admitted: number
  /** The requests that became calls and were answered, also with an error of the handler. */
  readonly calls: number
}
