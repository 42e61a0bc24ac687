import { facts } from '@restate-preflight/core'
import type { ReplicationProperty } from '@restate-preflight/core/model'
import { clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { epochOfPartition0, unplaced } from '../../../test/processors.ts'
import { replicaSetComplete } from './replica-set-complete.ts'

const placed = (
  replicaSet: readonly number[],
  replication: ReplicationProperty | null,
  builder = clusterBuilder(),
) => epochOfPartition0(({ current }) => ({ current: { ...current, replicaSet, replication } }), builder)

const zoned = (...zones: readonly string[]) =>
  clusterBuilder().change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.map((node, index) => ({ ...node, location: zones[index] ?? '' })),
  }))

checkTester(replicaSetComplete, {
  passes: [
    { name: 'replica sets of the required size', snapshot: clusterBuilder() },
    { name: 'more replicas than required', snapshot: placed([1, 2, 3], { node: 2 }) },
    {
      name: 'replicas in two zones and one region',
      snapshot: placed([1, 3], { region: 1, zone: 2 }, zoned('eu.a', 'eu.a', 'eu.b')),
    },
    { name: 'the other partitions if one has replicas everywhere', snapshot: placed([1], null) },
    {
      name: 'the other partitions if one was never placed',
      snapshot: clusterBuilder().set(facts.epoch, null, '1'),
    },
  ],
  finds: [
    {
      name: 'too few nodes, one of them listed twice',
      snapshot: placed([1, 1], { node: 2 }),
      findings: [
        {
          message: 'too-few-replicas',
          targets: ['0'],
          magnitude: 1,
          follows: [],
          data: { needs: '2 nodes', has: '1 node', replicas: ['N1'], replication: '{node: 2}' },
        },
      ],
    },
    {
      name: 'too few nodes if the missing one is down',
      snapshot: placed([1, 2], { node: 3 }).down('N3'),
      findings: [{ message: 'too-few-replicas', targets: ['0'], follows: ['health/node-alive N3'] }],
    },
    {
      name: 'enough nodes in too few zones',
      snapshot: placed([1, 2], { zone: 2 }, zoned('eu.a', 'eu.a', 'eu')),
      findings: [
        {
          message: 'too-few-replicas',
          targets: ['0'],
          follows: ['consistency/replication-possible partition_table'],
          data: { needs: '2 zones', has: '1 zone' },
        },
      ],
    },
    {
      name: 'enough nodes in too few regions',
      snapshot: placed([1, 3], { region: 2 }, zoned('eu.a', 'eu.a', '')),
      findings: [
        { message: 'too-few-replicas', targets: ['0'], data: { needs: '2 regions', has: '1 region' } },
      ],
    },
    {
      name: 'no replicas at all',
      snapshot: placed([], { node: 2 }),
      findings: [
        {
          message: 'no-replicas',
          severity: 'critical',
          targets: ['0'],
          data: { frozen: 'not frozen', placement: 'version 2' },
        },
      ],
    },
    {
      name: 'a partition that was stopped deliberately',
      snapshot: epochOfPartition0(
        () => ({ placementPolicy: { freeze: { reason: 'moving house' } } }),
        placed([], { node: 2 }),
      ),
      findings: [
        {
          message: 'no-replicas',
          severity: 'critical',
          targets: ['0'],
          data: { frozen: 'frozen with the reason: moving house' },
        },
      ],
    },
    {
      name: 'replicas in one zone, although a node in another zone exists',
      snapshot: placed([1, 2], { zone: 2 }, zoned('eu.a', 'eu.a', 'eu.b')),
      findings: [{ message: 'too-few-replicas', targets: ['0'], data: { needs: '2 zones', has: '1 zone' } }],
    },
    {
      name: 'two missing replicas',
      snapshot: placed([1], { node: 3 }),
      findings: [{ message: 'too-few-replicas', targets: ['0'], magnitude: 2 }],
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
    { name: 'a partition with an empty placement', snapshot: unplaced(), targets: ['0'] },
  ],
})
