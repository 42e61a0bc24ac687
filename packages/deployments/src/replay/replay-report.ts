import type { Action, ErrorRecord } from '@restate-preflight/core'
import type { Instant } from '@restate-preflight/core/model'
import type { ReportSchemaVersion } from '@restate-preflight/engine/parts'

/** Whether a call can continue on the code. */
export type ReplayVerdict = 'fits' | 'does-not-fit' | 'unknown'

/** Which open calls can continue on other code. It contains no payload and no key. */
export interface ReplayReport {
  readonly schemaVersion: ReportSchemaVersion
  readonly tool: { readonly name: string; readonly version: string }
  /** The URL of the Admin API, and the version of Restate behind it. Null and empty if no Admin API answered. */
  readonly run: { readonly adminUrl: string | null; readonly startedAt: Instant; readonly durationMs: number }
  readonly cluster: { readonly versions: readonly string[] }
  /** The copy of the service. `sdk` is null if it is not known. */
  readonly copy: { readonly address: string; readonly sdk: string | null }
  /** The deployment that the calls were limited to; null for all. */
  readonly deployment: string | null
  /** `does-not-fit` if any call does not fit. Otherwise `unknown` if anything is unknown. */
  readonly verdict: ReplayVerdict
  /** 0 all fit, 1 some do not fit, 3 unknown, 130 or 143 interrupted. */
  readonly exitCode: number
  /** The result in a sentence. */
  readonly because: string
  /** The selected open calls. `leftOut` are those that are not in the sample; it is 0 if there is no sample. */
  readonly calls: {
    readonly open: number
    readonly fit: number
    readonly doNotFit: number
    readonly unknown: number
    readonly leftOut: number
  }
  /** Null if journals were sent to an SDK that is not tested. False if the SDK went on after a journal. */
  readonly noStepExecuted: boolean | null
  /** The calls of each handler that have the same result. Those that do not fit come first. */
  readonly groups: readonly ReplayGroup[]
  /** Why the replay could not start or go on. */
  readonly error: ErrorRecord | null
  readonly notes: readonly string[]
  readonly nextSteps: readonly Action[]
}

/** Calls of one handler with the same result. */
export interface ReplayGroup {
  readonly service: string
  readonly handler: string
  readonly verdict: ReplayVerdict
  /**
   * Why the calls do not fit, or why that is unknown; null if they fit. The code issues another step (`differs`), waits for something that is not in
   * the journal (`waits`), throws outside of a step (`throws`), or ends with a terminal error after the last step (`fails`).
   */
  readonly cause:
    | 'differs'
    | 'waits'
    | 'throws'
    | 'fails'
    | 'handler-gone'
    | 'protocol'
    | 'journal-unread'
    | 'no-answer'
    | 'seed'
    | 'timed-out'
    | 'not-replayed'
    | null
  /** The first step that the code does not repeat, counted from 1; null if the result is not about a step. */
  readonly step: number | null
  /** What was recorded, and what the code does now; null if the calls fit. */
  readonly reason: string | null
  /** The IDs of the calls. */
  readonly calls: readonly string[]
}
