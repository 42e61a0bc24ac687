import { facts } from '@restate-preflight/core'
import type { RegisteredNode } from '@restate-preflight/core/model'
import { clusterBuilder, type ClusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { epochOfPartition0, seen, stale, unplaced } from '../../../test/processors.ts'
import { replicasSettled } from './replicas-settled.ts'

const workerOf = (id: number, workerState: RegisteredNode['workerState']) =>
  clusterBuilder({ partitions: 1 }).change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.map((node) => (node.id === id ? { ...node, workerState } : node)),
  }))

const moving = epochOfPartition0(({ current }) => ({ next: { ...current, replicaSet: [1, 3] } }))

/** As an admin node with 1.8.2 reports them. */
const patient = (builder: ClusterBuilder, policy = 'catch-up-time') =>
  builder.set(
    facts.settings,
    { 'admin.leader-handover-policy': policy, 'admin.reconfiguration-grace-period': '5m' },
    'N1',
  )

const leavingN2 = () => epochOfPartition0(({ current }) => ({ next: { ...current, replicaSet: [1] } }))

checkTester(replicasSettled, {
  passes: [
    { name: 'a move that only waits for the change of its leader', snapshot: patient(leavingN2()) },
    { name: 'replicas that are up to date', snapshot: clusterBuilder() },
    { name: 'a drained worker', snapshot: workerOf(3, 'draining') },
    {
      name: 'the other partitions if one was never placed',
      snapshot: clusterBuilder().set(facts.epoch, null, '1'),
    },
  ],
  finds: [
    {
      name: 'a move whose leader could change at once',
      snapshot: patient(leavingN2(), 'immediate'),
      findings: [{ message: 'moving', targets: ['0'] }],
    },
    {
      name: 'a move whose new replica is missing, although leaders change late',
      snapshot: patient(epochOfPartition0(({ current }) => ({ next: { ...current, replicaSet: [1, 3] } }))),
      findings: [{ message: 'moving', targets: ['0'] }],
    },
    {
      name: 'replicas that move',
      snapshot: moving,
      findings: [{ message: 'moving', targets: ['0'], data: { current: ['N1', 'N2'], next: ['N1', 'N3'] } }],
    },
    {
      name: 'a replica on a worker that drains',
      snapshot: workerOf(2, 'draining'),
      findings: [{ message: 'draining', targets: ['0'], data: { nodes: ['N2'] } }],
    },
    {
      name: 'a replica that is catching up',
      snapshot: seen(0, 2, { replayStatus: 'catching-up' }),
      findings: [{ message: 'behind', targets: ['0'], data: { nodes: ['N2'] }, follows: [] }],
    },
    {
      name: 'a replica on a node that is down, with that node as the cause',
      snapshot: seen(0, 2, null).down('N2'),
      findings: [{ message: 'behind', targets: ['0'], follows: ['health/node-alive N2'] }],
    },
  ],
  unknown: [{ name: 'a cluster without a fresh view', snapshot: stale(), targets: ['0'] }],
  skipped: [
    { name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() },
    { name: 'a partition with an empty placement', snapshot: unplaced(), targets: ['0'] },
  ],
})
