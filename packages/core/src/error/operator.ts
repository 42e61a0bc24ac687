/**
 * Advice for clusters and services that restate-operator manages.
 * @packageDocumentation
 */

import type { OperatorResource } from '../model/pods.ts'
import type { ActionDraft } from '../steps/action.ts'
import { kubectl } from '../steps/command.ts'

/** What identifies a resource of the operator. */
export type ResourceName = Pick<OperatorResource, 'kind' | 'name' | 'namespace'>

/**
 * The RestateDeployment that a deployment belongs to, if any. The operator leaves no mark except for its address,
 * `NAME-HASH.NAMESPACE.svc.DOMAIN`, which a tunnel has in its path. The hash is a 32-bit number, written with these ten characters.
 */
export const operatorResourceOf = ({ address }: { readonly address: string }): ResourceName | undefined => {
  const [, name, namespace = null] =
    /\/([a-z\d-]+)-[4-9bcdf]{8,10}\.([a-z\d-]+)\.svc\.[^/:]+[:/]9080\b/.exec(address) ?? []
  return name === undefined ? undefined : { kind: 'RestateDeployment', name, namespace }
}

/** Whether a fabric address uses the headless service that the operator creates. Restate's chart can have the same name. */
export const mayBeOperated = (address: string): boolean =>
  /(?:^|[/.])restate-cluster(?:[.:/]|$)/.test(address)

/** For connections that time out, because the network policies of the operator drop their packets. */
export const openThePorts =
  'If restate-operator runs the cluster, add the pods of restate-preflight to `spec.security.networkPeers` in the RestateCluster.'

/** Why a resource is not Ready, in the words of the operator. */
export const whyNotReady = ({ reason, explanation }: OperatorResource): string =>
  [reason, explanation?.replace(/\.$/, '')].filter(Boolean).join(': ') ||
  'the operator has not reported on it'

/** A sentence about a resource that is not Ready. */
export const notReadyText = (resource: OperatorResource): string =>
  `The ${resource.kind} ${resource.name} is not Ready: ${whyNotReady(resource)}.`

/** How to find out what the operator waits for. */
export const stepToDescribe = ({ kind, name, namespace }: ResourceName): ActionDraft => ({
  text: `Read the conditions and events of the ${kind}:`,
  command: kubectl('describe', kind.toLowerCase(), name, ...(namespace === null ? [] : ['-n', namespace])),
})

/** Like `stepToDescribe`, but the steps lead to the pods if the operator waits for them. The condition does not say why they fail. */
export const stepsToInspect = (resource: OperatorResource): readonly ActionDraft[] => {
  const { reason, podSelector, namespace } = resource
  if (podSelector === undefined || namespace === null || reason?.startsWith('ReplicaSetPod') !== true)
    return [stepToDescribe(resource)]
  const pods = ['-l', podSelector, '-n', namespace]
  return [
    { text: 'Read the state and the events of its pods:', command: kubectl('describe', 'pods', ...pods) },
    { text: 'If they crash, read their logs:', command: kubectl('logs', ...pods, '--prefix', '--tail=30') },
  ]
}
