import type { V1Eviction, V1Pod, V1Scale, V1StatefulSet } from '@kubernetes/client-node'
import { type RestatePod, restatePodOf } from '../restate-pods.ts'
import type { AdmissionRequest } from './admission.ts'
import { getObject, getStatefulSet } from './get-object.ts'
import type { Guard, GuardSettings } from './guard.ts'
import { losesReplicas, ordinalOf } from './stateful-set.ts'

/** A request that may stop guarded pods. */
export interface Attempt {
  readonly operation: GuardedChange['operation']
  /** The name of the pod or the StatefulSet. */
  readonly name: string
  readonly user: string
  readonly isDryRun: boolean
}

/** An attempt, with the objects that it changes. */
export type GuardedChange = PodStop | ScaleDown

export interface PodStop {
  readonly operation: 'eviction' | 'deletion'
  readonly user: string
  readonly pod: RestatePod
}

export interface ScaleDown {
  readonly operation: 'scale-down'
  readonly user: string
  readonly before: V1StatefulSet
  readonly after: V1StatefulSet
}

/** Null if the request cannot stop a guarded pod. This needs no read, so a guard in trouble never delays other requests. */
export const attemptIn = (request: AdmissionRequest, settings: GuardSettings): Attempt | null => {
  const { resource, subResource = '', namespace, userInfo, object, oldObject } = request
  const operation = operations.get(`${request.operation} ${resource.resource}/${subResource}`)
  const name = request.name ?? (oldObject as V1Pod | null | undefined)?.metadata?.name ?? ''
  if (operation === undefined || namespace !== settings.namespace) return null
  const isGuarded =
    operation === 'scale-down'
      ? name === settings.statefulSet && losesReplicas(scaled(oldObject), scaled(object))
      : ordinalOf(name, settings.statefulSet) !== null
  // `kubectl drain --dry-run=server` only marks the eviction, not the request.
  const marks = (object as V1Eviction | null | undefined)?.deleteOptions?.dryRun ?? []
  const isDryRun = request.dryRun === true || marks.length > 0
  return isGuarded ? { operation, name, user: userInfo.username ?? '', isDryRun } : null
}

const operations: ReadonlyMap<string, GuardedChange['operation']> = new Map([
  ['CREATE pods/eviction', 'eviction'],
  ['DELETE pods/', 'deletion'],
  ['UPDATE statefulsets/', 'scale-down'],
  ['UPDATE statefulsets/scale', 'scale-down'],
] as const)

/**
 * The objects of an attempt, as the API server has them. The request only contributes what it wants to change. Null if the object does not
 * exist or is not a pod of Restate.
 * @throws PreflightError RP2501 to RP2504.
 */
export const readChange = async (
  guard: Guard,
  { operation, name, user }: Attempt,
  { subResource, object }: AdmissionRequest,
  signal: AbortSignal,
): Promise<GuardedChange | null> => {
  if (operation === 'scale-down') {
    const before = await getStatefulSet(guard, signal)
    if (before === null) return null
    return {
      operation,
      user,
      before,
      after: subResource === 'scale' ? scaled(object, before) : (object ?? {}),
    }
  }
  const { namespace } = guard.settings
  const found = await getObject<V1Pod>(guard.api, { resource: 'pods', namespace, name, signal })
  const pod = restatePodOf(found ?? {})
  return pod === undefined ? null : { operation, user, pod }
}

/**
 * The objects that the request itself contains. They are enough for an answer, but the guard never acts on them. Null if it has none: an
 * eviction does not contain its pod, nor a scale its StatefulSet.
 */
export const claimedChange = (
  { operation, user }: Attempt,
  { subResource, object, oldObject }: AdmissionRequest,
): GuardedChange | null => {
  if (operation === 'scale-down')
    return subResource === 'scale' ? null : { operation, user, before: oldObject ?? {}, after: object ?? {} }
  const pod = restatePodOf(oldObject ?? {})
  return pod === undefined ? null : { operation, user, pod }
}

/** A StatefulSet with the `spec` of a Scale, which leaves out `replicas` if it is 0. */
const scaled = (scale: V1Scale | null | undefined, live: V1StatefulSet = {}): V1StatefulSet =>
  ({ ...live, spec: { ...live.spec, replicas: 0, ...scale?.spec } }) as V1StatefulSet
