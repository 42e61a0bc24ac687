import type { ErrorRecord } from '@restate-preflight/core'
import { toErrorRecord } from '@restate-preflight/core/host'
import type { Admission, AdmissionRequest } from './admission.ts'
import { callerCheck } from './callers.ts'
import { attemptIn } from './change.ts'
import { decide, decideFromRequest, type GuardDecision, entryFor } from './decide.ts'
import { eventRecorder } from './events.ts'
import type { Guard } from './guard.ts'
import type { GuardMetrics } from './metrics.ts'
import { withWaiting } from './state.ts'
import { changeState } from './state-store.ts'

/** Where the guard reports what it does. */
export interface Observers {
  readonly metrics: GuardMetrics
  readonly log: (line: string) => void
  readonly onError: (error: ErrorRecord) => void
}

/** Answers requests of the API server. Disposing waits until all decisions are recorded. */
export interface Admitter extends AsyncDisposable {
  readonly admit: (request: AdmissionRequest, deadlineMs: number, path: string) => Promise<Admission>
}

const recordTimeoutMs = 5_000

export const admitter = (guard: Guard, { metrics, log, onError }: Observers): Admitter => {
  const recordEvent = eventRecorder(guard)
  const checkCaller = callerCheck(guard)
  const recording = new Set<Promise<void>>()
  /** The answer must not wait for these writes. */
  const later = (write: Promise<unknown>): void => {
    const done: Promise<void> = write
      .catch((error: unknown) => onError(toErrorRecord(error)))
      .then(() => void recording.delete(done))
    recording.add(done)
  }
  const record = (decision: GuardDecision, tookMs: number): void => {
    const { attempt, change, result, rule, outcome, message, errors } = decision
    const { operation, name, isDryRun } = attempt
    errors.forEach(onError)
    log(`${operation} of ${name} ${result}${isDryRun ? ' in a dry run' : ''} (${rule}): ${message}`)
    if (isDryRun) return
    metrics.decisions.inc({ operation, decision: result, rule })
    metrics.duration.observe(tookMs / 1_000)
    if (outcome !== 'exempt') later(recordEvent(decision))
    if (result === 'denied' && change?.operation === 'deletion') {
      const entry = entryFor(guard, change.pod)
      later(changeState(guard, (state) => withWaiting(state, entry), AbortSignal.timeout(recordTimeoutMs)))
    }
  }
  return {
    admit: async (request, deadlineMs, path) => {
      const attempt = attemptIn(request, guard.settings)
      if (attempt === null) return admissionOf(null)
      const startedMs = guard.clock.now()
      const signal = AbortSignal.timeout(deadlineMs)
      try {
        await checkCaller(path)
      } catch (thrown) {
        // An HTTP error would let the pod go if the caller is the API server after all.
        onError(toErrorRecord(thrown))
        return admissionOf(decideFromRequest(guard.settings, attempt, request, thrown))
      }
      const decision = await decide(guard, attempt, request, signal)
      if (decision !== null) record(decision, guard.clock.now() - startedMs)
      return admissionOf(decision)
    },
    [Symbol.asyncDispose]: async () => void (await Promise.all(recording)),
  }
}

const admissionOf = (decision: GuardDecision | null): Admission => {
  if (decision === null) return { isAllowed: true, warning: null }
  const { result, message, attempt } = decision
  if (result === 'denied') return { isAllowed: false, message }
  if (result === 'warned')
    return { isAllowed: true, warning: `restate-preflight would deny this. ${message}` }
  // Without it, a dry run looks the same if the guard is not reached.
  const isShown = attempt.isDryRun || decision.isWarning === true
  return { isAllowed: true, warning: isShown ? `restate-preflight allows this. ${message}` : null }
}
