import type { Handler, Service } from '../../model/index.ts'
import { restateDurationMs } from '../../words/quantities.ts'

/** Restate shows this value for every service that declares nothing, so only a longer timeout says something about a handler. */
const defaultAbortSeconds = 600

/** For how long a handler may send nothing, according to its timeouts. */
export const declaredSilenceSeconds = (
  service: Service | undefined,
  handler: Handler | undefined,
): number => {
  const inactivity = secondsOf(handler?.inactivityTimeout ?? service?.inactivityTimeout)
  if (inactivity > 0) return inactivity
  // For an endpoint that answers in one piece, as on Lambda, Restate shows an inactivity timeout of 0, whatever the code declares.
  const abort = secondsOf(handler?.abortTimeout ?? service?.abortTimeout)
  return abort > defaultAbortSeconds ? abort : 0
}

/** Most services have the same few timeouts, which take long to parse. */
const parsed = new Map<string, number>()

const secondsOf = (duration: string | null | undefined): number =>
  parsed.getOrInsertComputed(duration ?? '0s', restateDurationMs) / 1_000 || 0
