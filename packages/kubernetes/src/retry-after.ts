import { setTimeout } from 'node:timers/promises'
import { ApiError } from './api-error.ts'

/** As in kubectl. */
const maxRetries = 10
/** For all pauses of one request. */
const maxWaitMs = 60_000

/**
 * Repeats a request while Kubernetes is too busy for it, after the pause that `Retry-After` asks for.
 * @throws The last error, also if the signal ends a pause.
 */
export const retryWhileBusy = async <T>(
  attempt: () => Promise<T>,
  signal: AbortSignal | undefined,
): Promise<T> => {
  let waitedMs = 0
  for (let retries = 0; ; retries++) {
    try {
      return await attempt()
    } catch (error) {
      const pauseMs = error instanceof ApiError ? error.pauseMs : null
      if (pauseMs === null || retries === maxRetries || waitedMs + pauseMs > maxWaitMs) throw error
      waitedMs += pauseMs
      await setTimeout(pauseMs, undefined, { signal }).catch(() => undefined)
      if (signal?.aborted === true) throw error
    }
  }
}
