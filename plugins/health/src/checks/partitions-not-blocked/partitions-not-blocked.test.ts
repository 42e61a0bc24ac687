import { facts } from '@restate-preflight/core'
import type { NodeMetrics } from '@restate-preflight/core/model'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { expect, it } from 'vitest'
import { withIdent } from '../../../test/broken-clusters.ts'
import { stepsIn } from '../../../test/steps.ts'
import { partitionsNotBlocked } from './partitions-not-blocked.ts'

/** N2 reports these partitions. It has a replica of all of them. */
const blocked = (blockedPartitions: NodeMetrics['blockedPartitions']) =>
  ['0', '1', '2', '3'].reduce(
    (builder, partition) => placedOn([1, 2], partition, builder),
    clusterBuilder().change(facts.metrics, (metrics) => ({ ...metrics, blockedPartitions }), 'N2'),
  )

const placedOn = (replicaSet: readonly number[], partition: string, builder: ClusterBuilder) =>
  builder.change(
    facts.epoch,
    (epoch) => epoch && { ...epoch, current: { ...epoch.current, replicaSet } },
    partition,
  )

checkTester(partitionsNotBlocked, {
  passes: [
    { name: 'workers that run all their partitions', snapshot: clusterBuilder() },
    {
      name: 'a partition that was moved to other nodes, which the metric still shows',
      snapshot: placedOn([1, 3], '1', blocked([{ partition: '1', reason: 'ahead_of_log' }])),
    },
    { name: 'the other nodes if one is down', snapshot: clusterBuilder().down('N3') },
    {
      name: 'a node that is not a worker',
      snapshot: withIdent(blocked([{ partition: '1', reason: 'version_barrier' }]), 'N2', {
        roles: ['admin'],
      }),
    },
  ],
  finds: [
    {
      name: 'blocked partitions, grouped by their reasons',
      snapshot: blocked([
        { partition: '1', reason: 'version_barrier' },
        { partition: '2', reason: 'ahead_of_log' },
        { partition: '3', reason: 'version_barrier' },
      ]),
      findings: [
        {
          message: 'blocked',
          targets: ['N2'],
          severity: 'critical',
          magnitude: 2,
          data: { reason: 'version_barrier', partitions: ['1', '3'] },
        },
        {
          message: 'blocked',
          targets: ['N2'],
          magnitude: 1,
          data: { reason: 'ahead_of_log', partitions: ['2'] },
        },
      ],
    },
    {
      name: 'a reason from a newer version',
      snapshot: blocked([{ partition: '3', reason: 'full_moon' }]),
      findings: [{ message: 'blocked', targets: ['N2'], data: { reason: 'full_moon', partitions: ['3'] } }],
    },
  ],
  unknown: [
    {
      name: 'metrics that could not be read',
      snapshot: clusterBuilder().lose(facts.metrics, 'N1', 'RP3001'),
      targets: ['N1'],
    },
  ],
})

it('has steps for each reason', () => {
  const snapshot = blocked([
    { partition: '1', reason: 'version_barrier' },
    { partition: '3', reason: 'full_moon' },
  ])
  expect(stepsIn(partitionsNotBlocked, snapshot.build())).toEqual([
    [
      'Upgrade N2 to the newest version that has ever run in the cluster. That version has written data that N2 cannot read.',
    ],
    ['Search the log of N2 for the partition and this reason.'],
  ])
})
