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
import { readState } from './state-store.ts'

/** What Kubernetes shows of the guarded cluster. */
export interface Objects {
  /** When the reads began, in milliseconds since the epoch. */
  readonly readAtMs: number
  readonly state: State
  readonly isNamespaceDeleted: boolean
  readonly statefulSet: V1StatefulSet | null
  readonly pods: readonly RestatePod[]
  readonly budgets: readonly V1PodDisruptionBudget[]
}

/**
 * Reads the state first. A pod that is approved later changes its sequence, and one whose approval has ended earlier shows what became of it.
 * @throws PreflightError RP1271, or RP2501 to RP2504.
 */
export const readObjects = async (guard: Guard, signal: AbortSignal): Promise<Objects> => {
  const { api, settings, clock } = guard
  const { namespace } = settings
  const readAtMs = clock.now()
  const state = await readState(guard, signal)
  const [own, statefulSet, pods, budgets] = await Promise.all([
    getObject<V1Namespace>(api, { resource: 'namespaces', name: namespace, signal }),
    getStatefulSet(guard, signal),
    listGuardedPods(guard, signal),
    api.request<V1PodDisruptionBudgetList>({
      verb: 'list',
      apiVersion: 'policy/v1',
      resource: 'poddisruptionbudgets',
      namespace,
      signal,
    }),
  ])
  const isNamespaceDeleted = own?.metadata?.deletionTimestamp !== undefined
  return { readAtMs, state, isNamespaceDeleted, statefulSet, pods, budgets: budgets.items }
}

/** The pods of the guarded StatefulSet that run Restate. */
export const listGuardedPods = async (
  { api, settings }: Guard,
  signal: AbortSignal,
): Promise<readonly RestatePod[]> =>
  (await listRestatePods(api, settings.namespace, signal)).filter(
    ({ statefulSet }) => statefulSet === settings.statefulSet,
  )
