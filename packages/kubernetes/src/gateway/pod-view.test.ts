import type { V1ContainerStatus, V1PodStatus } from '@kubernetes/client-node'
import { describe, expect, it } from 'vitest'
import { restatePodOf } from '../restate-pods.ts'
import { stateOf } from './pod-view.ts'

const container = (status: Partial<V1ContainerStatus>) => [
  { name: 'restate', image: '', imageID: '', ready: false, restartCount: 0, ...status },
]
const running = { phase: 'Running', containerStatuses: container({ state: { running: {} } }) }
const conditions = (ready: string, reason?: string) => [
  { type: 'Ready', status: 'False', ...(reason && { reason }) },
  { type: 'ContainersReady', status: ready },
]

describe('stateOf', () => {
  it.each([
    [{ memory: '1Gi' }, 1_073_741_824],
    [{ memory: '500M' }, 500_000_000],
    [{ memory: '129e6' }, 129_000_000],
    [{ memory: '1288490188800m' }, 1_288_490_189],
    [{ cpu: '1' }, undefined],
  ])('reads the memory limit of Restate in %o', (limits, bytes) => {
    const sidecar = { name: 'proxy', resources: { limits: { memory: '64Mi' } } }
    const restate = { name: 'restate', ports: [{ containerPort: 5122 }], resources: { limits } }
    const pod = restatePodOf({ spec: { containers: [sidecar, restate] }, status: running })
    expect(pod && stateOf(pod).memoryLimitBytes).toBe(bytes)
  })

  it.each<[string, V1PodStatus, string | null]>([
    [
      'Pending',
      { conditions: [{ type: 'PodScheduled', status: 'False', message: 'no memory' }] },
      'no memory',
    ],
    ['Evicted', { phase: 'Failed', reason: 'Evicted', message: 'low on disk' }, 'low on disk'],
    [
      'ErrImagePull',
      { containerStatuses: container({ state: { waiting: { reason: 'ErrImagePull' } } }) },
      null,
    ],
    [
      'OOMKilled',
      { containerStatuses: container({ state: { terminated: { reason: 'OOMKilled', exitCode: 137 } } }) },
      null,
    ],
    [
      'Init:CrashLoopBackOff',
      { initContainerStatuses: container({ state: { waiting: { reason: 'CrashLoopBackOff' } } }) },
      null,
    ],
    ['Running', { ...running, conditions: conditions('False', 'ContainersNotReady') }, null],
    ['Running', { ...running, conditions: conditions('True', 'ReadinessGatesNotReady') }, null],
    ['NodeLost', { ...running, conditions: conditions('True') }, null],
  ])('shows %s', (expected, status, message) => {
    const pod = restatePodOf({
      spec: { containers: [{ name: 'restate', ports: [{ containerPort: 5122 }] }] },
      status,
    })
    expect(pod && stateOf(pod)).toMatchObject({ status: expected, message })
  })
})
