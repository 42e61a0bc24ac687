import { createServer } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import { counted, type ErrorRecord } from '@restate-preflight/core'
import { errorCodes, toErrorRecord } from '@restate-preflight/core/host'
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
import { keepRegistered, type ManagedWebhook } from './registration.ts'
import { keepTesting, selfTestAnswer } from './self-test.ts'

/** A guard as a process. */
export interface GuardProcess extends Guard {
  /** The folder with `tls.crt` and `tls.key`. Without it, the guard creates a certificate for `managedWebhook`. */
  readonly certDirectory: string | null
  readonly managedWebhook: ManagedWebhook | null
  readonly webhook: Endpoint
  /** For probes and metrics. */
  readonly status: Endpoint
  /** How long to keep answering after SIGTERM, in milliseconds. The API server learns only later that the pod is going. */
  readonly shutdownDelayMs: number
  /** Returns the number of unhandled errors of plugins since it was last called. */
  readonly takePluginErrors?: () => number
  /** Ends the guard. */
  readonly signal: AbortSignal
  readonly log: (line: string) => void
}

/**
 * Answers the API server until the signal fires, and then finishes the open requests.
 * @throws PreflightError RP1025, RP1270, or RP2501 to RP2504 if it cannot start.
 */
export const runGuard = async (guard: GuardProcess): Promise<void> => {
  const { settings, signal, clock, log, certDirectory, managedWebhook } = guard
  const certificate = certDirectory === null ? null : await readCertificate(certDirectory, clock.now())
  const never = new AbortController().signal
  await checkPermissions(guard, managedWebhook, never)
  const observers = observersFor(guard)
  const { metrics } = observers
  const countPods = async (): Promise<number> => {
    const { length } = await listGuardedPods(guard, AbortSignal.timeout(scrapeMs))
    metrics.pods.set(length)
    return length
  }
  const scrape = async (): Promise<string> => {
    await countPods().catch((error: unknown) => observers.onError(toErrorRecord(error)))
    metrics.errors.inc({ code: errorCodes.unhandledError }, guard.takePluginErrors?.() ?? 0)
    return metrics.registry.metrics()
  }
  const pods = counted(await countPods(), 'pod')
  await using answering = admitter(guard, observers)
  const server = createSecureServer(
    webhookListener(async (request, ...rest) => selfTestAnswer(request) ?? answering.admit(request, ...rest)),
  )
  const useCertificate = (next: Certificate): void => {
    server.setSecureContext(next)
    metrics.certificateExpiry.set(next.expiresAt.getTime() / 1_000)
  }
  if (certificate !== null) useCertificate(certificate)
  let isRegistered = managedWebhook === null
  const whyNotReady = (): string | null => {
    if (signal.aborted) return 'shutting down'
    return isRegistered ? null : 'not registered in the webhook yet'
  }
  // Longer than the API server keeps an idle connection, so that no call meets one that is just being closed.
  server.keepAliveTimeout = 120_000
  await using webhook = await listenAt(server, guard.webhook)
  await using status = await listenAt(createServer(statusListener(whyNotReady, scrape)), guard.status)
  log(
    `Guarding ${pods} of the StatefulSet ${settings.namespace}/${settings.statefulSet} in the mode ${settings.mode}.`,
  )
  log(`Webhook at https://${webhook.address}/validate, metrics at http://${status.address}/metrics`)
  const registrant = {
    useCertificate: certificate === null ? useCertificate : null,
    onRegistered: () => void (isRegistered = true),
  }
  await Promise.all([
    keepFollowingUp(guard, observers),
    certificate && keepCertificate(guard, certificate, useCertificate, observers),
    managedWebhook && keepRegistered(guard, managedWebhook, registrant, observers, signal),
    managedWebhook && keepTesting(guard, observers, signal),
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
  // It has no value until a self-test has a result.
  metrics.reachable.remove()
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
  first: Certificate,
  useCertificate: (certificate: Certificate) => void,
  { log, onError }: Observers,
): Promise<void> => {
  let current = first
  while (!signal.aborted && certDirectory !== null) {
    await clock.sleep(certificatePauseMs, signal)
    const next = await readCertificate(certDirectory, clock.now()).catch((error: unknown) =>
      onError(toErrorRecord(error)),
    )
    if (next === undefined || next.cert === current.cert) continue
    useCertificate(next)
    current = next
    log(`Loaded a new certificate, which expires at ${next.expiresAt.toISOString()}.`)
  }
}
