/**
 * The question that a custom check can refuse.
 * @packageDocumentation
 */

import type { Instant } from './scalar.ts'

/** What `can-i`, `plan` or the guard is asked to allow. The profile `pre-deploy` asks to `register`, and `maintenance` to `restart`. */
export interface PlannedStep {
  /** The guard cannot know whether a pod returns, so it asks to `stop` during a rollout too. */
  readonly kind: 'stop' | 'restart' | 'upgrade' | 'remove' | 'register' | 'remove-deployment'
  /** With IDs such as `N2`. Empty for a deployment, and in `check` and `gate`. */
  readonly nodes: readonly { readonly id: string; readonly name: string | null }[]
  /** The names of the services of the deployment. Empty for nodes, and in `check` and `gate`. */
  readonly services: readonly string[]
  /** For `can-i register`, the URL or ARN without secrets. Missing for a manifest alone. */
  readonly address?: string
  /** For `can-i register`, whether the question has `--force`. */
  readonly force?: boolean
  /** The version of Restate after an upgrade; null if it is not known. */
  readonly version: string | null
  /** When the question is answered. */
  readonly at: Instant
}
