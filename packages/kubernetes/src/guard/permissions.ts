import type { V1ResourceAttributes, V1SelfSubjectAccessReview } from '@kubernetes/client-node'
import { list, PreflightError } from '@restate-preflight/core'
import type { Guard } from './guard.ts'
import type { ManagedWebhook } from './registration.ts'
import { readConfigMap } from './state-store.ts'

/**
 * Checks all permissions at the start. Otherwise, a missing one would only show in the middle of a drain.
 * @throws PreflightError RP2503 with all that are missing, or RP2501 to RP2504.
 */
export const checkPermissions = async (
  guard: Guard,
  managed: ManagedWebhook | null,
  signal: AbortSignal,
): Promise<void> => {
  const { namespace, statefulSet, state } = guard.settings
  const isMissing = async (attributes: V1ResourceAttributes): Promise<boolean> => {
    const { status } = await guard.api.request<V1SelfSubjectAccessReview>({
      verb: 'create',
      apiVersion: 'authorization.k8s.io/v1',
      resource: 'selfsubjectaccessreviews',
      body: { spec: { resourceAttributes: { namespace, ...attributes } } },
      signal,
    })
    return status?.allowed !== true
  }
  const demand = async (needed: readonly V1ResourceAttributes[]): Promise<void> => {
    const lacks = await Promise.all(needed.map(isMissing))
    const missing = needed.filter((_, index) => lacks[index]).map(permissionText)
    if (missing.length > 0)
      throw new PreflightError(
        'RP2503',
        `In the namespace ${namespace}, the guard lacks the permission to ${list(missing)}.`,
      )
  }
  await demand([
    ...['get', 'list', 'patch'].map((verb) => ({ verb, resource: 'pods' })),
    ...['get', 'update'].map((verb) => ({ verb, resource: 'configmaps', name: state })),
    { verb: 'list', resource: 'configmaps' },
    { verb: 'create', resource: 'events' },
    { verb: 'get', resource: 'namespaces', name: namespace },
    { verb: 'get', group: 'apps', resource: 'statefulsets', name: statefulSet },
    { verb: 'list', group: 'policy', resource: 'poddisruptionbudgets' },
    ...(managed === null ? [] : ['get', 'update'].map((verb) => ofWebhook(verb, managed.name))),
  ])
  if ((await readConfigMap(guard, signal)) === null)
    await demand([{ verb: 'create', resource: 'configmaps' }])
}

const ofWebhook = (verb: string, name: string): V1ResourceAttributes => ({
  verb,
  group: 'admissionregistration.k8s.io',
  resource: 'validatingwebhookconfigurations',
  namespace: '',
  name,
})

const permissionText = ({ verb = '', resource = '', name }: V1ResourceAttributes): string =>
  `${verb} ${resource}${name === undefined ? '' : `/${name}`}`
