import { errorRecord } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { withPods } from '../../../test/pods.ts'
import { podsSpread } from './pods-spread.ts'

const onNodes = (...names: readonly (string | null)[]) =>
  withPods(
    clusterBuilder(),
    names.map((kubeNode) => ({ kubeNode })),
  )

const inZones = (...zones: readonly string[]) =>
  withPods(
    clusterBuilder(),
    zones.map((zone) => ({ zone })),
  )

checkTester(podsSpread, {
  passes: [
    { name: 'three pods in three zones', snapshot: inZones('a', 'b', 'c') },
    { name: 'Kubernetes nodes without zones', snapshot: onNodes('w1', 'w2', 'w3') },
    { name: 'two pods that are not scheduled yet', snapshot: onNodes('w1', null, null) },
    { name: 'a node that is down', snapshot: onNodes('w1', 'w2', 'w3').down('N3') },
    { name: 'a single node', snapshot: withPods(clusterBuilder({ nodes: 1, partitions: 1 }), [{}]) },
  ],
  finds: [
    {
      name: 'two of three pods on one Kubernetes node',
      snapshot: onNodes('w1', 'w2', 'w1'),
      findings: [
        { message: 'shared-node', severity: 'medium', targets: ['N1', 'N3'], data: { place: 'w1' } },
      ],
    },
    {
      name: 'three pods in two zones',
      snapshot: inZones('a', 'b', 'b'),
      findings: [{ message: 'shared-zone', severity: 'low', targets: ['N2', 'N3'], data: { place: 'b' } }],
    },
    {
      name: 'only the Kubernetes node, if it is the only one in its zone',
      snapshot: withPods(clusterBuilder(), [
        { kubeNode: 'w1', zone: 'a' },
        { kubeNode: 'w1', zone: 'a' },
        {},
      ]),
      findings: [{ message: 'shared-node', targets: ['N1', 'N2'] }],
    },
  ],
  unknown: [
    {
      name: 'zones that may not be read',
      snapshot: withPods(clusterBuilder(), [{}, {}, {}], errorRecord('RP2503')),
      targets: ['cluster'],
    },
  ],
  skipped: [{ name: 'a cluster outside of Kubernetes', snapshot: clusterBuilder() }],
})
