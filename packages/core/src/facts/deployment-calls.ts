/**
 * The fact that only `verify` reads. `facts.outcomes` counts by pin, which is not enough right after a registration: a call that fails
 * before its first step has no pin, and a forced registration keeps the ID of the code that it replaces.
 * @packageDocumentation
 */

import { declareFact } from './fact.ts'
import type { Deployment, Instant, StalledCalls } from '../model/index.ts'

/** What to read for `deploymentCalls`. */
export interface DeploymentCallsRequest {
  /** The deployment that is verified. */
  readonly release: Pick<Deployment, 'id' | 'createdAt'>
  readonly services: readonly string[]
  /** The IDs of the deployments whose revisions are needed. */
  readonly deployments: readonly string[]
  /** The times at which the counts are split. */
  readonly times: readonly Instant[]
  /** Whether to read `stalled`, which takes another query. */
  readonly withStalled: boolean
}

/** The value of `deploymentCalls`. */
export interface DeploymentCalls {
  readonly revisions: readonly {
    readonly deployment: string
    readonly service: string
    readonly revision: number
  }[]
  readonly ended: readonly EndedInPeriod[]
  /** The running calls without progress; empty unless requested. */
  readonly stalled: readonly StalledCalls[]
  readonly inherited: readonly InheritedCalls[]
}

/**
 * Calls that had failed before the registration, and have not recovered. Unless they are pinned to another deployment, they are left out of
 * all other counts of the snapshot.
 */
export interface InheritedCalls {
  readonly service: string
  readonly handler: string
  readonly count: number
  /** Whether they have failed on the new code too. The others are paused, wait for a retry, or are pinned to earlier code. */
  readonly hasFailedAgain: boolean
}

/** The retained calls of a handler that have ended between two of the requested times. Cancelled calls are left out. */
export interface EndedInPeriod {
  readonly service: string
  readonly handler: string
  /** Null for calls that were not pinned. */
  readonly deployment: string | null
  /** When the last of them ended. */
  readonly lastAt: Instant
  readonly succeeded: number
  readonly failed: number
  /** The most frequent errors, in this order. They can contain payload. */
  readonly errors: readonly string[]
}

/** The ended calls and the revisions of some services. */
export const deploymentCalls = declareFact<DeploymentCalls, 'cluster'>({
  id: 'admin.deployment-calls',
  per: 'cluster',
  summary: 'how the calls of some services have ended before and after a registration (POST /query)',
})
