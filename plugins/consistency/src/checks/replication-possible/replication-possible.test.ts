import { facts } from '@restate-preflight/core'
import type { RegisteredNode, ReplicationProperty } from '@restate-preflight/core/model'
import { type ClusterBuilder, clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { spread } from '../../../test/locations.ts'
import { replicationPossible } from './replication-possible.ts'

const oneRegion = ['eu.a', 'eu.b', 'eu.c']

const ofLogs = (replication: ReplicationProperty, locations = oneRegion) =>
  spread(replication, locations).change(facts.partitionTable, (table) => ({
    ...table,
    replication: { node: 2 },
  }))

const ofPartitions = (replication: ReplicationProperty, locations = oneRegion) =>
  spread({ node: 2 }, locations).change(facts.partitionTable, (table) => ({ ...table, replication }))

const with3 = (builder: ClusterBuilder, changes: Partial<RegisteredNode>) =>
  builder.change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.map((node) => (node.id === 3 ? { ...node, ...changes } : node)),
  }))

const logs = { message: 'logs-lack-nodes', targets: ['cluster', 'bifrost_config'] }
const partitions = { message: 'partitions-lack-nodes', targets: ['cluster', 'partition_table'] }

checkTester(replicationPossible, {
  passes: [
    { name: 'a healthy cluster', snapshot: clusterBuilder() },
    { name: 'as many zones as copies', snapshot: spread({ zone: 3 }, oneRegion) },
    { name: 'a region that is down', snapshot: spread({ region: 2 }, ['eu.a', 'eu.b', 'us.a']).down('N3') },
    {
      name: 'a log server that is read-only',
      snapshot: with3(ofLogs({ node: 3 }), { storageState: 'read-only' }),
    },
  ],
  finds: [
    {
      name: 'too few nodes, because another one does not find the cluster',
      snapshot: ofLogs({ node: 4 }).waiting(9),
      findings: [{ ...logs, follows: ['provisioning/nodes-find-their-cluster http://127.0.0.1:5009'] }],
    },
    {
      name: 'too few nodes even with the one that does not find the cluster',
      snapshot: ofLogs({ node: 5 }).waiting(9),
      findings: [{ ...logs, follows: [] }],
    },
    {
      name: 'logs for two regions in one',
      snapshot: ofLogs({ region: 2 }),
      findings: [
        {
          ...logs,
          data: { needs: '2 regions', has: 'only 1', possible: '{zone: 2}' },
          follows: [],
        },
      ],
    },
    {
      name: 'logs for three zones in two',
      snapshot: ofLogs({ zone: 3 }, ['eu.a', 'eu.b', 'eu.b']),
      findings: [{ ...logs, data: { needs: '3 zones', has: 'only 2', possible: '2' } }],
    },
    {
      name: 'more copies of logs than nodes',
      snapshot: ofLogs({ node: 5 }),
      findings: [{ ...logs, magnitude: 2, data: { needs: '5 nodes', has: 'only 3', possible: '2' } }],
    },
    {
      name: 'enough zones, but too few nodes',
      snapshot: ofLogs({ zone: 2, node: 4 }),
      findings: [{ ...logs, data: { needs: '4 nodes', possible: '{zone: 2}' } }],
    },
    {
      name: 'a second region without a log server',
      snapshot: with3(ofLogs({ region: 2 }, ['eu.a', 'eu.b', 'us.a']), {
        roles: ['worker'],
        storageState: 'provisioning',
      }),
      findings: [{ ...logs, data: { nodes: 'n1 (N1) in eu.a and n2 (N2) in eu.b' } }],
    },
    {
      name: 'a zone that is missing because a log server has no location',
      snapshot: ofLogs({ zone: 3 }, ['eu.a', 'eu.b', '']),
      findings: [{ ...logs, follows: ['consistency/log-servers-located N3'] }],
    },
    {
      name: 'partitions for two regions that keep their replicas',
      snapshot: ofPartitions({ region: 2 }),
      findings: [{ ...partitions, severity: 'medium' }],
    },
    {
      name: 'partitions that were never placed',
      snapshot: ofPartitions({ node: 4 }).set(facts.epoch, null, '0'),
      findings: [{ ...partitions, severity: 'critical', data: { possible: '2' } }],
    },
  ],
  skipped: [{ name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() }],
})
