import type { V1Container, V1Pod, V1PodList } from '@kubernetes/client-node'
import type { KubernetesApi } from './api.ts'

/** A pod that runs a Restate node. */
export interface RestatePod {
  readonly name: string
  readonly uid: string
  readonly statefulSet: string
  /** The headless service that gives the pod its DNS name. */
  readonly service: string | null
  /** The name of its Restate node. */
  readonly nodeName: string
  /** Null if the environment of the container does not set it. */
  readonly advertisedAddress: string | null
  /** Null if the environment of the container does not set it. */
  readonly clusterName: string | null
  readonly container: string
  readonly ip: string | null
  readonly fabricPort: number
  /** The Kubernetes node; null until the pod is scheduled. */
  readonly kubeNode: string | null
  /** Whether the container of Restate runs. It still does while the pod is terminating, and never after the pod has ended. */
  readonly running: boolean
  readonly ready: boolean
  readonly terminating: boolean
  /** The object as Kubernetes returned it. */
  readonly object: V1Pod
}

/**
 * Lists the pods of Restate in a namespace, in the order of their names. Needs the permission to list pods.
 * @throws PreflightError RP2501 to RP2504.
 */
export const listRestatePods = async (
  api: KubernetesApi,
  namespace: string,
  signal?: AbortSignal,
): Promise<readonly RestatePod[]> => {
  // The labels of Restate's chart depend on its values, but every pod of a StatefulSet has this one.
  const query = { labelSelector: 'statefulset.kubernetes.io/pod-name' }
  const { items } = await api.request<V1PodList>({ verb: 'list', resource: 'pods', namespace, query, signal })
  return items
    .flatMap((pod) => restatePodOf(pod) ?? [])
    .toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }))
}

/** Describes a pod of restate-operator or of Restate's chart; undefined for any other pod. */
export const restatePodOf = (pod: V1Pod): RestatePod | undefined => {
  const container = pod.spec?.containers.find(isRestate)
  if (container === undefined) return undefined
  const name = pod.metadata?.name ?? ''
  const env = environmentOf(container, pod)
  const status = pod.status?.containerStatuses?.find((one) => one.name === container.name)
  return {
    name,
    uid: pod.metadata?.uid ?? '',
    // A pod has no owner while the operator recreates its StatefulSet.
    statefulSet: name.replace(/-\d+$/, ''),
    service: pod.spec?.subdomain ?? null,
    nodeName: env.get('RESTATE_NODE_NAME') ?? name,
    advertisedAddress: env.get('RESTATE_ADVERTISED_ADDRESS') ?? null,
    clusterName: env.get('RESTATE_CLUSTER_NAME') ?? null,
    container: container.name,
    ip: pod.status?.podIP ?? null,
    fabricPort: container.ports?.find((port) => port.name === 'node')?.containerPort ?? fabricPort,
    kubeNode: pod.spec?.nodeName ?? null,
    running: status?.state?.running !== undefined && !endedPhases.has(pod.status?.phase),
    ready: status?.ready ?? false,
    terminating: pod.metadata?.deletionTimestamp !== undefined,
    object: pod,
  }
}

const fabricPort = 5122

/** If a machine is gone, Kubernetes only sets the phase of its pods. No kubelet is left to update the status of their containers. */
const endedPhases: ReadonlySet<string | undefined> = new Set(['Failed', 'Succeeded'])

const isRestate = ({ ports = [], env = [] }: V1Container): boolean =>
  ports.some(({ containerPort }) => containerPort === fabricPort) ||
  env.some(({ name }) => name === 'RESTATE_ADVERTISED_ADDRESS')

/** The variables whose values follow from the pod itself. Those from secrets and ConfigMaps are left out, with all that refer to them. */
export const environmentOf = ({ env = [] }: V1Container, pod: V1Pod): ReadonlyMap<string, string> => {
  const fields = new Map([
    ['metadata.name', pod.metadata?.name],
    ['metadata.namespace', pod.metadata?.namespace],
    ['spec.nodeName', pod.spec?.nodeName],
    ['status.podIP', pod.status?.podIP],
  ])
  const known = new Map<string, string>()
  for (const { name, value, valueFrom } of env) {
    const expanded =
      value?.replaceAll(/\$\((\w+)\)/g, (reference, other: string) => known.get(other) ?? reference) ??
      fields.get(valueFrom?.fieldRef?.fieldPath ?? '')
    if (expanded === undefined || expanded.includes('$(')) known.delete(name)
    else known.set(name, expanded)
  }
  return known
}
