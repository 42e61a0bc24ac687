import { X509Certificate } from 'node:crypto'
import type {
  AdmissionregistrationV1WebhookClientConfig as ClientConfig,
  V1Pod,
} from '@kubernetes/client-node'
import type { Certificate } from './certificate.ts'
import { selfSigned } from './self-signed.ts'

/** What one pod of the guard wants the API server to know. */
export interface WebhookRegistration {
  readonly pod: string
  /** Its own certificate; null if another program, such as cert-manager, fills `caBundle`. */
  readonly cert: string | null
  /** Used unless the webhook already has a secret path. */
  readonly secretPath: string
}

/** A certificate that names its pod, so that other pods can remove it later. */
export const certificateOfPod = (pod: string, { service, url = '' }: ClientConfig): Certificate =>
  selfSigned(
    subjectPrefix + pod,
    service === undefined ? new URL(url).hostname : `${service.name}.${service.namespace}.svc`,
  )

/** Whether the API server can call this pod. */
export const matchesRegistration = (
  { caBundle, service }: ClientConfig,
  { cert }: WebhookRegistration,
): boolean =>
  (cert === null || certificatesIn(caBundle).includes(cert)) &&
  (service === undefined || Boolean(service.path))

/**
 * Adds the certificate of this pod, removes those of pods that are gone, and makes the path secret. Until a rollout is complete, it keeps
 * what older pods may need: they may have a certificate of another issuer, and only know the plain path.
 * @param pods those of the namespace, read after the webhook, so that each certificate in it has its pod here unless that is gone.
 */
export const withRegistration = (
  config: ClientConfig,
  { pod, cert, secretPath }: WebhookRegistration,
  pods: readonly V1Pod[],
): ClientConfig => {
  const living = pods.filter(({ status }) => !['Failed', 'Succeeded'].includes(status?.phase ?? ''))
  const hasOlderPods = !isRolledOut(pod, living)
  const isNeeded = (other: string): boolean => {
    const owner = podOf(other)
    if (owner === null) return hasOlderPods
    return owner === pod ? other === cert : living.some(({ metadata }) => metadata?.name === owner)
  }
  const { service } = config
  const bundle = (own: string) => [...new Set([...certificatesIn(config.caBundle).filter(isNeeded), own])]
  const needsPath = service !== undefined && !service.path?.startsWith(`${plainPath}/`)
  return {
    ...config,
    ...(cert !== null && { caBundle: btoa(bundle(cert).join('')) }),
    ...(needsPath && { service: { ...service, path: hasOlderPods ? plainPath : secretPath } }),
  }
}

const plainPath = '/validate'
const subjectPrefix = 'pod '

const certificatesIn = (caBundle = ''): readonly string[] =>
  atob(caBundle)
    .match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g)
    ?.map((text) => `${text}\n`) ?? []

const podOf = (cert: string): string | null => {
  const prefix = `CN=${subjectPrefix}`
  try {
    const { subject } = new X509Certificate(cert)
    return subject.startsWith(prefix) ? subject.slice(prefix.length) : null
  } catch {
    return null
  }
}

/** Whether all pods of the guard come from the same template as this one. */
const isRolledOut = (name: string, pods: readonly V1Pod[]): boolean => {
  const own = pods.find(({ metadata }) => metadata?.name === name)
  const templateOf = ({ metadata }: V1Pod) => metadata?.labels?.['pod-template-hash']
  return (
    own !== undefined &&
    pods
      .filter(({ spec }) => spec?.serviceAccountName === own.spec?.serviceAccountName)
      .every((other) => templateOf(other) === templateOf(own))
  )
}
