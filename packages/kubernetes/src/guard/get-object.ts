import type { V1StatefulSet } from '@kubernetes/client-node'
import { hasStatus } from '../api-error.ts'
import type { ApiRequest } from '../api-request.ts'
import type { KubernetesApi } from '../api.ts'
import type { Guard } from './guard.ts'

/** An object of Kubernetes; null if it does not exist. */
export const getObject = <T>(api: KubernetesApi, request: Omit<ApiRequest, 'verb'>): Promise<T | null> =>
  api.request<T>({ ...request, verb: 'get' }).catch((error: unknown) => {
    if (hasStatus(error, 404)) return null
    throw error
  })

/** The guarded StatefulSet; null if it does not exist. */
export const getStatefulSet = (
  { api, settings: { namespace, statefulSet: name } }: Guard,
  signal: AbortSignal,
): Promise<V1StatefulSet | null> =>
  getObject(api, { apiVersion: 'apps/v1', resource: 'statefulsets', namespace, name, signal })
