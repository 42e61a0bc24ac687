import type { V1ContainerStatus, V1Pod } from '@kubernetes/client-node'
import { parseByteSize } from '@restate-preflight/core/helpers'
import { maskText } from '@restate-preflight/core/host'
import type { PodView } from '@restate-preflight/core/model'
import type { RestatePod } from '../restate-pods.ts'

/** The state of a pod, without its node and zone. */
export type PodState = Omit<PodView, 'node' | 'zone'>

/** What a pod shows about the container of Restate. */
export const stateOf = (pod: RestatePod): PodState => {
  const container = pod.object.status?.containerStatuses?.find(({ name }) => name === pod.container)
  const ended = container?.state?.terminated ?? container?.lastState?.terminated
  const { reason, message } = statusOf(pod, container)
  const memoryLimitBytes = memoryLimitOf(pod)
  return {
    name: pod.name,
    status: reason,
    message:
      maskText(message ?? '')
        .trim()
        .split('\n')[0]
        ?.slice(0, maxMessageLength) || null,
    restarts: container?.restartCount ?? 0,
    lastExit:
      ended === undefined
        ? null
        : {
            reason: ended.reason ?? 'Error',
            exitCode: ended.exitCode,
            at: ended.finishedAt == null ? null : new Date(ended.finishedAt).toISOString(),
          },
    ...(memoryLimitBytes !== null && { memoryLimitBytes }),
    kubeNode: pod.kubeNode,
  }
}

/** The state of a pod that its StatefulSet has not created, or not again. */
export const missingPod = (name: string): PodState => ({
  name,
  status: 'Missing',
  message: null,
  restarts: 0,
  lastExit: null,
  kubeNode: null,
})

const memoryLimitOf = ({ object: { spec }, container }: RestatePod): number | null => {
  const own = spec?.containers.find(({ name }) => name === container)?.resources
  const quantity = own?.limits?.['memory'] ?? spec?.resources?.limits?.['memory'] ?? ''
  // Kubernetes stores a limit such as 1.2Gi in thousandths of a byte.
  if (quantity.endsWith('m')) return parseByteSize(Math.ceil(Number(quantity.slice(0, -1)) / 1_000))
  return parseByteSize(quantity) ?? parseByteSize(Number(quantity))
}

const maxMessageLength = 300

interface Status {
  readonly reason: string
  readonly message?: string | undefined
}

const statusOf = ({ object, running, terminating }: RestatePod, container?: V1ContainerStatus): Status => {
  const { phase = 'Pending', reason, message, initContainerStatuses = [] } = object.status ?? {}
  if (running && isNodeLost(object)) return { reason: 'NodeLost' }
  if (terminating) return { reason: 'Terminating' }
  if (running) return { reason: 'Running' }
  // For example `Evicted`.
  if (reason !== undefined) return { reason, message }
  const init = initContainerStatuses.find(({ ready }) => !ready)?.state?.waiting
  if (init?.reason !== undefined && init.reason !== 'PodInitializing')
    return { reason: `Init:${init.reason}`, message: init.message }
  const { waiting, terminated } = container?.state ?? {}
  // The message of a crash loop only repeats its reason.
  if (waiting?.reason === 'CrashLoopBackOff') return { reason: waiting.reason }
  return {
    reason: waiting?.reason ?? terminated?.reason ?? phase,
    message: waiting?.message ?? conditionOf(object, 'PodScheduled')?.message,
  }
}

/** If a kubelet stops reporting, a controller sets only the condition `Ready` of its pods. A kubelet would also give a reason. */
const isNodeLost = (pod: V1Pod): boolean =>
  conditionOf(pod, 'Ready')?.status === 'False' &&
  conditionOf(pod, 'ContainersReady')?.status === 'True' &&
  conditionOf(pod, 'Ready')?.reason !== 'ReadinessGatesNotReady'

const conditionOf = (pod: V1Pod, wanted: string) =>
  pod.status?.conditions?.find(({ type }) => type === wanted)
