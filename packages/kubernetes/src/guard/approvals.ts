import type { Membership } from '@restate-preflight/engine'
import type { GuardSettings } from './guard.ts'
import type { Objects } from './objects.ts'
import { nodeOf } from './pod-nodes.ts'
import type { Entry } from './state.ts'
import { isReplica } from './stateful-set.ts'

/** The API server ends a request after 34 s. A pod that is not terminating by then stays, for example because another webhook objected. */
const unusedMs = 45_000

/** What decides whether an approval has ended. */
export interface ApprovalFacts extends Pick<Objects, 'readAtMs' | 'state' | 'pods' | 'statefulSet'> {
  readonly settings: Pick<GuardSettings, 'approvalTimeoutMs'>
  /** Read after the pods; null if Restate was not read. */
  readonly membership: Membership | null
}

/**
 * Whether the pod of an approval still counts as down. A new pod is Ready long before its node has joined, so only Restate can end an
 * approval. Whether that node has also caught up is part of each answer of `can-i`.
 */
export const isStanding = (approval: Entry, facts: ApprovalFacts): boolean => {
  const { readAtMs, pods, statefulSet, settings, membership } = facts
  const ageMs = readAtMs - Date.parse(approval.at)
  if (ageMs >= settings.approvalTimeoutMs) return false
  const pod = pods.find(({ name }) => name === approval.pod)
  if (pod?.uid === approval.uid) return pod.terminating || ageMs < unusedMs
  // After a scale-down, no successor comes.
  if (pod === undefined) return statefulSet === null || isReplica(approval.pod, statefulSet)
  if (!pod.running || membership === null) return true
  return nodeOf(pod.name, { pods, membership })?.state !== 'serving'
}

/** The names of the pods that count as down, even if their nodes still answer. */
export const stoppingPods = (facts: ApprovalFacts): readonly string[] => [
  ...new Set([
    ...facts.state.approvals.filter((approval) => isStanding(approval, facts)).map(({ pod }) => pod),
    ...facts.pods.filter(({ terminating }) => terminating).map(({ name }) => name),
  ]),
]
