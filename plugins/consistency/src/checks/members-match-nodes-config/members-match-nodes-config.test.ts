import { facts } from '@restate-preflight/core'
import type { MetadataServerState } from '@restate-preflight/core/model'
import { clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { membersMatchNodesConfig } from './members-match-nodes-config.ts'

const registeredAs = (states: Readonly<Record<number, MetadataServerState>>) =>
  clusterBuilder().change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.map((node) => ({
      ...node,
      metadataServerState: states[node.id] ?? node.metadataServerState,
    })),
  }))

const raftOf = (version: number, ids: readonly number[], node: string) =>
  clusterBuilder().change(
    facts.metadataServer,
    (view) => ({
      ...view,
      configuration: { version, members: Object.fromEntries(ids.map((id) => [String(id), '1'])) },
    }),
    node,
  )

checkTester(membersMatchNodesConfig, {
  passes: [
    { name: 'equal members', snapshot: clusterBuilder() },
    { name: 'equal members while one is down', snapshot: clusterBuilder().down('N1') },
    {
      name: 'a worker that Restate 1.2 to 1.4 registered as a member',
      snapshot: raftOf(4, [1, 2], 'N1').change(facts.nodesConfiguration, (configuration) => ({
        ...configuration,
        nodes: configuration.nodes.map((node) => (node.id === 3 ? { ...node, roles: ['worker'] } : node)),
      })),
    },
    { name: 'a server that is behind the others', snapshot: raftOf(2, [1], 'N3') },
  ],
  finds: [
    {
      name: 'a voter that has restarted without its role',
      snapshot: clusterBuilder().change(facts.nodesConfiguration, (own) => ({
        ...own,
        nodes: own.nodes.map((node) => (node.id === 3 ? { ...node, roles: ['worker'] } : node)),
      })),
      findings: [{ message: 'role-missing', targets: ['N3'], severity: 'high' }],
    },

    {
      name: 'members in nodes_config that are missing from the raft group',
      snapshot: raftOf(4, [1], 'N1'),
      findings: [
        {
          message: 'not-in-raft',
          targets: ['N2', 'N3'],
          magnitude: 2,
          data: { nodes: ['N2', 'N3'], members: ['N1'] },
        },
      ],
    },
    {
      name: 'a raft member that is in standby in nodes_config',
      snapshot: registeredAs({ 2: 'standby' }),
      findings: [
        {
          message: 'not-in-nodes-config',
          targets: ['N2'],
          data: { nodes: ['N2'], members: ['N1', 'N2', 'N3'] },
        },
      ],
    },
    {
      name: 'a raft member that is not registered, next to a missing member',
      snapshot: raftOf(4, [1, 2, 9], 'N1'),
      findings: [
        { message: 'not-in-raft', targets: ['N3'] },
        { message: 'not-in-nodes-config', targets: ['N9'] },
      ],
    },
  ],
  unknown: [
    { name: 'a state of a newer Restate', snapshot: registeredAs({ 2: 'unknown' }), targets: ['cluster'] },
    {
      name: 'a cluster whose members do not answer',
      snapshot: clusterBuilder({ nodes: 1 }).down('N1'),
      targets: ['cluster'],
    },
    {
      name: 'a cluster whose nodes_config could not be read',
      snapshot: clusterBuilder().lose(facts.nodesConfiguration),
      targets: ['cluster'],
    },
  ],
  skipped: [
    { name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() },
    {
      name: 'a cluster that keeps its metadata in etcd',
      snapshot: clusterBuilder()
        .lose(facts.metadataServer, 'N1', 'RP3002')
        .lose(facts.metadataServer, 'N2', 'RP3002')
        .lose(facts.metadataServer, 'N3', 'RP3002')
        .change(facts.nodesConfiguration, (configuration) => ({
          ...configuration,
          nodes: configuration.nodes.map((node) => ({ ...node, roles: ['admin', 'worker'] })),
        })),
    },
  ],
})
