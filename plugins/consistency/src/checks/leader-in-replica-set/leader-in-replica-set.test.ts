import { facts } from '@restate-preflight/core'
import { clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { epochOfPartition0, seen, stale, unplaced } from '../../../test/processors.ts'
import { leaderInReplicaSet } from './leader-in-replica-set.ts'

const movedTo = (...replicaSet: readonly number[]) =>
  epochOfPartition0(({ current }) => ({ current: { ...current, replicaSet } }))

checkTester(leaderInReplicaSet, {
  passes: [
    { name: 'leaders among the replicas', snapshot: clusterBuilder() },
    {
      name: 'a leader in the next replica set',
      snapshot: epochOfPartition0(({ current }) => ({
        current: { ...current, replicaSet: [3] },
        next: { ...current, replicaSet: [1] },
      })),
    },
    { name: 'a follower outside of the replica set', snapshot: seen(0, 3, {}) },
    {
      name: 'the other partitions if one was never placed',
      snapshot: clusterBuilder().set(facts.epoch, null, '1'),
    },
    {
      name: 'a broken replica outside of the replica set, whose mode means nothing',
      snapshot: seen(0, 3, { effectiveMode: 'leader', brokenReason: 'ahead-of-log' }),
    },
  ],
  finds: [
    {
      name: 'a leader outside of the replica set, once for all admins',
      snapshot: movedTo(2, 3),
      findings: [
        { message: 'leader-outside', targets: ['0', 'N1'], data: { node: 'N1:1', replicas: ['N2', 'N3'] } },
      ],
    },
    {
      name: 'a leader that hangs, with that node as the cause',
      snapshot: movedTo(2, 3).down('N1', 'RP3001'),
      findings: [{ message: 'leader-outside', targets: ['0', 'N1'], follows: ['health/node-alive N1'] }],
    },
  ],
  unknown: [{ name: 'a partition without a fresh view', snapshot: stale(), targets: ['0'] }],
  skipped: [
    { name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() },
    { name: 'a partition with an empty placement', snapshot: unplaced(), targets: ['0'] },
  ],
})
