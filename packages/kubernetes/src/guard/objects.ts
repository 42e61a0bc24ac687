import type {
  V1Namespace,
  V1PodDisruptionBudget,
  V1PodDisruptionBudgetList,
  V1StatefulSet,
} from '@kubernetes/client-node'
import { listRestatePods, type RestatePod } from '../restate-pods.ts'
import { getObject, getStatefulSet } from './get-object.ts'
import type { Guard } from './guard.ts'
import type { State } from './state.ts'
import { readOtherStates, readState } from './state-store.ts'

/** What Kubernetes shows of the guarded cluster. */
export interface Objects {
  /** When the reads began, in milliseconds since the epoch. */
  readonly readAtMs: number
  readonly state: State
  /** The states of the other guards in the namespace, by name. */
  readonly otherStates: ReadonlyMap<string, State>
  /** The pods of Restate in other StatefulSets of the namespace. Their nodes may belong to the same cluster. */
  readonly otherPods: readonly RestatePod[]
  readonly isNamespaceDeleted: boolean
  readonly statefulSet: V1StatefulSet | null
  readonly pods: readonly RestatePod[]
  readonly budgets: readonly V1PodDisruptionBudget[]
}

/**
 * Reads the states first. A pod that is approved later changes its sequence, and one whose approval has ended earlier shows what became of it.
 * @throws PreflightError RP1271, or RP2501 to RP2504.
 */
export const readObjects = async (guard: Guard, signal: AbortSignal): Promise<Objects> => {
  const { api, settings, clock } = guard
  const { namespace } = settings
  const readAtMs = clock.now()
  const [state, otherStates] = await Promise.all([readState(guard, signal), readOtherStates(guard, signal)])
  const [own, statefulSet, allPods, budgets] = await Promise.all([
    getObject<V1Namespace>(api, { resource: 'namespaces', name: namespace, signal }),
    getStatefulSet(guard, signal),
    listRestatePods(api, namespace, signal),
    api.request<V1PodDisruptionBudgetList>({
      verb: 'list',
      apiVersion: 'policy/v1',
      resource: 'poddisruptionbudgets',
      namespace,
      signal,
    }),
  ])
  const isNamespaceDeleted = own?.metadata?.deletionTimestamp !== undefined
  const pods = allPods.filter((pod) => pod.statefulSet === settings.statefulSet)
  const otherPods = allPods.filter((pod) => !pods.includes(pod))
  return {
    readAtMs,
    state,
    otherStates,
    otherPods,
    isNamespaceDeleted,
    statefulSet,
    pods,
    budgets: budgets.items,
  }
}

/** The pods of the guarded StatefulSet that run Restate. */
export const listGuardedPods = async (
  { api, settings }: Guard,
  signal: AbortSignal,
): Promise<readonly RestatePod[]> =>
  (await listRestatePods(api, settings.namespace, signal)).filter(
    ({ statefulSet }) => statefulSet === settings.statefulSet,
  )
