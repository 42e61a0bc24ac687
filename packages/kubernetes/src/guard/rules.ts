import type { V1StatefulSet } from '@kubernetes/client-node'
import { isSilent } from '@restate-preflight/core/helpers'
import type { CanIReport } from '@restate-preflight/maintenance'
import { stateOf } from '../gateway/pod-view.ts'
import { isJustApproved } from './approvals.ts'
import { exhaustedBudget } from './budget.ts'
import type { GuardedChange } from './change.ts'
import { annotations } from './guard.ts'
import { upgradeBegunBy } from './image.ts'
import { findPodNode, podNamesIn } from './pod-nodes.ts'
import {
  acceptedIn,
  isRemoval,
  leavingPods,
  type GuardQuestion,
  buildGuardQuestion,
  registeredIn,
  type WithNodes,
} from './question.ts'
import { hasLostOwner, ordinalOf } from './stateful-set.ts'
import { allowed, choose, denied, deniedBy, type RuleResult } from './verdict.ts'
import { type NodeFault, whyCleanedUp } from './voluntary.ts'

export interface GuardRule<Seen> {
  readonly name: string
  /** Null if the rule does not apply. */
  readonly judge: (seen: Seen) => RuleResult | null
}

/** A change, with what Kubernetes shows. */
export type WithObjects = Omit<WithNodes, 'membership'>

/** A change, with the answer of `can-i`. */
export interface WithAnswer extends WithNodes {
  readonly question: GuardQuestion
  readonly report: CanIReport
  /** Why it is not known whether the upgrade that the pod begins would end calls or crash on them; null if it is known. */
  readonly unreadCalls: string | null
}

/** The rules that need only the changed object, and so also work if nothing else can be read. */
export const changeRules: readonly GuardRule<GuardedChange>[] = [
  {
    name: 'terminating',
    judge: (change) =>
      'pod' in change && change.pod.terminating ? allowed('exempt', 'the pod is already terminating') : null,
  },
  {
    name: 'cleanup',
    judge: (change) => {
      const because = 'pod' in change ? whyCleanedUp(change.user, change.pod) : null
      return because === null ? null : allowed('exempt', because)
    },
  },
  {
    name: 'override',
    judge: (change) => {
      if (change.operation === 'scale-down') return replicasAllowed(change.after)
      return change.pod.object.metadata?.annotations?.[annotations.allowStop] === 'true'
        ? allowed('anyway', `the pod has the annotation ${annotations.allowStop}`)
        : null
    },
  },
  {
    name: 'not-running',
    judge: (change) =>
      'pod' in change && !change.pod.running ? allowed('anyway', 'Restate does not run in the pod') : null,
  },
  {
    name: 'machine-lost',
    judge: (change) =>
      'pod' in change && stateOf(change.pod).status === 'NodeLost'
        ? allowed('anyway', `the Kubernetes node ${change.pod.kubeNode} does not respond`)
        : null,
  },
]

/** The rules that need the node of the pod, and no read of the cluster. */
export const ownNodeRules: readonly GuardRule<NodeFault | null>[] = [
  {
    name: 'not-working',
    judge: (fault) => (fault?.isConfirmed === true ? allowed('anyway', fault.because) : null),
  },
]

/** The rules that need other objects of Kubernetes. */
export const objectRules: readonly GuardRule<WithObjects & { readonly fault: NodeFault | null }>[] = [
  {
    name: 'cleanup',
    judge: ({ change, isNamespaceDeleted, statefulSet }) => {
      if (isNamespaceDeleted) return allowed('exempt', 'the namespace is being deleted')
      return 'pod' in change && hasLostOwner(change.pod.object, statefulSet)
        ? allowed('exempt', 'the StatefulSet is being deleted')
        : null
    },
  },
  {
    name: 'override',
    judge: (seen) =>
      isRemoval(seen.change, seen) && 'pod' in seen.change ? replicasAllowed(seen.statefulSet) : null,
  },
  {
    // The API server asks again if the pod has changed while it waited for the answer.
    name: 'approved',
    judge: ({ change, state, readAtMs }) =>
      'pod' in change && isJustApproved(change.pod, state, readAtMs)
        ? allowed('exempt', 'the pod was just allowed to stop')
        : null,
  },
  {
    name: 'nodes-unread',
    judge: ({ pods }) =>
      pods.some(({ running }) => running)
        ? null
        : denied('unknown', 'Restate runs in no pod, so the cluster cannot be read'),
  },
  {
    name: 'nodes-unread',
    judge: ({ fault }) =>
      fault === null
        ? null
        : denied(
            'unknown',
            `the pod is ready, and the guard gets no answer from any node. It seems that ${fault.because}`,
            "Check the guard's own network, for example the proxy of a service mesh. If the node does hang, the pod may stop once it is not ready.",
          ),
  },
]

/** The rules that need the nodes of the cluster. */
export const nodeRules: readonly GuardRule<WithNodes>[] = [
  {
    name: 'not-provisioned',
    // The nodes that the guard cannot reach may form a cluster, so the pod must say so itself.
    judge: (seen) =>
      seen.membership.state === 'unprovisioned' && leavingPods(seen).every((pod) => isUnused(pod, seen))
        ? allowed('anyway', 'the cluster is not provisioned yet')
        : null,
  },
  {
    name: 'nodes-unread',
    judge: ({ membership: { state, because, nodes } }) =>
      state === 'split' || !nodes.some(({ isRegistered }) => isRegistered)
        ? denied('unknown', `the nodes of the cluster are not known: ${because}`)
        : null,
  },
  {
    name: 'other-cluster',
    judge: (seen) => {
      const { statefulSet } = seen.settings
      const own = podNamesIn(seen).filter((name) => ordinalOf(name, statefulSet) !== null)
      const because = `no node of the cluster has the name or address of a pod of ${statefulSet} (RP1273)`
      return registeredIn(own, seen).length === 0 ? denied('unknown', because) : null
    },
  },
  {
    name: 'not-a-member',
    judge: (seen) =>
      buildGuardQuestion(seen).nodes.length === 0
        ? allowed('anyway', 'no node of the cluster is affected')
        : null,
  },
  {
    // `can-i` has the same answer, but only after it has waited for the store once more, which takes the rest of the time.
    name: 'metadata-unavailable',
    judge: (seen) =>
      seen.membership.state === 'metadata-unavailable' &&
      leavingPods(seen).some((pod) => !isSilent(findPodNode(pod, seen)?.state))
        ? denied('no', 'the metadata store does not answer, so a node that stops cannot join again')
        : null,
  },
]

/** The name with which an annotation accepts an upgrade whose calls the guard could not read. */
const unreadCalls = 'unread-calls'

/** The rules that need the answer of `can-i`. If none of them objects, the change is safe. */
export const answerRules: readonly GuardRule<WithAnswer>[] = [
  {
    name: 'upgrade',
    judge: ({ report }) =>
      report.rule === 'version-unsupported'
        ? denied('no', report.because, 'To end the rollout, set the previous image again.')
        : null,
  },
  {
    name: 'single-node',
    judge: ({ question, report, settings }) =>
      question.step === 'stop' && report.rule === 'only-node'
        ? denied(
            'no',
            report.because,
            `If calls can wait while it restarts, ${choose('singleNode', 'allow', settings)}.`,
          )
        : null,
  },
  {
    name: 'can-i',
    judge: (seen) => {
      const { question, report, settings } = seen
      if (report.answer === 'yes') return null
      const denial = deniedBy({ ...report, answer: report.answer }, question, settings)
      if (report.consequences === undefined) return denial
      const names = [...new Set([...acceptedIn(seen), ...report.consequences])].join()
      return {
        ...denial,
        override: `To go ahead anyway, annotate the pod or the StatefulSet with ${annotations.accept}=${names}.`,
      }
    },
  },
  {
    name: 'upgrade',
    judge: (seen) => {
      const accepted = acceptedIn(seen)
      if (seen.unreadCalls === null || accepted.includes(unreadCalls)) return null
      const check = `restate-preflight can-i upgrade ${seen.question.nodes.join(' ')} --to ${upgradeBegunBy(seen)} -n ${seen.settings.namespace}`
      return {
        ...denied(
          'unknown',
          seen.unreadCalls,
          'Let the guard reach the Admin API, or set the previous image again.',
        ),
        override: `If \`${check}\` says yes on your machine, annotate the pod with ${annotations.accept}=${[...accepted, unreadCalls].join()}.`,
      }
    },
  },
  {
    // Kubernetes checks the budget after the webhook. A drain that keeps trying would renew its approval, and block all other pods.
    name: 'disruption-budget',
    judge: ({ change, budgets, settings }) => {
      const isAsked = change.operation === 'eviction' && settings.mode === 'enforce'
      const budget = isAsked ? exhaustedBudget(budgets, change.pod.object) : null
      if (budget === null) return null
      const override = 'To stop it anyway, delete the pod instead. A deletion ignores the budget.'
      return { ...denied('not-now', `the disruption budget ${budget} allows no eviction`), override }
    },
  },
]

const replicasAllowed = (statefulSet: V1StatefulSet | null): RuleResult | null => {
  const replicas = String(statefulSet?.spec?.replicas)
  return statefulSet?.metadata?.annotations?.[annotations.allowReplicas] === replicas
    ? allowed('anyway', `the StatefulSet has the annotation ${annotations.allowReplicas}=${replicas}`)
    : null
}

const isUnused = (name: string, seen: WithNodes): boolean => {
  const state = findPodNode(name, seen)?.state
  const isRunning = seen.pods.some((pod) => pod.name === name && pod.running)
  return !isRunning || state === 'awaiting-provisioning' || state === 'booting'
}
