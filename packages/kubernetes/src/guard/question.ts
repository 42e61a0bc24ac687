import type { ListedNode, Membership } from '@restate-preflight/maintenance'
import { listOtherStoppingPods, stoppingPods } from './approvals.ts'
import type { GuardedChange } from './change.ts'
import { annotations, type GuardSettings } from './guard.ts'
import type { Objects } from './objects.ts'
import { findPodNode, podNamesIn } from './pod-nodes.ts'
import { isReplica } from './stateful-set.ts'

/** A change, with what Kubernetes and a first read of Restate show. */
export interface WithNodes extends Objects {
  readonly change: GuardedChange
  readonly settings: GuardSettings
  readonly membership: Membership
}

/** What `can-i` is asked about a change. */
export interface GuardQuestion {
  readonly step: 'stop' | 'restart' | 'remove'
  /** Names of registered nodes. */
  readonly nodes: readonly string[]
  readonly alreadyDown: readonly string[]
}

/** A pod beyond `replicas` does not come back. So it is a removal even if the guard did not see the scale-down. */
export const isRemoval = (change: GuardedChange, { statefulSet }: Pick<Objects, 'statefulSet'>): boolean =>
  change.operation === 'scale-down' || (statefulSet !== null && !isReplica(change.pod.name, statefulSet))

/** The names of the pods that the change stops. */
export const leavingPods = (seen: WithNodes): readonly string[] => {
  const { change } = seen
  return change.operation === 'scale-down'
    ? podNamesIn(seen).filter((name) => isReplica(name, change.before) && !isReplica(name, change.after))
    : [change.pod.name]
}

export const buildGuardQuestion = (seen: WithNodes): GuardQuestion => {
  const nodes = registeredIn(leavingPods(seen), seen)
  const stopping = [...stoppingPods(seen), ...listOtherStoppingPods(seen)]
  const withAllPods = { ...seen, pods: [...seen.pods, ...seen.otherPods] }
  const alreadyDown = registeredIn(stopping, withAllPods).filter((name) => !nodes.includes(name))
  if (isRemoval(seen.change, seen)) return { step: 'remove', nodes, alreadyDown }
  const isAlone = seen.membership.nodes.filter(({ isRegistered }) => isRegistered).length === 1
  return { step: isAlone && seen.settings.singleNode === 'allow' ? 'restart' : 'stop', nodes, alreadyDown }
}

/** The refusals of `can-i` that annotations override. */
export const acceptedIn = ({ change, statefulSet }: WithNodes): readonly string[] =>
  [statefulSet, change.operation === 'scale-down' ? change.after : change.pod.object].flatMap(
    (object) => object?.metadata?.annotations?.[annotations.accept]?.match(/[^\s,]+/g) ?? [],
  )

/** The names of the registered nodes of these pods. */
export const registeredIn = (pods: readonly string[], seen: WithNodes): readonly string[] => {
  const nodes = pods
    .map((pod) => findPodNode(pod, seen))
    .filter((node): node is ListedNode => node?.isRegistered === true)
  return [...new Set(nodes.map(({ name, id }) => name ?? id))]
}
