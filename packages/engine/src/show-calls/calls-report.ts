import type { Action, ErrorRecord } from '@restate-preflight/core'
import type { Instant } from '@restate-preflight/core/model'
import type { Report } from '../report/report.ts'
import type { CallsAt, TrafficReport } from '../calls/traffic-report.ts'

/** The result of `calls`. */
export interface CallsReport extends Pick<Report, 'schemaVersion'> {
  readonly tool: { readonly name: string; readonly version: string }
  readonly run: { readonly adminUrl: string | null; readonly startedAt: Instant }
  readonly cluster: { readonly name: string | null; readonly versions: readonly string[] }
  /** 0 if the calls could be read, whatever they show; otherwise 3, or 130 or 143 after an interruption. */
  readonly exitCode: number
  /** All selected handlers, and the sums of their whole services. Null if the calls could not be read. */
  readonly traffic: TrafficReport | null
  /** If one handler was named, where its open calls are: up to 10 places, those with the most calls first. Otherwise null. */
  readonly openCalls: readonly CallsAt[] | null
  readonly notes: readonly string[]
  readonly nextSteps: readonly Action[]
  readonly error: ErrorRecord | null
}
