import type { Action, ErrorRecord } from '@restate-preflight/core'
import type { Rollback } from '@restate-preflight/core/helpers'
import type { Deployment, Instant } from '@restate-preflight/core/model'
import type { Reasoning } from '@restate-preflight/engine'
import type { ReportSchemaVersion } from '@restate-preflight/engine/parts'

/** Whether a deployment does as well as the one before it. */
export interface VerifyReport {
  readonly schemaVersion: ReportSchemaVersion
  readonly tool: { readonly name: string; readonly version: string }
  readonly run: {
    /** Null if no Admin API was given or found. */
    readonly adminUrl: string | null
    readonly startedAt: Instant
    readonly durationMs: number
    /** The values of `--for` and `--min-calls`. */
    readonly forMs: number
    readonly minCalls: number
    /** The time that `--since` names. Without it, the calls are divided at the registration. */
    readonly since?: Instant
  }
  /** The version of Restate behind the Admin API; empty if none answered. */
  readonly cluster: { readonly versions: readonly string[] }
  /** Null if the deployments could not be read, or the awaited registration did not come. */
  readonly deployment: Pick<Deployment, 'id' | 'address' | 'createdAt'> | null
  /** The IDs of the deployments that it has replaced as the latest of all their services. They can be removed once their calls have ended. */
  readonly previous: readonly string[]
  readonly result: 'passed' | 'failed' | 'inconclusive'
  /** The name of the rule that gave the result, for example `does-worse`. */
  readonly rule: string
  /** 0 passed, 1 failed, 3 inconclusive, 130 or 143 interrupted. */
  readonly exitCode: number
  /** The result in a sentence. */
  readonly because: string
  /** The number of calls that have succeeded, failed or reached their usual wait on the deployment. */
  readonly calls: number
  /** The handlers that were called before or after the registration. The notes name the others. */
  readonly handlers: readonly VerifiedHandler[]
  /** What was not seen, and why. */
  readonly notes: readonly string[]
  /** Changes that can be intended, and do not affect the exit code. Missing if there are none, or if the release has failed. */
  readonly warnings?: readonly RateWarning[]
  readonly nextSteps: readonly Action[]
  /** Missing after a pass, if no release was seen, or if it is no longer live. */
  readonly rollback?: ReportedRollback
  /** Why something could not be read; null otherwise. */
  readonly error: ErrorRecord | null
  /** Missing if no call had to wait for the start of the deployment. */
  readonly downtime?: Downtime
  /** Missing without a command after `--`. */
  readonly smokeTest?: SmokeTestRun
}

/** The calls of a handler have stopped or multiplied with the release. For another service, only the calls from the release count. */
export interface RateWarning {
  readonly service: string
  readonly handler: string
  readonly change: 'stopped' | 'multiplied'
  readonly perMinute: { readonly before: number; readonly after: number }
  /** A sentence with both rates. */
  readonly message: string
}

/** How to undo the release. `-o sh=FILE` writes it as a script. */
export interface ReportedRollback extends Rollback {
  /** Its steps, which are also the last of `nextSteps`. */
  readonly actions: readonly Action[]
}

/** The time from the first call that waited for a deployment to its first answer. */
export interface Downtime {
  readonly durationMs: number
  /** Whether the deployment has answered. */
  readonly hasEnded: boolean
  /** The calls that were refused or late meanwhile, those of them that were retried, and those that have not ended. */
  readonly calls: number
  readonly retried: number
  readonly open: number
}

/** What has become of the command after `--`. */
export interface SmokeTestRun {
  /** The command without its arguments, which can contain secrets. */
  readonly program: string
  /** It is `stopped` or `not-run` if the run ends first. */
  readonly status: 'succeeded' | 'failed' | 'stopped' | 'not-run'
  /** Null unless it has ended by itself. */
  readonly exitCode: number | null
  /** The calls to the deployment that began while it ran, including those of other clients. */
  readonly calls: number
}

/** One handler, before and after the registration. */
export interface VerifiedHandler {
  readonly service: string
  readonly handler: string
  /** Missing in reports of earlier versions. */
  readonly reasoning?: Reasoning
  /**
   * - `worse`: clearly more of its calls fail or are late than before.
   * - `failing`: it does not work, and did not before or has no earlier calls.
   * - `undecided`: it may be worse, has a server error that it never had, or has had no success.
   */
  readonly result: 'no-worse' | 'worse' | 'failing' | 'undecided' | 'not-called'
  /** The calls of the previous revision; null for the first revision of a service. */
  readonly before: RevisionCalls | null
  readonly after: RevisionCalls
  /** The result of Fisher's exact test; null without calls on both sides. */
  readonly pValue: number | null
  /** One of the errors, if possible one that is new, or what the calls wait for. It can contain payload. Null unless the result is worse, failing or undecided. */
  readonly error: string | null
  /** Whether the handler has not had this error before. Missing in reports of earlier versions. */
  readonly isErrorNew?: boolean
}

/** The calls of a handler in one revision of its service. */
export interface RevisionCalls {
  readonly revision: number
  /** The calls that have ended or are open. */
  readonly calls: number
  /** Those that have ended with an error, are paused, keep being retried, or are stuck. */
  readonly failed: number
  /** Those that have ended with an error, or are retried or paused. This field and the next ones are missing in reports of earlier versions. */
  readonly errors?: number
  /** The part of `errors` that is retried or paused. */
  readonly retried?: number
  /** The part of `errors` that has ended with a code from 400 to 499. */
  readonly refused?: number
  /** Those without an error that take or took far longer than usual. */
  readonly late?: number
  /** Those whose result is not known yet. */
  readonly open?: number
  /** An estimate of the median duration of the successes; null if there are none. */
  readonly usualMs?: number | null
  readonly perMinute?: number
}
