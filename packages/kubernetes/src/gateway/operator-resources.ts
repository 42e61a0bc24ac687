import { maskText } from '@restate-preflight/core/host'
import type { OperatorResource, OperatorView } from '@restate-preflight/core/model'
import { hasStatus } from '../api-error.ts'
import type { KubernetesApi } from '../api.ts'
import { factError } from './fact-error.ts'

/**
 * Reads the RestateCluster of a namespace, and the RestateDeployments that register with it. Commands that poll reuse the result for a few
 * seconds, because the list spans all namespaces. Never rejects.
 */
export const operatorReader = (
  api: KubernetesApi,
  namespace: string,
): ((signal: AbortSignal) => Promise<OperatorView>) => {
  let last: { readonly view: OperatorView; readonly atMs: number } | undefined
  return async (signal) => {
    if (last !== undefined && performance.now() - last.atMs < reuseMs) return last.view
    const views = await Promise.all([
      readKind(api, 'RestateCluster', namespace, signal),
      readKind(api, 'RestateDeployment', namespace, signal),
    ])
    const view = {
      resources: views.flatMap(({ resources }) => resources),
      unread: views.flatMap(({ unread }) => unread),
    }
    if (!signal.aborted) last = { view, atMs: performance.now() }
    return view
  }
}

const reuseMs = 5_000
const maxExplanationLength = 600

type Kind = OperatorResource['kind']

const apiVersions = { RestateCluster: 'restate.dev/v1', RestateDeployment: 'restate.dev/v1beta1' } as const

interface CustomObject {
  readonly metadata: {
    readonly name: string
    readonly namespace?: string
    readonly creationTimestamp: string
    readonly deletionTimestamp?: string
    readonly annotations?: Readonly<Record<string, string>>
  }
  readonly spec?: { readonly restate?: { readonly register?: Registration } }
  readonly status?: {
    readonly conditions?: readonly Condition[] | null
    readonly labelSelector?: string | null
  } | null
}

interface Registration {
  readonly cluster?: string | null
  readonly service?: { readonly namespace: string } | null
  readonly url?: string | null
}

interface Condition {
  readonly type: string
  readonly status: string
  readonly reason?: string | null
  readonly message?: string | null
  readonly lastTransitionTime?: string | null
}

const readKind = async (
  api: KubernetesApi,
  kind: Kind,
  namespace: string,
  signal: AbortSignal,
): Promise<OperatorView> => {
  try {
    const objects = await objectsOf(api, kind, namespace, signal)
    return { resources: objects.filter(isReconciled).map((object) => resourceOf(kind, object)), unread: [] }
  } catch (error) {
    const isAbsent =
      hasStatus(error, 404) || (hasStatus(error, 403) && (await isUndefined(api, kind, signal)))
    return { resources: [], unread: isAbsent ? [] : [{ kind, error: factError(error) }] }
  }
}

/** A RestateCluster has the name of its namespace. */
const objectsOf = async (
  api: KubernetesApi,
  kind: Kind,
  namespace: string,
  signal: AbortSignal,
): Promise<readonly CustomObject[]> => {
  const request = { apiVersion: apiVersions[kind], resource: `${kind.toLowerCase()}s`, signal }
  if (kind === 'RestateCluster')
    return [await api.request<CustomObject>({ ...request, verb: 'get', name: namespace })]
  const { items } = await api.request<{ readonly items: readonly CustomObject[] }>({
    ...request,
    verb: 'list',
  })
  return items.filter(({ spec }) => namespaceOf(spec?.restate?.register ?? {}) === namespace)
}

/** Kubernetes also forbids kinds that do not exist. Every user may read which ones do. */
const isUndefined = (api: KubernetesApi, kind: Kind, signal: AbortSignal): Promise<boolean> =>
  api.request({ verb: 'get', apiVersion: apiVersions[kind], resource: '', signal }).then(
    () => false,
    (error: unknown) => hasStatus(error, 404),
  )

const namespaceOf = ({ cluster, service, url }: Registration): string | undefined =>
  cluster ??
  service?.namespace ??
  /^[^.]+\.([^.]+)(?:$|\.svc(?:\.|$))/.exec(URL.parse(url ?? '')?.hostname ?? '')?.[1]

/** The operator no longer updates the condition of any other resource. */
const isReconciled = ({ metadata }: CustomObject): boolean =>
  metadata.deletionTimestamp === undefined && metadata.annotations?.['restate.dev/reconcile'] !== 'disabled'

const resourceOf = (kind: Kind, { metadata, status }: CustomObject): OperatorResource => {
  const ready = status?.conditions?.find(({ type }) => type === 'Ready')
  const text = maskText(ready?.message ?? '')
    .replaceAll(/\s+/g, ' ')
    .trim()
  return {
    kind,
    name: metadata.name,
    namespace: metadata.namespace ?? null,
    state: stateOf(ready),
    reason: ready?.reason ?? null,
    explanation:
      text.length > maxExplanationLength ? `${text.slice(0, maxExplanationLength)}…` : text || null,
    ...(status?.labelSelector ? { podSelector: status.labelSelector } : {}),
    since: new Date(ready?.lastTransitionTime ?? metadata.creationTimestamp).toISOString(),
  }
}

/** Restate answers with 409 if it does not accept a version, and does so at every retry. Its other errors can end by themselves. */
const stateOf = (ready: Condition | undefined): OperatorResource['state'] => {
  if (ready?.status === 'True') return 'ready'
  const isRefused = ready?.reason === 'AdminCallRejected' && /^[^:]*\(409\b/.test(ready.message ?? '')
  return isRefused || ready?.status === 'Unknown' ? 'failed' : 'waiting'
}
