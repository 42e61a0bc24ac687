import { createServer } from 'node:http'
import { createServer as createSecureServer, type Server } from 'node:https'
import { counted, type ErrorRecord } from '@restate-preflight/core'
import { toErrorRecord } from '@restate-preflight/core/host'
import { abortCause } from '@restate-preflight/engine'
import { maxTimeoutMs } from './admission.ts'
import { admitter, type Observers } from './admit.ts'
import { type Certificate, readCertificate } from './certificate.ts'
import { type Endpoint, listenAt, statusListener, webhookListener } from './endpoints.ts'
import { followUp, pauseAfter } from './follow-up.ts'
import type { Guard } from './guard.ts'
import { guardMetrics } from './metrics.ts'
import { listGuardedPods } from './objects.ts'
import { checkPermissions } from './permissions.ts'

/** A guard as a process. */
export interface GuardProcess extends Guard {
  /** The folder with `tls.crt` and `tls.key`. */
  readonly certDirectory: string
  readonly webhook: Endpoint
  /** For probes and metrics. */
  readonly status: Endpoint
  /** How long to keep answering after SIGTERM, in milliseconds. The API server learns only later that the pod is going. */
  readonly shutdownDelayMs: number
  /** Ends the guard. */
  readonly signal: AbortSignal
  readonly log: (line: string) => void
}

/**
 * Answers the API server until the signal fires, and then finishes the open requests.
 * @throws PreflightError RP1025, RP1270, or RP2501 to RP2504 if it cannot start.
 */
export const runGuard = async (guard: GuardProcess): Promise<void> => {
  const { settings, signal, clock, log } = guard
  const certificate = await readCertificate(guard.certDirectory, clock.now())
  const never = new AbortController().signal
  await checkPermissions(guard, never)
  const observers = observersFor(guard)
  const { metrics } = observers
  const countPods = async (): Promise<number> => {
    const { length } = await listGuardedPods(guard, AbortSignal.timeout(scrapeMs))
    metrics.pods.set(length)
    return length
  }
  const scrape = async (): Promise<string> => {
    await countPods().catch((error: unknown) => observers.onError(toErrorRecord(error)))
    return metrics.registry.metrics()
  }
  const pods = counted(await countPods(), 'pod')
  await using answering = admitter(guard, observers)
  const server = createSecureServer(certificate, webhookListener(answering.admit))
  // Longer than the API server keeps an idle connection, so that no call meets one that is just being closed.
  server.keepAliveTimeout = 120_000
  await using webhook = await listenAt(server, guard.webhook)
  await using status = await listenAt(
    createServer(statusListener(() => !signal.aborted, scrape)),
    guard.status,
  )
  log(
    `Guarding ${pods} of the StatefulSet ${settings.namespace}/${settings.statefulSet} in the mode ${settings.mode}.`,
  )
  log(`Webhook at https://${webhook.address}/validate, metrics at http://${status.address}/metrics`)
  await Promise.all([
    keepFollowingUp(guard, observers),
    keepCertificate(guard, server, certificate, observers),
  ])
  log('Shutting down.')
  if (abortCause(signal) === 'SIGTERM') await clock.sleep(guard.shutdownDelayMs, never)
}

const scrapeMs = 5_000
const pauseAfterErrorMs = 5_000
const certificatePauseMs = 2_000

/** An error that lasts is counted each time, but logged once a minute. */
const observersFor = ({ log, clock }: GuardProcess): Observers => {
  const metrics = guardMetrics()
  const loggedAtMs = new Map<string, number>()
  const onError = ({ code, message }: ErrorRecord): void => {
    metrics.errors.inc({ code })
    if (clock.now() - (loggedAtMs.get(code) ?? -Infinity) < 60_000) return
    loggedAtMs.set(code, clock.now())
    log(`Error ${code}: ${message}`)
  }
  return { metrics, log, onError }
}

const keepFollowingUp = async (guard: GuardProcess, { metrics, log, onError }: Observers): Promise<void> => {
  const { signal, clock } = guard
  const step = async (): Promise<number> => {
    const { state, retried } = await followUp(
      guard,
      AbortSignal.any([signal, AbortSignal.timeout(2 * maxTimeoutMs)]),
    )
    metrics.approvals.set(state.approvals.length)
    metrics.waiting.set(state.waiting.length)
    for (const pod of retried)
      log(`${pod} can stop now. Annotated it, so that the StatefulSet controller tries again.`)
    return pauseAfter(state, clock.now())
  }
  const afterError = (error: unknown): number => {
    if (!signal.aborted) onError(toErrorRecord(error))
    return pauseAfterErrorMs
  }
  while (!signal.aborted) await clock.sleep(await step().catch(afterError), signal)
}

/** Polls, because Kubernetes renews a Secret by replacing a link above the files, which a watcher of the files does not notice. */
const keepCertificate = async (
  { certDirectory, signal, clock }: GuardProcess,
  server: Server,
  first: Certificate,
  { metrics, log, onError }: Observers,
): Promise<void> => {
  let current = first
  while (!signal.aborted) {
    metrics.certificateExpiry.set(current.expiresAt.getTime() / 1_000)
    await clock.sleep(certificatePauseMs, signal)
    const next = await readCertificate(certDirectory, clock.now()).catch((error: unknown) =>
      onError(toErrorRecord(error)),
    )
    if (next === undefined || next.cert === current.cert) continue
    server.setSecureContext(next)
    current = next
    log(`Loaded a new certificate, which expires at ${next.expiresAt.toISOString()}.`)
  }
}
