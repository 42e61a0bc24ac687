import { type ActionText, compareText, type Snapshot } from '@restate-preflight/core'
import { handlerKey, type HandlerVerdict, handlerVerdicts } from '@restate-preflight/core/host'
import type { CallGroup } from '@restate-preflight/core/model'
import { findDowntime } from './downtime.ts'
import { findCodeUnderTest, isSuperseded, type ServiceRelease } from './release.ts'
import { ownCallsOf } from './rollout.ts'
import { intendedRefusals, type SmokeState } from './smoke-calls.ts'
import { verifiedHandler } from './verified-handler.ts'
import type { Downtime, VerifiedHandler, VerifyReport } from './verify-report.ts'

/** What the run demands, and how far it has come at a read. */
export interface VerifyProgress {
  readonly minCalls: number
  /** The time since the overlap has ended: negative during it, and infinite without one. Only later calls can pass the release. */
  readonly aloneSeconds: number
  /** The value of `--for`, and the time until the run ends. */
  readonly forSeconds: number
  readonly leftSeconds: number
  readonly smoke?: SmokeState | undefined
  /** Whether a newer deployment already got the new calls of all its services when the run began. */
  readonly wasSuperseded?: boolean | undefined
}

/** All that the rules see of one read. */
export interface ReleaseEvidence extends VerifyProgress {
  readonly snapshot: Snapshot
  readonly release: ServiceRelease
  readonly verdicts: readonly HandlerVerdict[]
  /** The refusals that the smoke test has asked for. */
  readonly intended: readonly CallGroup[]
  readonly downtime: Downtime | undefined
  /** The verdicts as the report shows them, in the same order. */
  readonly handlers: readonly VerifiedHandler[]
  /** The calls since the release whose result is known. */
  readonly settledCalls: number
  /** The settled calls that can pass the release. */
  readonly provenCalls: number
  /** Whether a newer deployment gets the new calls of all its services. */
  readonly isSuperseded: boolean
}

/** The result if the run ended now. */
export interface InterimResult extends Pick<VerifyReport, 'result' | 'rule' | 'because'> {
  readonly notes?: readonly string[]
  readonly steps: readonly ActionText[]
  /** For a failure: the broken handlers, and whether the revision before did better. */
  readonly blame?: { readonly broken: readonly HandlerVerdict[]; readonly hasWorked: boolean } | undefined
  /** What a further read could bring, as a clause after "because"; null if the result is final. */
  readonly waitsFor: string | null
}

/** Returns nothing if it does not apply. */
export type ReleaseRule = (evidence: ReleaseEvidence) => InterimResult | undefined

/** Judges each handler of the release. */
export const judgeReleaseHandlers = (
  snapshot: Snapshot,
  release: ServiceRelease,
  watch: VerifyProgress,
): ReleaseEvidence => {
  const judge = (calls: Snapshot) =>
    handlerVerdicts(calls, findCodeUnderTest(release, watch.forSeconds, watch.aloneSeconds)).toSorted(
      (a, b) => compareText(handlerKey(a), handlerKey(b)),
    )
  const whole = judge(snapshot)
  const start = findDowntime(snapshot, release, whole, watch)
  const judged = start === undefined ? whole : judge(start.snapshot)
  const intendedOf = (own: HandlerVerdict) => intendedRefusals(own, { ...watch, snapshot })
  const verdicts = judged.map((own): HandlerVerdict =>
    intendedOf(own).length > 0 ? { ...own, rule: 'as-usual', doubt: undefined } : own,
  )
  const services = new Map(release.services.map((one) => [one.name, one]))
  const handlers = verdicts.map((own) => verifiedHandler(own, services.get(own.service) ?? {}, snapshot))
  return {
    ...watch,
    snapshot,
    release,
    verdicts,
    intended: judged.flatMap(intendedOf),
    downtime: start?.downtime,
    handlers,
    settledCalls: handlers.reduce((sum, { after }) => sum + after.calls - (after.open ?? 0), 0),
    provenCalls: verdicts.reduce((sum, own) => sum + ownCallsOf(own, watch.aloneSeconds), 0),
    isSuperseded: isSuperseded(release),
  }
}
