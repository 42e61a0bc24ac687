import type { V1LabelSelector, V1Pod, V1PodDisruptionBudget } from '@kubernetes/client-node'

/** The name of a disruption budget that will refuse to evict the pod; null if there is none. Other rules apply to pods that are not ready. */
export const exhaustedBudget = (budgets: readonly V1PodDisruptionBudget[], pod: V1Pod): string | null => {
  const isReady = pod.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True')
  const exhausted = budgets.find(
    ({ spec, status }) =>
      spec?.selector !== undefined &&
      selects(spec.selector, new Map(Object.entries(pod.metadata?.labels ?? {}))) &&
      status?.disruptionsAllowed === 0,
  )
  return isReady === true ? (exhausted?.metadata?.name ?? null) : null
}

const selects = (
  { matchLabels = {}, matchExpressions = [] }: V1LabelSelector,
  labels: ReadonlyMap<string, string>,
): boolean =>
  Object.entries(matchLabels).every(([key, value]) => labels.get(key) === value) &&
  matchExpressions.every(({ key, operator, values }) => {
    const label = labels.get(key)
    // Only In and NotIn have values.
    const isMatch = label !== undefined && (values?.includes(label) ?? true)
    return operator === 'In' || operator === 'Exists' ? isMatch : !isMatch
  })
