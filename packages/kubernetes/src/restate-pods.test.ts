import type { V1Container } from '@kubernetes/client-node'
import { describe, expect, it } from 'vitest'
import { restatePodOf } from './restate-pods.ts'

const podWith = (container: Partial<V1Container>) =>
  restatePodOf({
    metadata: { name: 'shop-1' },
    spec: { containers: [{ name: 'proxy' }, { name: 'server', ...container }] },
  })

const podName = { name: 'POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }

describe('restatePodOf', () => {
  it('ignores a pod without Restate', () => {
    expect(podWith({ ports: [{ containerPort: 8080 }] })).toBeUndefined()
  })

  it('expands the variables of the container', () => {
    const env = [
      podName,
      { name: 'RESTATE_NODE_NAME', value: 'eu-$(POD_NAME)' },
      { name: 'RESTATE_ADVERTISED_ADDRESS', value: 'http://$(POD_NAME).shop-cluster:5122' },
    ]
    expect(podWith({ env })).toMatchObject({
      container: 'server',
      statefulSet: 'shop',
      nodeName: 'eu-shop-1',
      advertisedAddress: 'http://shop-1.shop-cluster:5122',
    })
  })

  it('does not guess a value that comes from a secret', () => {
    const env = [
      { name: 'HOST', valueFrom: { secretKeyRef: { name: 'hosts', key: 'host' } } },
      { name: 'RESTATE_ADVERTISED_ADDRESS', value: 'http://$(HOST):5122' },
    ]
    expect(podWith({ env })).toMatchObject({ nodeName: 'shop-1', advertisedAddress: null })
  })
})
