import type { Deployment, Service } from '../model/index.ts'
import { hasAbility } from '../versions/lookup.ts'

/** The service protocol in which an SDK reports what a running call waits for. */
const protocolWithWaits = 7

/** Restate asks a call to suspend at its inactivity timeout, and the answer takes a moment. */
const suspendSeconds = 5

/**
 * For how long a call that sleeps or waits looks like one that hangs. Unless its SDK reports the wait, it is running until Restate suspends
 * it. A Lambda function suspends at once.
 */
export const unseenWaitSeconds = (
  version: string | undefined,
  deployment: Deployment | undefined,
  service: Service | undefined,
  handler: string,
): number => {
  if (deployment === undefined || service === undefined || deployment.kind === 'lambda') return 0
  if (hasAbility(version ?? null, 'reported-waits') && deployment.maxProtocol >= protocolWithWaits) return 0
  return suspendedAfterSeconds(service, handler)
}

/** The time without progress after which a call that only waits is no longer running. */
export const suspendedAfterSeconds = (service: Service | undefined, handler: string): number => {
  const own = service?.handlers.find(({ name }) => name === handler)?.inactivityTimeout
  return secondsIn(own ?? service?.inactivityTimeout ?? '1m') + suspendSeconds
}

const unitSeconds: Readonly<Record<string, number>> = { ms: 0.001, s: 1, m: 60, h: 3_600, d: 86_400 }

/** `1h 30m`, as Restate formats a duration. */
const secondsIn = (duration: string): number =>
  [...duration.matchAll(/(\d+)(ms|[smhd])/gu)].reduce(
    (sum, [, count, unit = '']) => sum + Number(count) * (unitSeconds[unit] ?? 0),
    0,
  )
