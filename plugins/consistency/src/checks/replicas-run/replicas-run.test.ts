import { facts } from '@restate-preflight/core'
import { clusterBuilder, seeingDead, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { epochOfPartition0, seen, stale, unplaced } from '../../../test/processors.ts'
import { replicasRun } from './replicas-run.ts'

/** The other nodes see N2 as dead, too. */
const dead = clusterBuilder({ partitions: 1 })
  .down('N2')
  .change(facts.clusterState, seeingDead(2), 'N1')
  .change(facts.clusterState, seeingDead(2), 'N3')

const starting = () => seen(0, 2, { replayStatus: 'starting', lastAppliedLsn: null })
const placed = (modifiedAt: string) =>
  epochOfPartition0(({ current }) => ({ current: { ...current, modifiedAt } }), starting())
const justPlaced = () => placed(clusterBuilder().build().takenAt)

checkTester(replicasRun, {
  passes: [
    { name: 'a replica that has just been placed, and is starting', snapshot: justPlaced() },
    { name: 'processors on the nodes of the replica set', snapshot: clusterBuilder() },
    {
      name: 'processors that are moving to a new replica set',
      snapshot: seen(
        0,
        3,
        {},
        epochOfPartition0(({ current }) => ({ next: { ...current, replicaSet: [1, 3] } })),
      ),
    },
    {
      name: 'a new replica that does not run yet',
      snapshot: epochOfPartition0(({ current }) => ({ next: { ...current, replicaSet: [1, 3] } })),
    },
    {
      name: 'the other partitions if one was never placed',
      snapshot: clusterBuilder().set(facts.epoch, null, '1'),
    },
  ],
  finds: [
    {
      name: 'a replica that keeps failing, however young it is',
      snapshot: justPlaced().set(facts.crashingReplicas, [{ node: 'N2', partition: 0, errors: 5 }]),
      findings: [{ message: 'replica-crashing', severity: 'high', targets: ['0', 'N2'] }],
    },
    {
      name: 'a replica that has been starting for a long time without errors',
      snapshot: placed('2020-01-01T00:00:00.000Z'),
      findings: [{ message: 'replica-stuck', severity: 'medium', targets: ['0', 'N2'] }],
    },
    {
      name: 'a replica that does not run on a node that is alive',
      snapshot: seen(0, 2, null),
      findings: [
        {
          message: 'replica-missing',
          targets: ['0', 'N2'],
          follows: [],
          data: { replicas: ['N1', 'N2'] },
        },
      ],
    },
    {
      name: 'a replica on a node that is down, with that node as the cause',
      snapshot: dead,
      findings: [{ message: 'replica-missing', targets: ['0', 'N2'], follows: ['health/node-alive N2'] }],
    },
    {
      name: 'a processor that should not run',
      snapshot: seen(0, 3, {}),
      findings: [{ message: 'replica-outside', severity: 'low', targets: ['0', 'N3'], magnitude: 1 }],
    },
  ],
  unknown: [{ name: 'a partition without a fresh view', snapshot: stale(), targets: ['0'] }],
  skipped: [
    { name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() },
    { name: 'a partition with an empty placement', snapshot: unplaced(), targets: ['0'] },
  ],
})
