import { facts } from '@restate-preflight/core'
import type { MetadataServerView } from '@restate-preflight/core/model'
import { clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { cutOff } from '../../../test/cut-off.ts'
import { raftMembersKeepUp } from './raft-members-keep-up.ts'

type Raft = NonNullable<MetadataServerView['raft']>

const raft = (node: string, changes: Partial<Raft>, builder = clusterBuilder()) =>
  builder.change(
    facts.metadataServer,
    (view) => ({ ...view, raft: view.raft === null ? null : { ...view.raft, ...changes } }),
    node,
  )

const far = { committed: '5000', applied: '5000', lastIndex: '5000' }

checkTester(raftMembersKeepUp, {
  passes: [
    { name: 'members that keep up', snapshot: clusterBuilder() },
    {
      name: 'a log that was trimmed before the applied index was reported, as seen on 1.7.12',
      snapshot: raft('N2', { applied: '99', firstIndex: '101' }),
    },
    { name: 'a member that is a little behind', snapshot: raft('N3', { applied: '90' }) },
    {
      name: 'the other members if one is being removed, and no longer follows',
      snapshot: raft('N3', { applied: '50' }).change(facts.nodesConfiguration, (configuration) => ({
        ...configuration,
        nodes: configuration.nodes.map((node) =>
          node.id === 3 ? { ...node, metadataServerState: 'standby' as const } : node,
        ),
      })),
      options: { maxEntries: 10 },
    },
    {
      name: 'a member that is behind by exactly the limit',
      snapshot: raft('N3', { applied: '90' }),
      options: { maxEntries: 10 },
    },
  ],
  finds: [
    {
      name: 'a member that started with an empty store, and is rejected by the leader',
      snapshot: clusterBuilder().change(
        facts.metadataServer,
        (view) => ({ ...view, status: 'standby' as const, configuration: null, leader: null, raft: null }),
        'N3',
      ),
      findings: [
        {
          message: 'store-lost',
          severity: 'high',
          targets: ['N3'],
          commands: [
            'restatectl metadata-server remove-node {node}',
            'restatectl metadata-server add-node {node}',
          ],
        },
      ],
    },
    {
      name: 'members that are far behind, and their leader',
      snapshot: raft('N1', far),
      findings: ['N2', 'N3'].map((node) => ({
        message: 'member-behind' as const,
        targets: [node],
        magnitude: 4900,
        data: { node, leader: 'N1', applied: '100', committed: '5000' },
      })),
    },
    {
      name: 'a member that is cut off, with the cut-off node as its cause',
      snapshot: raft('N1', far, raft('N2', far, cutOff())),
      findings: [{ message: 'member-behind', targets: ['N3'], follows: ['health/node-alive N3'] }],
    },
    {
      name: 'impossible indexes',
      snapshot: raft('N2', { applied: '101' }),
      findings: [
        {
          message: 'indexes-impossible',
          severity: 'high',
          targets: ['N2'],
          data: { first: '1', applied: '101', committed: '100', last: '100' },
        },
      ],
    },
    {
      name: 'a log that begins after the committed index',
      snapshot: raft('N2', { firstIndex: '102' }),
      findings: [{ message: 'indexes-impossible', severity: 'high', targets: ['N2'] }],
    },
  ],
  unknown: [{ name: 'a node that is down', snapshot: clusterBuilder().down('N3'), targets: ['N3'] }],
  skipped: [
    { name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() },
    {
      name: 'nodes without a metadata server',
      snapshot: clusterBuilder()
        .lose(facts.metadataServer, 'N1', 'RP3002')
        .lose(facts.metadataServer, 'N2', 'RP3002')
        .lose(facts.metadataServer, 'N3', 'RP3002')
        .change(facts.nodesConfiguration, (configuration) => ({
          ...configuration,
          nodes: configuration.nodes.map((node) => ({ ...node, roles: ['worker'] })),
        })),
    },
    {
      name: 'a server that is not a member',
      snapshot: clusterBuilder({ nodes: 1 }).change(
        facts.metadataServer,
        (view) => ({ ...view, status: 'standby' as const, configuration: null, raft: null }),
        'N1',
      ),
    },
  ],
})
