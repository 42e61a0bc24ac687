import type { V1Pod, V1StatefulSet } from '@kubernetes/client-node'

/** The ordinal of a pod of this StatefulSet; null for any other name. */
export const ordinalOf = (pod: string, statefulSet: string): number | null => {
  const suffix = pod.startsWith(`${statefulSet}-`) ? pod.slice(statefulSet.length + 1) : ''
  return /^\d+$/.test(suffix) ? Number(suffix) : null
}

/** Whether a pod with this name is one of the replicas that the StatefulSet asks for. */
export const isReplica = (pod: string, statefulSet: V1StatefulSet): boolean => {
  const ordinal = ordinalOf(pod, statefulSet.metadata?.name ?? '')
  const { start, end } = ordinalsOf(statefulSet)
  return ordinal !== null && ordinal >= start && ordinal < end
}

/** Whether an update removes pods: by fewer `replicas`, or by another first ordinal. */
export const losesReplicas = (before: V1StatefulSet, after: V1StatefulSet): boolean => {
  const [old, next] = [ordinalsOf(before), ordinalsOf(after)]
  return old.end > old.start && (next.start > old.start || next.end < old.end)
}

/** Whether the controller of the StatefulSet wants to delete the pod, for a scale-down or a rolling update. */
export const wantsToDelete = (statefulSet: V1StatefulSet, { metadata }: V1Pod): boolean => {
  const name = metadata?.name ?? ''
  if (!isReplica(name, statefulSet)) return true
  return (
    statefulSet.spec?.updateStrategy?.type !== 'OnDelete' &&
    getsTemplate(statefulSet, name) &&
    metadata?.labels?.['controller-revision-hash'] !== statefulSet.status?.updateRevision
  )
}

/** Whether a pod with this name is created again from the current template. Pods below `partition` keep their revision. */
export const getsTemplate = (statefulSet: V1StatefulSet, pod: string): boolean => {
  const ordinal = ordinalOf(pod, statefulSet.metadata?.name ?? '') ?? 0
  return (
    isReplica(pod, statefulSet) &&
    ordinal >= (statefulSet.spec?.updateStrategy?.rollingUpdate?.partition ?? 0)
  )
}

/** Whether the pod is deleted with its StatefulSet. A pod without an owner was left running on purpose, by `--cascade=orphan`. */
export const hasLostOwner = ({ metadata }: V1Pod, statefulSet: V1StatefulSet | null): boolean => {
  const owner = metadata?.ownerReferences?.find(({ kind }) => kind === 'StatefulSet')
  if (owner === undefined) return false
  const { uid, deletionTimestamp, finalizers = [] } = statefulSet?.metadata ?? {}
  return uid !== owner.uid || (deletionTimestamp !== undefined && !finalizers.includes('orphan'))
}

/** Whether restate-operator manages the StatefulSet. */
export const isOperated = (statefulSet: V1StatefulSet | null): boolean =>
  statefulSet?.metadata?.ownerReferences?.some(({ kind }) => kind === 'RestateCluster') === true

const ordinalsOf = ({ spec }: V1StatefulSet): { readonly start: number; readonly end: number } => {
  const start = spec?.ordinals?.start ?? 0
  return { start, end: start + (spec?.replicas ?? 1) }
}
