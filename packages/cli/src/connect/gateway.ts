import type { Settings } from '@restate-preflight/config'
import { type Gateway, kubernetesAddress } from '@restate-preflight/core/host'
import type { KubernetesApi } from '@restate-preflight/kubernetes'
import { withoutTimeout } from '../processes/interruption.ts'

/** The settings that select a cluster in Kubernetes. */
export type KubernetesSettings = Pick<Settings, 'namespace' | 'kubeContext' | 'rpcTimeoutMs'>

/**
 * The way to the pods of the cluster in the settings; undefined if it does not use Kubernetes.
 * @throws PreflightError RP1060 to RP1062.
 */
export const gatewayOf = async (settings: Settings): Promise<Gateway<AbortSignal> | undefined> => {
  if (!settings.usesKubernetes) return undefined
  const { api, namespace } = await kubernetesOf(settings)
  await withoutTimeout(() => api.promptForLogin())
  const { openGateway } = await import('@restate-preflight/kubernetes')
  return openGateway(api, namespace, settings.rpcTimeoutMs)
}

/**
 * The address by which the history knows a cluster in Kubernetes.
 * @throws PreflightError RP1060 to RP1062.
 */
export const addressInKubernetes = async (settings: KubernetesSettings): Promise<string> => {
  const { api, namespace } = await kubernetesOf(settings)
  return kubernetesAddress({ context: api.context, namespace })
}

/**
 * Loads the client and the kubeconfig, but does not connect. As in kubectl, the default namespace is that of the context.
 * @throws PreflightError RP1060 to RP1062.
 */
export const kubernetesOf = async ({
  namespace,
  kubeContext,
  rpcTimeoutMs,
}: KubernetesSettings): Promise<{ readonly api: KubernetesApi; readonly namespace: string }> => {
  const { openKubernetes } = await import('@restate-preflight/kubernetes')
  const api = openKubernetes({ context: kubeContext ?? undefined, timeoutMs: rpcTimeoutMs })
  const ofContext = api.config.getContextObject(api.config.currentContext)?.namespace
  return { api, namespace: namespace ?? (ofContext || 'default') }
}
