/**
 * The built-in facts that come from the user, not from the cluster.
 * @packageDocumentation
 */

import type { Instant, OutageLimit } from '../model/index.ts'
import { builtInFact } from './fact-origin.ts'

/** What `can-i`, `plan` or the guard is asked to allow. */
export interface PlannedStep {
  /** The guard cannot know whether a pod returns, so it asks to `stop` during a rollout too. */
  readonly kind: 'stop' | 'restart' | 'upgrade' | 'remove' | 'register' | 'remove-deployment'
  /** With IDs such as `N2`. Empty for a deployment. */
  readonly nodes: readonly { readonly id: string; readonly name: string | null }[]
  /** The names of the services of the deployment. Empty for nodes. */
  readonly services: readonly string[]
  /** The version of Restate after an upgrade; null if it is not known. */
  readonly version: string | null
  /** When the question is answered. */
  readonly at: Instant
}

/** The part of `facts` that comes from the configuration and the command. */
export const givenFacts = {
  outageLimits: builtInFact<readonly OutageLimit[], 'cluster'>({
    id: 'run.outage-limits',
    per: 'cluster',
    summary: 'when the calls of a handler are an outage, if the configuration sets it (outages)',
    reads: [],
  }),
  step: builtInFact<PlannedStep, 'cluster'>({
    id: 'run.step',
    per: 'cluster',
    summary: 'the question of can-i, plan or the guard; a check that declares it runs only there',
    reads: [],
  }),
} as const
