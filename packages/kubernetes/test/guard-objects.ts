import type { V1Pod, V1PodStatus, V1StatefulSet } from '@kubernetes/client-node'
import type { GuardSettings } from '../src/guard/guard.ts'
import type { PodEntry } from '../src/guard/state.ts'
import { type RestatePod, restatePodOf } from '../src/restate-pods.ts'

export const nowMs = Date.parse('2026-01-05T12:00:00Z')

export const settings: GuardSettings = {
  namespace: 'shop',
  statefulSet: 'restate',
  state: 'restate-guard',
  mode: 'enforce',
  singleNode: 'deny',
  approvalTimeoutMs: 600_000,
  minServingMs: 15_000,
  usesChart: false,
}

/** A StatefulSet whose pods are up to date. */
export const statefulSet = (replicas = 3, metadata: V1StatefulSet['metadata'] = {}): V1StatefulSet => ({
  metadata: { name: 'restate', uid: 'set', ...metadata },
  spec: { replicas, selector: {}, template: {} },
  status: { replicas, updateRevision: 'new' },
})

/** The status of a pod in which Restate runs, and which is ready. */
export const working = {
  phase: 'Running',
  conditions: [{ type: 'Ready', status: 'True' }],
  containerStatuses: [
    { name: 'restate', image: '', imageID: '', restartCount: 0, ready: true, state: { running: {} } },
  ],
} satisfies V1PodStatus

/** The status after the kubelet has stopped reporting. */
export const lost: V1PodStatus = {
  ...working,
  conditions: [
    { type: 'Ready', status: 'False' },
    { type: 'ContainersReady', status: 'True' },
  ],
}

/** A pod of that StatefulSet, by default one that works. */
export const pod = (
  ordinal: number,
  metadata: V1Pod['metadata'] = {},
  status: V1PodStatus = working,
): RestatePod => {
  const name = `restate-${ordinal}`
  const found = restatePodOf({
    metadata: {
      name,
      uid: `${name}-first`,
      labels: { app: 'restate', 'controller-revision-hash': 'new' },
      ownerReferences: [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'restate', uid: 'set' }],
      ...metadata,
    },
    spec: { nodeName: 'worker', containers: [{ name: 'restate', ports: [{ containerPort: 5122 }] }] },
    status: { podIP: `10.0.0.1${ordinal}`, ...status },
  })
  if (found === undefined) throw new Error('not a pod of Restate')
  return found
}

export const podWithStatus = (status: V1PodStatus): RestatePod => pod(0, {}, status)

/** The entry for the first pod with this ordinal. */
export const entry = (ordinal: number, secondsAgo = 0): PodEntry => ({
  pod: `restate-${ordinal}`,
  uid: `restate-${ordinal}-first`,
  at: new Date(nowMs - secondsAgo * 1_000).toISOString(),
})

export const podWithImage = (ordinal: number, image: string): RestatePod => ({
  ...pod(ordinal),
  object: { ...pod(ordinal).object, spec: specWith(image) },
})

export const statefulSetWithImage = (image: string, partition: number): V1StatefulSet => ({
  ...statefulSet(),
  spec: {
    replicas: 3,
    selector: {},
    template: { spec: specWith(image) },
    updateStrategy: { rollingUpdate: { partition } },
  },
})

const specWith = (image: string) => ({ containers: [{ name: 'restate', image }] })
