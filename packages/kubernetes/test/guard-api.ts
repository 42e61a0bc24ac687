import type { V1ConfigMap, V1Pod, V1StatefulSet } from '@kubernetes/client-node'
import { ApiError } from '../src/api-error.ts'
import type { ApiRequest } from '../src/api-request.ts'
import type { KubernetesApi } from '../src/api.ts'
import { emptyState, parseState, type State } from '../src/guard/state.ts'
import { pod, statefulSet } from './guard-objects.ts'

/** The objects that a guard reads and writes, in memory. */
export interface GuardApi {
  readonly api: KubernetesApi
  /** All requests so far, for example `get pods`. */
  readonly requests: string[]
  /** The requests that have changed a pod. */
  readonly patches: ApiRequest[]
  /** Requests that fail with HTTP 500. */
  readonly failing: Set<string>
  /** The paths in the configuration of the webhook. */
  readonly paths: Set<string>
  /** The guards of other StatefulSets in the same namespace. */
  readonly neighbors: GuardApi[]
  state(): State
}

export const guardApi = (
  pods: readonly V1Pod[] = [0, 1, 2].map((ordinal) => pod(ordinal).object),
  state = emptyState,
  owner: V1StatefulSet | null = statefulSet(),
): GuardApi => {
  const requests: string[] = []
  const patches: ApiRequest[] = []
  const failing = new Set<string>()
  const paths = new Set(['/validate/secret'])
  const neighbors: GuardApi[] = []
  let stored: V1ConfigMap = {
    metadata: { resourceVersion: '0' },
    data: { 'state.json': JSON.stringify(state) },
  }
  const answers: Readonly<Record<string, (request: ApiRequest) => unknown>> = {
    'get validatingwebhookconfigurations': () => ({
      webhooks: [...paths].map((path) => ({ clientConfig: { service: { path } } })),
    }),
    'get pods': (request) =>
      pods.find(({ metadata }) => metadata?.name === request.name && request.namespace === 'shop') ??
      refuse(request, 404),
    'patch pods': (request) => void patches.push(request),
    'list pods': () => ({ items: pods }),
    'get statefulsets': (request) => owner ?? refuse(request, 404),
    'list poddisruptionbudgets': () => ({ items: [] }),
    'get configmaps': () => stored,
    'list configmaps': () => ({
      items: neighbors.map((other, index) => ({
        metadata: { name: `other-${index}` },
        data: { 'state.json': JSON.stringify(other.state()) },
      })),
    }),
    'update configmaps': (request) => {
      const next = request.body as V1ConfigMap
      if (next.metadata?.resourceVersion !== stored.metadata?.resourceVersion) refuse(request, 409)
      stored = { ...next, metadata: { resourceVersion: `${stored.metadata?.resourceVersion}+` } }
    },
  }
  const request = async (asked: ApiRequest): Promise<unknown> => {
    const kind = `${asked.verb} ${asked.resource}`
    requests.push(kind)
    return failing.has(kind) ? refuse(asked, 500) : (answers[kind]?.(asked) ?? {})
  }
  return {
    api: { request } as KubernetesApi,
    requests,
    patches,
    failing,
    paths,
    neighbors,
    state: () => parseState(stored.data?.['state.json'] ?? '', 'restate-guard'),
  }
}

const refuse = (request: ApiRequest, status: number): never => {
  throw new ApiError(request, status, '')
}
