/**
 * The guard only delays the voluntary stop of a node that works. These functions find out whether a stop is one, without waiting for the cluster.
 * @packageDocumentation
 */

import { isSilence } from '@restate-preflight/core'
import { errorKind } from '@restate-preflight/core/host'
import { type Membership, readMembership } from '@restate-preflight/maintenance'
import type { RestatePod } from '../restate-pods.ts'
import type { Guard, NodeReply } from './guard.ts'
import { fabricAddressesOf, fabricAddressOf, findPodNode } from './pod-nodes.ts'
import { causeAt } from './silent-nodes.ts'

/** Why Kubernetes itself removes the pod; null if it does not. The guard may have lost its permissions by then, so this needs no read. */
export const whyCleanedUp = (user: string, { object }: RestatePod): string | null => {
  if (user.startsWith('system:node:')) return byKubelet
  // Controllers do not always have accounts of their own, but they mark the pod before they delete it.
  const mark = object.status?.conditions?.find(
    ({ type, status }) => type === 'DisruptionTarget' && status === 'True',
  )
  return cleaners.get(user) ?? marks.get(mark?.reason) ?? null
}

const byKubelet = 'the kubelet removes the pod'
const byTaint = 'Kubernetes evicts the pod because of a taint'
const byCollector = 'Kubernetes removes a pod that has ended or lost its machine'

const cleaners: ReadonlyMap<string, string> = new Map([
  ['system:serviceaccount:kube-system:namespace-controller', 'the namespace is being deleted'],
  ['system:serviceaccount:kube-system:generic-garbage-collector', 'the StatefulSet is being deleted'],
  ['system:serviceaccount:kube-system:pod-garbage-collector', byCollector],
  ['system:serviceaccount:kube-system:node-controller', byTaint],
])

/** Evictions and preemptions have other reasons. Both can wait. */
const marks: ReadonlyMap<string | undefined, string> = new Map([
  ['DeletionByPodGC', byCollector],
  ['DeletionByTaintManager', byTaint],
  ['DeletionByDeviceTaintManager', byTaint],
  ['TerminationByKubelet', byKubelet],
])

/** Why the node in a running pod seems not to work. */
export interface NodeFault {
  readonly because: string
  /** False if the guard's own network could be the cause. */
  readonly isConfirmed: boolean
}

/**
 * Null if the node may work. One timeout can be a pause of the guard itself, so it asks twice. A proxy next to the guard can accept
 * connections that it cannot forward, so the kubelet must agree, or another node must answer. The other nodes must not count it as alive.
 */
export const findFault = async (
  guard: Pick<Guard, 'askNode' | 'openCluster' | 'clock'>,
  pod: RestatePod,
  readPods: () => Promise<readonly RestatePod[]>,
  signal: AbortSignal,
): Promise<NodeFault | null> => {
  const address = fabricAddressOf(pod)
  if (address === null) return null
  const ask = async () => faultIn(await guard.askNode(address, signal), pod, address)
  const because = (await ask()) && (await ask())
  if (because === null) return null
  // A pod that is not ready may go even if Kubernetes cannot be read.
  const pods = await (pod.ready ? readPods() : readPods().catch(() => []))
  const others = fabricAddressesOf(pods.filter(({ name }) => name !== pod.name))
  const [isConfirmed, membership] = await Promise.all([
    pod.ready ? reachesAny(guard.askNode, others, signal) : true,
    others.length === 0 ? null : glanceAtCluster(guard, others, signal),
  ])
  const worksForOthers =
    membership !== null && findPodNode(pod.name, { pods, membership })?.isSeenAlive === true
  return signal.aborted || worksForOthers ? null : { because, isConfirmed }
}

/** Nodes that work answer within this time, and those that hang must not delay a recovery. */
const glanceMs = 1_500

const glanceAtCluster = async (
  { openCluster, clock }: Pick<Guard, 'openCluster' | 'clock'>,
  addresses: readonly string[],
  signal: AbortSignal,
): Promise<Membership> => {
  await using source = await openCluster(addresses)
  return await readMembership({
    source,
    clock,
    signal: AbortSignal.any([signal, AbortSignal.timeout(glanceMs)]),
  })
}

const reachesAny = async (
  askNode: Guard['askNode'],
  addresses: readonly string[],
  signal: AbortSignal,
): Promise<boolean> => {
  const reached = new AbortController()
  const ending = AbortSignal.any([signal, reached.signal])
  const ask = async (address: string) => {
    if ('error' in (await askNode(address, ending))) throw new Error(`${address} does not answer`)
    reached.abort()
  }
  await Promise.any(addresses.map(ask)).catch(() => undefined)
  return reached.signal.aborted
}

/** A network policy can make a working node look unreachable. So unless it has accepted the connection, the kubelet must agree. */
const faultIn = (reply: NodeReply, { ready }: RestatePod, address: string): string | null => {
  if ('hasJoined' in reply)
    return ready || reply.hasJoined
      ? null
      : `the pod is not ready, and its node at ${address} has not joined a cluster`
  const cause = causeAt(address, reply.error.message)
  if (errorKind(reply.error) === 'hung') return `the node at ${address} hangs: ${cause}`
  return ready || !isSilence(reply.error)
    ? null
    : `the pod is not ready, and its node at ${address} does not answer: ${cause}`
}
