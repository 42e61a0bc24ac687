import type { Action, Answer, ErrorRecord } from '@restate-preflight/core'
import type { Deployment, Instant } from '@restate-preflight/core/model'
import type { ReportSchemaVersion } from '@restate-preflight/engine/parts'
import type { Use } from './uses.ts'

/** Whether a deployment can be registered or removed. */
export interface CanIDeploymentReport {
  readonly schemaVersion: ReportSchemaVersion
  readonly tool: { readonly name: string; readonly version: string }
  readonly step: 'register' | 'remove-deployment'
  /** The deployment in the question. The ID is null if it is not registered. Both are null for a manifest alone, and for `--unused`. */
  readonly deployment: { readonly id: string | null; readonly address: string | null }
  /** The URL of the Admin API, and the version of Restate behind it. Null if none was given or found, and empty if it did not answer. */
  readonly run: { readonly adminUrl: string | null }
  readonly cluster: { readonly versions: readonly string[] }
  readonly takenAt: Instant
  readonly answer: Answer
  /** The name of the rule that gave the answer, for example `handler-still-needed`. */
  readonly rule: string
  /** 0 yes, 3 unknown, 4 not now, 5 no, 130 or 143 interrupted. */
  readonly exitCode: number
  /** The answer in a sentence. */
  readonly because: string
  /** All that prevents a yes. The first one gave the answer. */
  readonly blockers: readonly DeploymentBlocker[]
  /** The consequences that were accepted with `--accept`. */
  readonly accepted: readonly DeploymentBlocker[]
  /** What changes, and what to consider. */
  readonly notes: readonly string[]
  readonly nextSteps: readonly Action[]
  /** The deployments that can be removed, oldest first; null unless requested with `--unused` and known. */
  readonly unused: readonly Pick<Deployment, 'id' | 'address' | 'createdAt' | 'services'>[] | null
}

/** Something that prevents a yes. */
export interface DeploymentBlocker {
  readonly rule: string
  /** The value for `--accept`, for example `public:Cart`; null if this cannot be accepted. */
  readonly consequence: string | null
  readonly reason: string
  /** Further sentences. */
  readonly details: readonly string[]
  /** The recent callers whose calls would break, the most recent one first. */
  readonly callers: readonly Use[]
  /** Why something could not be read; null for other blockers. */
  readonly error: ErrorRecord | null
}
