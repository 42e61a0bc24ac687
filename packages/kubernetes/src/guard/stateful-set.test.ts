import type { V1StatefulSet, V1StatefulSetUpdateStrategy } from '@kubernetes/client-node'
import { expect, it } from 'vitest'
import { pod, statefulSet } from '../../test/guard-objects.ts'
import { isOperated, wantsToDelete } from './stateful-set.ts'

const updating = (updateStrategy: V1StatefulSetUpdateStrategy): V1StatefulSet => ({
  ...statefulSet(),
  spec: { replicas: 3, selector: {}, template: {}, updateStrategy },
  status: { replicas: 3, updateRevision: 'newer' },
})

it.each<[string, V1StatefulSet, boolean]>([
  ['is up to date', statefulSet(), false],
  ['is beyond the replicas', statefulSet(1), true],
  ['is outdated', updating({ type: 'RollingUpdate' }), true],
  ['is below the partition', updating({ type: 'RollingUpdate', rollingUpdate: { partition: 2 } }), false],
  ['is left to the user', updating({ type: 'OnDelete' }), false],
])('whether the controller deletes a pod that %s', (_, own, expected) => {
  expect(wantsToDelete(own, pod(1).object)).toBe(expected)
})

it.each([
  [[], false],
  [['Application', 'RestateCluster'], true],
])('whether restate-operator manages a StatefulSet with the owners %j', (kinds, expected) => {
  const ownerReferences = kinds.map((kind) => ({ apiVersion: 'v1', kind, name: 'shop', uid: kind }))
  expect(isOperated(statefulSet(3, { ownerReferences }))).toBe(expected)
})
