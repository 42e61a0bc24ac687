import type { V1Node } from '@kubernetes/client-node'
import type { ErrorRecord } from '@restate-preflight/core'
import { hasStatus } from '../api-error.ts'
import type { KubernetesApi } from '../api.ts'
import type { RestatePod } from '../restate-pods.ts'
import { factError } from './fact-error.ts'

/** The zones of pods. */
export interface Zones {
  /** By the name of the pod. */
  readonly zones: ReadonlyMap<string, string | null>
  /** Why zones are missing; null if all could be read. */
  readonly error: ErrorRecord | null
}

const zoneLabel = 'topology.kubernetes.io/zone'

/** Reads zones, and remembers those of the Kubernetes nodes. Never rejects. */
export const zoneReader = (api: KubernetesApi) => {
  const known = new Map<string, Promise<string | null>>()
  const read = (name: string, signal: AbortSignal): Promise<string | null> =>
    api.request<V1Node>({ verb: 'get', resource: 'nodes', name, signal }).then(
      (node) => node.metadata?.labels?.[zoneLabel] ?? null,
      (error: unknown) => {
        known.delete(name)
        if (hasStatus(error, 404)) return null
        throw error
      },
    )
  const zoneOf = async ({ object, kubeNode }: RestatePod, signal: AbortSignal): Promise<string | null> => {
    // Recent versions of Kubernetes copy the label to the pod.
    const own = object.metadata?.labels?.[zoneLabel]
    if (own !== undefined || kubeNode === null) return own ?? null
    return known.getOrInsertComputed(kubeNode, () => read(kubeNode, signal))
  }
  return async (pods: readonly RestatePod[], signal: AbortSignal): Promise<Zones> => {
    const results = await Promise.allSettled(
      pods.map(async (pod) => [pod.name, await zoneOf(pod, signal)] as const),
    )
    const failed = results.find((result) => result.status === 'rejected')
    return {
      zones: new Map(results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []))),
      error: failed === undefined ? null : factError(failed.reason),
    }
  }
}
