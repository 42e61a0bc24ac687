/** Does what restate-operator 2.8.1 does with a `RestateCluster`, but only when it is called. */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { namespace, type Stage } from '../stage.ts'
import { denialOf } from './day.ts'
import { cluster, type ClusterSpec, objectsOf, type StoredCluster } from './operator-objects.ts'

/** How long the operator waits after an error. */
export const retryMs = 30_000

/** The condition `Ready`, which is the only place where the user sees a denial. */
export interface Readiness {
  readonly status: 'True' | 'False' | 'Unknown'
  readonly reason: string
  readonly message: string
}

/** A client-side `kubectl apply`, which restarts all pods. */
export const applyCluster = async (stage: Stage, spec: ClusterSpec): Promise<Readiness> => {
  await stage.kubernetes.apply([{ ...cluster, spec }])
  return reconcile(stage)
}

/** A `kubectl patch`, which leaves the pod template as it is. */
export const patchReplicas = async (stage: Stage, replicas: number): Promise<Readiness> => {
  await patch(stage, { spec: { compute: { replicas } } })
  return reconcile(stage)
}

/** Applies the objects of the `RestateCluster`, and writes its condition. */
export const reconcile = async (stage: Stage): Promise<Readiness> => {
  const stored = JSON.parse(
    await stage.kubectl('get', 'restatecluster', namespace, '-o', 'json'),
  ) as StoredCluster & {
    readonly status?: {
      readonly conditions: readonly (Readiness & { readonly lastTransitionTime: string })[]
    }
  }
  const file = join(stage.cwd, 'operator.json')
  await writeFile(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objectsOf(stored) }))
  const denial = await denialOf(
    stage,
    'apply',
    '--server-side',
    '--force-conflicts',
    '--field-manager=restate-operator',
    '-f',
    file,
  )
  const ready: Readiness =
    denial === null
      ? await readinessOfPods(stage, stored.spec)
      : { status: 'Unknown', reason: 'FailedReconcile', message: denial }
  const before = stored.status?.conditions[0]
  const lastTransitionTime =
    before?.status === ready.status ? before.lastTransitionTime : new Date().toISOString()
  await patch(stage, { status: { conditions: [{ type: 'Ready', ...ready, lastTransitionTime }] } })
  return ready
}

const readinessOfPods = async (stage: Stage, { compute }: ClusterSpec): Promise<Readiness> => {
  const ready = Number(
    await stage.kubectl('get', 'statefulset/restate', '-o', 'jsonpath={.status.readyReplicas}'),
  )
  const message = `${ready} of ${compute.replicas} pods are ready`
  return ready === compute.replicas
    ? { status: 'True', reason: 'Provisioned', message }
    : { status: 'False', reason: 'StatefulSetPodNotReady', message }
}

const patch = (stage: Stage, fields: object): Promise<string> =>
  stage.kubectl('patch', 'restatecluster', namespace, '--type=merge', '-p', JSON.stringify(fields))
