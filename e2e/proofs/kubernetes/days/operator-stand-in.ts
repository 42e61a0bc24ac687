/** Does what restate-operator 2.8.1 does with its resources, but only when it is called. */
import { randomUUID } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { CounterService } from '@restate-preflight/local-cluster/harness'
import { operatorDefinitions } from '@restate-preflight/local-cluster/kubernetes'
import { register } from '../restate.ts'
import { namespace, type Stage } from '../stage.ts'
import { denialOf } from './day.ts'
import {
  cluster,
  type ClusterSpec,
  objectsOf,
  operatorImage,
  type StoredCluster,
} from './operator-objects.ts'

/** How long the operator waits after an error. */
export const retryMs = 30_000

/** The condition `Ready`, which is the only place where the user sees a denial. */
export interface Readiness {
  readonly status: 'True' | 'False' | 'Unknown'
  readonly reason: string
  readonly message: string
}

/** Creates a `RestateCluster` with new volumes. `settings` are further sections of its config.toml. It is not provisioned yet. */
export const createCluster = async (stage: Stage, replicas: number, settings = ''): Promise<void> => {
  const { kubernetes } = stage
  await kubernetes.addImage(operatorImage)
  for (let pod = 0; pod < replicas; pod += 1) await kubernetes.addVolume(randomUUID())
  await kubernetes.apply(operatorDefinitions)
  await kubernetes.kubectlUntilItWorks('delete', 'restateclusters,restatedeployments', '--all')
  const spec = { compute: { replicas }, storage: { storageRequestBytes: 2 ** 29 }, config: config + settings }
  await applyCluster(stage, spec)
}

/** A client-side `kubectl apply`, which restarts all pods. */
export const applyCluster = async (stage: Stage, spec: ClusterSpec): Promise<Readiness> => {
  await stage.kubernetes.apply([{ ...cluster, spec }])
  return reconcile(stage)
}

/** A `kubectl patch`, which leaves the pod template as it is. */
export const patchCluster = async (stage: Stage, spec: Partial<ClusterSpec>): Promise<Readiness> => {
  await patch(stage, { spec })
  // The claims of a StatefulSet cannot change, so the operator replaces it, and leaves its pods running.
  if (spec.storage !== undefined) await stage.kubectl('delete', 'statefulset/restate', '--cascade=orphan')
  return reconcile(stage)
}

/** Applies the `RestateDeployment` of this service. It is only registered while the `RestateCluster` is Ready. */
export const release = async (stage: Stage, service: CounterService): Promise<void> => {
  const isReady = (await storedCluster(stage)).status?.conditions[0]?.status === 'True'
  if (!isReady) return applyDeployment(stage, { status: 'False', reason: 'ClusterNotReady', message: '' })
  await register(service)
  await applyDeployment(stage, { status: 'True', reason: 'Deployed', message: '' })
}

/** A version that Restate refuses to register, such as one that turns a service into an object. */
export const releaseRefused = (stage: Stage): Promise<void> =>
  applyDeployment(stage, {
    status: 'False',
    reason: 'AdminCallRejected',
    message: 'Restate admin API call failed (409 Conflict): {"restate_code":"META0006"}',
  })

/** A version whose pod prints this text and exits. The pod is deleted with the result. */
export const releaseCrashing = async (stage: Stage, text: string): Promise<AsyncDisposable> => {
  const container = { name: 'counter', image: operatorImage.name, args: [`--${text}`] }
  const metadata = { name: 'counter', namespace, labels: { app: 'counter' } }
  await stage.kubernetes.apply([
    { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers: [container] } },
  ])
  await applyDeployment(stage, { status: 'False', reason: 'ReplicaSetPodNotReady', message: '' })
  return { [Symbol.asyncDispose]: async () => void (await stage.kubectl('delete', 'pod/counter')) }
}

const applyDeployment = async (stage: Stage, ready: Readiness): Promise<void> => {
  const conditions = [{ type: 'Ready', ...ready, lastTransitionTime: new Date().toISOString() }]
  await stage.kubernetes.apply([
    {
      apiVersion: 'restate.dev/v1beta1',
      kind: 'RestateDeployment',
      metadata: { name: 'counter', namespace },
      spec: { restate: { register: { cluster: namespace } } },
      status: { labelSelector: 'app=counter', conditions },
    },
  ])
}

/** Applies the objects of the `RestateCluster`, and writes its condition. */
export const reconcile = async (stage: Stage): Promise<Readiness> => {
  const stored = await storedCluster(stage)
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

const config = `auto-provision = false
disable-telemetry = true
rocksdb-total-memory-size = "256MB"
[metadata-client]
addresses = ["http://restate-cluster:5122"]
`

interface ReconciledCluster extends StoredCluster {
  readonly status?: { readonly conditions: readonly (Readiness & { readonly lastTransitionTime: string })[] }
}

const storedCluster = async (stage: Stage): Promise<ReconciledCluster> =>
  JSON.parse(await stage.kubectl('get', 'restatecluster', namespace, '-o', 'json')) as ReconciledCluster

const readinessOfPods = async (stage: Stage, { compute }: ClusterSpec): Promise<Readiness> => {
  const ready = Number(
    await stage.kubectl('get', 'statefulset/restate', '-o', 'jsonpath={.status.readyReplicas}'),
  )
  const message = `${ready} of ${compute.replicas} pods are ready`
  return ready === compute.replicas
    ? { status: 'True', reason: 'Reconciled', message }
    : { status: 'False', reason: 'StatefulSetPodNotReady', message }
}

const patch = (stage: Stage, fields: object): Promise<string> =>
  stage.kubectl('patch', 'restatecluster', namespace, '--type=merge', '-p', JSON.stringify(fields))
