import { setTimeout as sleep } from 'node:timers/promises'
import { askedPauseMs } from '@restate-preflight/core/host'

/** What a response says about trying again. */
interface Answered {
  readonly status: number
  readonly headers?: { readonly [name: string]: string }
}

interface Repetition {
  /** For all attempts and pauses together. */
  readonly timeoutMs: number
  readonly signal: AbortSignal
  /** Whether another attempt could end in another way. */
  readonly mayPass: (outcome: { readonly status: number } | { readonly error: unknown }) => boolean
}

/** A service that is down for longer than this is reported without using up the deadline. */
const pausesMs = [100, 300, 900]

/** The statuses of a server that is overloaded or restarts, or of a proxy in front of it. */
export const isTemporaryStatus = (status: number): boolean => [408, 429, 500, 502, 503, 504].includes(status)

/**
 * Sends a request until it does not fail in passing. `Retry-After` lengthens a pause. If the next pause would end after the deadline, the
 * last response is the result, or else the last error: a repetition has less time, and must not lose a status that a check could judge.
 */
export const repeatRequest = async <Reply extends Answered>(
  attempt: (leftMs: number) => Promise<Reply>,
  { timeoutMs, signal, mayPass }: Repetition,
): Promise<Reply> => {
  const endsAt = performance.now() + timeoutMs
  let leftMs = timeoutMs
  let answered: Promise<Reply> | undefined
  for (let round = 0; ; round++) {
    const sent = attempt(leftMs)
    const outcome: Answered | { readonly error: unknown } = await sent.catch((error: unknown) => ({ error }))
    if (!mayPass(outcome) || signal.aborted) return sent
    if (!('error' in outcome)) answered = sent
    const askedMs = 'error' in outcome ? 0 : askedPauseMs(outcome.headers?.['retry-after'], Date.now())
    const pauseMs = Math.max(pausesMs[round] ?? 0, askedMs)
    leftMs = Math.floor(endsAt - performance.now() - pauseMs)
    if (round >= pausesMs.length || leftMs <= 0) return answered ?? sent
    await sleep(pauseMs, undefined, { signal }).catch(() => undefined)
  }
}
