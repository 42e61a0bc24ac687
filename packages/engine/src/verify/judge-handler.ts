import type { HandlerOutage } from '@restate-preflight/core/helpers'
import { clearChance, doubtfulChance, hasRisen, pValueOf, type Share } from './comparison.ts'
import type { HandlerCalls } from './handler-calls.ts'
import type { VerifiedHandler } from './verify-report.ts'

/** How a handler does in a release. `outage` is the one that `check` would report for it on this deployment. */
export const judgeHandler = (calls: HandlerCalls, outage: HandlerOutage | undefined): VerifiedHandler => {
  const { service, handler, revision, before, error } = calls
  // Calls can also be stuck behind those of an earlier deployment, which a rollback would not help.
  const own =
    (outage?.because === 'failed' ? calls.endedWithError : calls.retried + calls.stalled) > 0
      ? outage
      : undefined
  const after = own?.hasLasted === true ? atWorst(calls) : calls.after
  const result = resultOf(calls, after, own)
  return {
    service,
    handler,
    result,
    before: revision === 1 ? null : { revision: revision - 1, ...before },
    after: { revision, ...after },
    pValue: before.calls === 0 || after.calls === 0 ? null : pValueOf(before, after),
    error: result === 'no-worse' ? null : error,
  }
}

const resultOf = (
  calls: HandlerCalls,
  after: Share,
  outage: HandlerOutage | undefined,
): VerifiedHandler['result'] => {
  const { before, succeeded, failedAgain, minFailures } = calls
  // Inherited calls cannot fail a release. But a handler that has only failed on them is not known to work.
  const isUncured = succeeded === 0 && failedAgain >= minFailures
  if (after.calls === 0) return isUncured ? 'undecided' : 'not-called'
  if (after.failed >= minFailures && hasRisen(before, after, clearChance)) return 'worse'
  if (outage?.hasLasted === true) return hasRisen(before, after, doubtfulChance) ? 'worse' : 'failing'
  const worst = atWorst(calls, calls.unsettled)
  const isDoubtful =
    isUncured ||
    outage !== undefined ||
    hasRisen(before, worst, doubtfulChance) ||
    (succeeded === 0 && worst.failed >= minFailures)
  return isDoubtful ? 'undecided' : 'no-worse'
}

/** The calls if none that is retried or hangs will succeed. */
const atWorst = ({ after, endedWithError, retried, stalled }: HandlerCalls, unsettled = 0): Share => ({
  calls: after.calls,
  failed: endedWithError + Math.max(retried, stalled, unsettled),
})
