import { setTimeout as sleep } from 'node:timers/promises'
import { askedPauseMs } from '@restate-preflight/core/host'

/** When each Admin API wants to be asked again. Each read of a cluster opens a new client, so this belongs to the process. */
const pausedUntil = new Map<string, number>()

/** A wrong value must not keep `serve` from seeing a cluster for long. */
const maxPauseMs = 60_000

/** Notes the pause that a response asks for with `Retry-After`. Returns whether there is one. */
export const notePause = (url: string, status: number, retryAfter: string | undefined): boolean => {
  const pauseMs = status === 429 || status === 503 ? askedPauseMs(retryAfter, Date.now()) : 0
  if (pauseMs > 0) pausedUntil.set(url, performance.now() + Math.min(pauseMs, maxPauseMs))
  return pauseMs > 0
}

/**
 * Waits for the end of a pause, or until the signal fires. A pause that ends after `endsAt` is not waited for, and its remaining length is
 * returned instead of 0.
 */
export const sitOutPause = async (url: string, endsAt: number, signal: AbortSignal): Promise<number> => {
  const until = pausedUntil.get(url) ?? 0
  const leftMs = until - performance.now()
  if (leftMs <= 0) return 0
  if (until >= endsAt) return leftMs
  await sleep(leftMs, undefined, { signal }).catch(() => undefined)
  return 0
}
