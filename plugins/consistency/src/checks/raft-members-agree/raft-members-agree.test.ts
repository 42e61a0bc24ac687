import { facts } from '@restate-preflight/core'
import type { MetadataServerView } from '@restate-preflight/core/model'
import { clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { raftMembersAgree } from './raft-members-agree.ts'

const configuration =
  (version: number, members: Readonly<Record<string, string>>) => (view: MetadataServerView) => ({
    ...view,
    configuration: { version, members },
  })
const two = { 1: '100', 2: '200' }

const pair = (first: ReturnType<typeof configuration>, second: ReturnType<typeof configuration>) =>
  clusterBuilder({ nodes: 2 })
    .change(facts.metadataServer, first, 'N1')
    .change(facts.metadataServer, second, 'N2')

checkTester(raftMembersAgree, {
  passes: [
    { name: 'members that agree', snapshot: clusterBuilder() },
    { name: 'a single member', snapshot: clusterBuilder({ nodes: 1 }) },
    { name: 'the members that answer, while one is down', snapshot: clusterBuilder().down('N3') },
    {
      name: 'a member that never heard of a leader, which has nothing to compare',
      snapshot: clusterBuilder().change(facts.metadataServer, configuration(0, {}), 'N3'),
    },
    {
      name: 'the same members in another order',
      snapshot: pair(configuration(3, { 2: '200', 1: '100' }), configuration(3, two)),
    },
  ],
  finds: [
    {
      name: 'a different creation time in the same version',
      snapshot: pair(configuration(3, two), configuration(3, { 1: '100', 2: '999' })),
      findings: [
        {
          message: 'members-differ',
          targets: ['cluster'],
          data: {
            version: 3,
            holders: [
              'n1 (N1) has n1 (N1) created at 100, n2 (N2) created at 200',
              'n2 (N2) has n1 (N1) created at 100, n2 (N2) created at 999',
            ],
          },
        },
      ],
    },
    {
      name: 'a member that is behind, without reporting different lists',
      snapshot: pair(configuration(3, two), configuration(4, { ...two, 3: '300' })),
      findings: [
        {
          message: 'versions-differ',
          severity: 'medium',
          targets: ['cluster'],
          data: { holders: ['version 3 on n1 (N1)', 'version 4 on n2 (N2)'] },
        },
      ],
    },
  ],
  unknown: [
    {
      name: 'a cluster whose members do not answer',
      snapshot: clusterBuilder({ nodes: 1 }).down('N1'),
      targets: ['cluster'],
    },
    {
      name: 'a cluster whose members and nodes_config cannot be read',
      snapshot: clusterBuilder({ nodes: 1 }).down('N1').lose(facts.nodesConfiguration),
      targets: ['cluster'],
    },
    {
      name: 'one of two members alone',
      snapshot: clusterBuilder({ nodes: 2 }).down('N2'),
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
