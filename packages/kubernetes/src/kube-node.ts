import { PreflightError } from '@restate-preflight/core'
import { hasStatus } from './api-error.ts'
import type { KubernetesApi } from './api.ts'
import { listRestatePods } from './restate-pods.ts'

/**
 * Makes sure that a Kubernetes node exists. Without this, a misspelled name would be a node without Restate, which can always stop. The
 * permission to get nodes is only needed if no pod of Restate runs on it.
 * @throws PreflightError RP1063, or RP2501 to RP2504.
 */
export const requireKubeNode = async (
  api: KubernetesApi,
  namespace: string,
  name: string,
  signal: AbortSignal,
): Promise<void> => {
  const used = new Set(
    (await listRestatePods(api, namespace, signal)).flatMap(({ kubeNode }) => kubeNode ?? []),
  )
  if (used.has(name)) return
  try {
    if (/^[a-z0-9]/.test(name)) return await api.request({ verb: 'get', resource: 'nodes', name, signal })
  } catch (error) {
    if (!hasStatus(error, 404)) throw error
  }
  const hint = used.size === 0 ? '' : ` Restate runs on ${[...used].slice(0, 20).join(', ')}.`
  throw new PreflightError('RP1063', `Unknown Kubernetes node ${JSON.stringify(name)}.${hint}`)
}
