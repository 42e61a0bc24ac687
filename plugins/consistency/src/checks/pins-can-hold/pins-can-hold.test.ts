import { facts } from '@restate-preflight/core'
import type { Json } from '@restate-preflight/core/model'
import { clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { epochOfPartition0 } from '../../../test/processors.ts'
import { pinsCanHold } from './pins-can-hold.ts'

const pinned = (node: Json, builder = clusterBuilder()) =>
  epochOfPartition0(() => ({ leadershipPolicy: { affinity: { Node: node } } }), builder)

checkTester(pinsCanHold, {
  passes: [
    { name: 'partitions without a pin', snapshot: clusterBuilder() },
    {
      name: 'a pin to a location',
      snapshot: epochOfPartition0(
        () => ({ leadershipPolicy: { affinity: { Location: 'eu.a' } } }),
        clusterBuilder({ partitions: 1 }),
      ),
    },
    { name: 'a pin to a replica', snapshot: pinned(2) },
    { name: 'a pin that is written as a name', snapshot: pinned('N1') },
    {
      name: 'a pin to a replica in the next replica set',
      snapshot: epochOfPartition0(({ current }) => ({ next: { ...current, replicaSet: [3] } }), pinned(3)),
    },
  ],
  finds: [
    {
      name: 'a pin to a node without a replica',
      snapshot: pinned(3),
      findings: [
        {
          message: 'pin-void',
          targets: ['0', 'N3'],
          follows: [],
          data: { reason: 'no replica of the partition', replicas: ['N1', 'N2'] },
        },
      ],
    },
    {
      name: 'a pin to an unregistered node',
      snapshot: pinned(9),
      findings: [{ message: 'pin-void', targets: ['0', 'N9'], data: { reason: 'not registered' } }],
    },
    {
      name: 'a pin to a node that is down, with that node as the cause',
      snapshot: pinned(2).down('N2'),
      findings: [{ message: 'pin-void', targets: ['0', 'N2'], follows: ['health/node-alive N2'] }],
    },
  ],
  unknown: [
    {
      name: 'a partition whose epoch metadata cannot be read',
      snapshot: clusterBuilder({ partitions: 1 }).lose(facts.epoch, '0'),
      targets: ['0'],
    },
  ],
  skipped: [
    { name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() },
    {
      name: 'a pin to a node that was not asked',
      snapshot: pinned(2).down('N2', 'RP6005'),
      targets: ['0'],
    },
  ],
})
