import type { V1RuleWithOperations } from '@kubernetes/client-node'

const inNamespace = { apiVersions: ['v1'], scope: 'Namespaced' }

/**
 * The requests that can stop a pod. The chart leaves them out, and the first pod of the guard adds them. So a guard that has never run
 * blocks nothing.
 */
export const webhookRules: V1RuleWithOperations[] = [
  { ...inNamespace, apiGroups: [''], resources: ['pods'], operations: ['DELETE'] },
  { ...inNamespace, apiGroups: [''], resources: ['pods/eviction'], operations: ['CREATE'] },
  {
    ...inNamespace,
    apiGroups: ['apps'],
    resources: ['statefulsets', 'statefulsets/scale'],
    operations: ['UPDATE'],
  },
]
