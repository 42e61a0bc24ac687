import { instantOf } from '@restate-preflight/core/host'
import type { Membership } from '@restate-preflight/maintenance'
import type { RestatePod } from '../restate-pods.ts'
import type { GuardSettings } from './guard.ts'
import type { Objects } from './objects.ts'
import { findPodNode } from './pod-nodes.ts'
import type { PodEntry, State } from './state.ts'
import { isReplica } from './stateful-set.ts'

/** The API server ends a request after 34 s. A pod that is not terminating by then stays, for example because another webhook objected. */
const unusedMs = 45_000

/** What decides whether an approval has ended. */
export interface ApprovalFacts extends Pick<Objects, 'readAtMs' | 'state' | 'pods' | 'statefulSet'> {
  readonly settings: Pick<GuardSettings, 'approvalTimeoutMs' | 'minServingMs'>
  /** Read after the pods; null if Restate was not read. */
  readonly membership: Membership | null
}

/**
 * The approval after these reads; null if its pod no longer counts as down. A new pod is Ready long before its node has joined, so only
 * Restate can end an approval. Whether that node has also caught up is part of each answer of `can-i`.
 */
export const approvalAfter = (approval: PodEntry, facts: ApprovalFacts): PodEntry | null => {
  const { readAtMs, pods, statefulSet, settings, membership } = facts
  const { servesAt = instantOf(readAtMs), ...notServing } = approval
  const ageMs = readAtMs - Date.parse(approval.at)
  if (ageMs >= settings.approvalTimeoutMs) return null
  const pod = pods.find(({ name }) => name === approval.pod)
  if (pod?.uid === approval.uid) return pod.terminating || ageMs < unusedMs ? approval : null
  // After a scale-down, no successor comes.
  if (pod === undefined && statefulSet !== null && !isReplica(approval.pod, statefulSet)) return null
  const node =
    pod?.running === true && membership !== null ? findPodNode(pod.name, { pods, membership }) : undefined
  if (node?.state !== 'serving') return notServing
  // Restate now moves leaders and logs back in bursts, and `can-i` can say yes between two of them.
  return readAtMs - Date.parse(servesAt) < settings.minServingMs ? { ...approval, servesAt } : null
}

/** A decision rests on reads that are about this old anyway. */
const repeatMs = 10_000

/** Whether the pod has the latest approval, and got it seconds ago. */
export const isJustApproved = ({ uid }: RestatePod, { approvals }: State, nowMs: number): boolean => {
  const last = approvals.at(-1)
  return last?.uid === uid && last.isPending !== true && Math.abs(nowMs - Date.parse(last.at)) < repeatMs
}

/** The names of the pods that count as down, even if their nodes still answer. */
export const stoppingPods = (facts: ApprovalFacts): readonly string[] => [
  ...new Set([
    ...facts.state.approvals
      .filter((approval) => approvalAfter(approval, facts) !== null)
      .map(({ pod }) => pod),
    ...facts.pods.filter(({ terminating }) => terminating).map(({ name }) => name),
  ]),
]

/** The same for the pods of other StatefulSets. Their own guard ends their approvals, and the timeout covers a guard that is down. */
export const listOtherStoppingPods = ({
  otherStates,
  otherPods,
  readAtMs,
  settings,
}: Pick<Objects, 'otherStates' | 'otherPods' | 'readAtMs'> &
  Pick<ApprovalFacts, 'settings'>): readonly string[] => [
  ...[...otherStates.values()]
    .flatMap(({ approvals }) => approvals)
    .filter(({ at }) => readAtMs - Date.parse(at) < settings.approvalTimeoutMs)
    .map(({ pod }) => pod),
  ...otherPods.filter(({ terminating }) => terminating).map(({ name }) => name),
]
