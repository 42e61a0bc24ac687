import { facts } from '@restate-preflight/core'
import { clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { epochOfPartition0 } from '../../../test/processors.ts'
import { replicationAsConfigured } from './replication-as-configured.ts'

checkTester(replicationAsConfigured, {
  passes: [
    { name: 'replication as configured', snapshot: clusterBuilder() },
    {
      name: 'replica sets without a required replication',
      snapshot: clusterBuilder().change(facts.partitionTable, (table) => ({ ...table, replication: null })),
    },
    {
      name: 'an empty replica set, which another check reports',
      snapshot: epochOfPartition0(({ current }) => ({
        current: { ...current, version: 0, replication: { node: 1 } },
      })),
    },
    {
      name: 'logs with another provider',
      snapshot: clusterBuilder().change(facts.logs, (logs) => ({
        ...logs,
        defaultProvider: { kind: 'local' as const },
      })),
    },
    { name: 'a partition that was never placed', snapshot: clusterBuilder().set(facts.epoch, null, '1') },
    {
      name: 'a partition with a replica on every node',
      snapshot: epochOfPartition0(({ current }) => ({ current: { ...current, replication: null } })),
    },
  ],
  finds: [
    {
      name: 'logs that still have the previous replication',
      snapshot: clusterBuilder({ partitions: 2 }).change(facts.logs, (logs) => ({
        ...logs,
        defaultProvider: { kind: 'replicated' as const, replication: { node: 3 }, targetNodesetSize: 0 },
      })),
      findings: [
        {
          message: 'logs-differ',
          targets: ['cluster', '0', '1'],
          magnitude: 2,
          data: { ids: ['0', '1'], wanted: '{node: 3}', held: ['{node: 2}'] },
        },
      ],
    },
    {
      name: 'a replica set that still has the previous replication',
      snapshot: epochOfPartition0(({ current }) => ({ current: { ...current, replication: { node: 1 } } })),
      findings: [{ message: 'partitions-differ', targets: ['cluster', '0'], data: { held: ['{node: 1}'] } }],
    },
  ],
  unknown: [
    {
      name: 'a snapshot without the epoch of a partition',
      snapshot: clusterBuilder().forget(facts.epoch, '3'),
      targets: ['cluster'],
    },
    { name: 'logs that cannot be read', snapshot: clusterBuilder().lose(facts.logs), targets: ['cluster'] },
    {
      name: 'a partition whose epoch metadata cannot be read',
      snapshot: clusterBuilder().lose(facts.epoch, '2'),
      targets: ['cluster'],
    },
  ],
  skipped: [{ name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() }],
})
