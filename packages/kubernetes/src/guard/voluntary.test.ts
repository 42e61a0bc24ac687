import { type ErrorCode, errorRecord } from '@restate-preflight/core'
import { describe, expect, it } from 'vitest'
import { entry, lost, pod, podWithStatus, working } from '../../test/guard-objects.ts'
import {
  alone,
  cluster,
  evict,
  hangs,
  nothingAnswers,
  remove,
  type Scene,
  stalled,
  verdictIn,
} from '../../test/guard-scenes.ts'
import { fabricAddressOf } from './pod-nodes.ts'

const controller = (name: string) => `system:serviceaccount:kube-system:${name}`
const marked = (reason: string, status = 'True') =>
  podWithStatus({ ...working, conditions: [{ type: 'DisruptionTarget', status, reason }] })
const notReady = evict({ ...pod(0), ready: false })
const fails = (code: ErrorCode, cause = 'it failed') => ({
  error: errorRecord(code, { message: `http://10.0.0.10:5122: ${cause}` }),
})

describe('the only pod of a cluster that cannot be read', () => {
  const verdict = (scene: Scene) => verdictIn({ ...alone, restate: nothingAnswers, ...scene })
  const byCollector = 'Kubernetes removes a pod that has ended or lost its machine'
  const byTaint = 'Kubernetes evicts the pod because of a taint'

  it.each<[string, Scene, string]>([
    [
      'it has failed, and its container seems to run',
      { change: remove(podWithStatus({ ...working, phase: 'Failed' })) },
      'Restate does not run in the pod',
    ],
    [
      'it has succeeded',
      { change: evict(podWithStatus({ ...working, phase: 'Succeeded' })) },
      'Restate does not run in the pod',
    ],
    [
      'its machine is lost',
      { change: evict(podWithStatus(lost)) },
      'the Kubernetes node worker does not respond',
    ],
    [
      'the collector of pods asks',
      { change: remove(pod(0), controller('pod-garbage-collector')) },
      byCollector,
    ],
    ['a taint evicts it', { change: remove(pod(0), controller('node-controller')) }, byTaint],
    [
      'its namespace is deleted',
      { change: remove(pod(0), controller('namespace-controller')) },
      'the namespace is being deleted',
    ],
    ['its kubelet asks', { change: remove(pod(0), 'system:node:worker') }, 'the kubelet removes the pod'],
    [
      'a collector without its own account has marked it',
      { change: remove(marked('DeletionByPodGC')) },
      byCollector,
    ],
    ['it is marked because of a taint', { change: remove(marked('DeletionByTaintManager')) }, byTaint],
    [
      'it is not ready, and its node hangs',
      { change: notReady, replies: [hangs] },
      'the node at http://10.0.0.10:5122 hangs: it accepted the connection but did not answer within 3000 ms',
    ],
    [
      'it is not ready, and its port is closed',
      { change: notReady, replies: [fails('RP2101', 'connection refused')] },
      'the pod is not ready, and its node at http://10.0.0.10:5122 does not answer: connection refused',
    ],
    [
      'it is not ready, and its node cannot join',
      { change: notReady, replies: [{ hasJoined: false }] },
      'the pod is not ready, and its node at http://10.0.0.10:5122 has not joined a cluster',
    ],
  ])('may go without a read of the cluster if %s', async (_, scene, because) => {
    await expect(verdict(scene)).resolves.toMatchObject({ message: `Yes: ${because}.`, objects: null })
  })

  it.each<[string, Scene]>([
    ['a rollout asks', { change: remove(pod(0), controller('statefulset-controller')) }],
    ['the scheduler wants its place', { change: remove(marked('PreemptionByScheduler')) }],
    ['it is marked by an eviction', { change: remove(marked('EvictionByEvictionAPI')) }],
    ['its mark was withdrawn', { change: remove(marked('DeletionByTaintManager', 'False')) }],
    ['its node was slow once', { replies: [hangs, { hasJoined: true }] }],
    ['it is ready, and a network policy drops the connection', { replies: [fails('RP2103')] }],
    ['it is ready, and a network policy rejects the connection', { replies: [fails('RP2101')] }],
    ['it is ready, and its node has not joined', { replies: [{ hasJoined: false }] }],
    ['it is not ready, and its node has joined', { change: notReady }],
    [
      'it is not ready, and the guard does not trust its certificate',
      { change: notReady, replies: [fails('RP2202')] },
    ],
  ])('stays if %s', async (_, scene) => {
    await expect(verdict(scene)).resolves.toMatchObject({ outcome: 'denied' })
  })

  it('is not asked again if the API server repeats the request', async () => {
    await expect(
      verdict({ replies: [new Promise(() => undefined)], approvals: [entry(0, 1)] }),
    ).resolves.toMatchObject({ rule: 'approved' })
  })

  it('does not count as hung because the time of the guard is over', async () => {
    await expect(verdict({ replies: [hangs], signal: AbortSignal.abort() })).rejects.toMatchObject({
      code: 'RP1272',
    })
  })
})

it.each<[string, Scene, string]>([
  ['is needed', { restate: stalled(cluster().down('N3')) }, 'denied'],
  [
    'is needed, and its pod is not ready',
    { change: notReady, restate: stalled(cluster().down('N3')) },
    'denied',
  ],
  ['is not needed', { restate: stalled(cluster()) }, 'safe'],
])('can-i decides about a node that only hangs for the guard, and %s', async (_, scene, outcome) => {
  await expect(verdictIn({ ...scene, replies: [hangs] })).resolves.toMatchObject({ outcome, rule: 'can-i' })
})

it.each(['http://restate-0:port', 'restate 0', ''])(
  'a pod that advertises %j is reached by its IP address',
  (advertisedAddress) => {
    expect(fabricAddressOf({ ...pod(0), advertisedAddress })).toBe('http://10.0.0.10:5122')
  },
)
