import { randomBytes } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import type { V1PodList, V1ValidatingWebhookConfiguration } from '@kubernetes/client-node'
import { PreflightError } from '@restate-preflight/core'
import { toErrorRecord } from '@restate-preflight/core/host'
import { hasStatus } from '../api-error.ts'
import type { Observers } from './admit.ts'
import type { Certificate } from './certificate.ts'
import { certificateOfPod, matchesRegistration, withRegistration } from './client-config.ts'
import type { Guard } from './guard.ts'
import { reportUnreachable } from './self-test.ts'
import { webhookRules } from './webhook-rules.ts'

/** The ValidatingWebhookConfiguration that a guard maintains. */
export interface ManagedWebhook {
  readonly name: string
  /** The pod in which this guard runs. */
  readonly pod: string
}

/** The server of the webhook. */
export interface Registrant {
  /** Serves with this certificate from now on. Null if the server has one whose issuer fills `caBundle`. */
  readonly useCertificate: ((certificate: Certificate) => void) | null
  /** The API server can call this pod now. */
  readonly onRegistered: () => void
}

const webhookResource = {
  apiVersion: 'admissionregistration.k8s.io/v1',
  resource: 'validatingwebhookconfigurations',
} as const

const pauseMs = 2_000
const tidyAfterMs = 20_000

/**
 * Keeps the rules, the certificate and the path in the webhook until the signal fires. A chart cannot keep the last two: without access to the cluster, as in Argo CD, it
 * would create new ones each time. Each pod has its own key, and is trusted before it gets requests, so a renewal leaves no gap.
 */
export const keepRegistered = async (
  guard: Guard,
  { name, pod }: ManagedWebhook,
  { useCertificate, onRegistered }: Registrant,
  { log, onError }: Observers,
  signal: AbortSignal,
): Promise<void> => {
  const { api, clock, settings } = guard
  const secretPath = `/validate/${randomBytes(16).toString('hex')}`
  let cert: string | null = null
  let isKnown = false
  let tidiedAtMs = -Infinity

  const step = async (): Promise<void> => {
    const request = { ...webhookResource, name, signal }
    const stored = await api.request<V1ValidatingWebhookConfiguration>({ ...request, verb: 'get' })
    const { webhooks = [] } = stored
    if (webhooks[0] === undefined) throw new Error('It has no webhooks.')
    if (useCertificate !== null && cert === null) {
      const certificate = certificateOfPod(pod, webhooks[0].clientConfig)
      useCertificate(certificate)
      cert = certificate.cert
    }
    const registration = { pod, cert, secretPath }
    const isComplete = webhooks.every(
      ({ rules, clientConfig }) => rules !== undefined && matchesRegistration(clientConfig, registration),
    )
    // One pause after the write, so that all API servers have seen it.
    if (isComplete) {
      isKnown = true
      onRegistered()
      if (clock.now() - tidiedAtMs < tidyAfterMs) return
    }
    const { namespace } = settings
    const { items } = await api.request<V1PodList>({ verb: 'list', resource: 'pods', namespace, signal })
    const wanted = webhooks.map((webhook) => ({
      ...webhook,
      rules: webhook.rules ?? webhookRules,
      clientConfig: withRegistration(webhook.clientConfig, registration, items),
    }))
    if (!isDeepStrictEqual(wanted, webhooks))
      await api.request({ ...request, verb: 'update', body: { ...stored, webhooks: wanted } })
    tidiedAtMs = clock.now()
    if (isComplete) return
    log(`Registered this pod in the webhook ${name}.`)
    if (isKnown)
      await reportUnreachable(
        guard,
        `The webhook ${name} had lost the certificate or the path of ${pod}, or its rules, so pods may have stopped unchecked. It has them again.`,
      )
  }

  while (!signal.aborted) {
    await step().catch((cause: unknown) => {
      // Another pod came first, and the next step starts from its version.
      if (signal.aborted || hasStatus(cause, 409)) return
      const message = `Cannot maintain the webhook ${name}. ${toErrorRecord(cause).message}`
      onError(toErrorRecord(new PreflightError('RP1278', message)))
    })
    await clock.sleep(pauseMs, signal)
  }
}
