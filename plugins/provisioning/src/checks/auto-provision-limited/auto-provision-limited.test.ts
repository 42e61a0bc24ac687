import { facts } from '@restate-preflight/core'
import { clusterBuilder, unprovisionedBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { autoProvisionLimited } from './auto-provision-limited.ts'

/** Enables `auto-provision` on some nodes. */
const enabledOn = (nodes: readonly string[], builder = clusterBuilder()): ClusterBuilder => {
  for (const node of nodes)
    builder.change(facts.settings, (settings) => ({ ...settings, 'auto-provision': 'true' }), node)
  return builder
}

/** A cluster in which only N1 is a metadata server. */
const withOneServer = (): ClusterBuilder =>
  clusterBuilder().change(facts.nodesConfiguration, (register) => ({
    ...register,
    nodes: register.nodes.map((node) => (node.id === 1 ? node : { ...node, roles: ['worker'] })),
  }))

checkTester(autoProvisionLimited, {
  passes: [
    { name: 'a cluster that was provisioned by hand', snapshot: clusterBuilder() },
    { name: 'a cluster that its first node has provisioned', snapshot: enabledOn(['N1']) },
  ],
  finds: [
    {
      name: 'several metadata servers that may provision a cluster',
      snapshot: enabledOn(['N1', 'N3']),
      findings: [
        {
          message: 'several',
          severity: 'low',
          targets: ['cluster', 'N1', 'N3'],
          magnitude: 2,
          data: { nodes: ['N1', 'N3'] },
        },
      ],
    },
    {
      name: 'both of two metadata servers',
      snapshot: enabledOn(['N1', 'N2'], clusterBuilder({ nodes: 2 })),
      findings: [{ message: 'several', severity: 'low', targets: ['cluster', 'N1', 'N2'] }],
    },
  ],
  unknown: [
    {
      name: 'a node that does not report its settings',
      snapshot: enabledOn(['N1']).lose(facts.settings, 'N2', 'RP3002'),
      targets: ['cluster'],
    },
  ],
  skipped: [
    { name: 'a version that does not report its settings', snapshot: clusterBuilder({ version: '1.6.2' }) },
    { name: 'a single node', snapshot: enabledOn(['N1'], clusterBuilder({ nodes: 1 })) },
    { name: 'nodes that are not metadata servers', snapshot: enabledOn(['N1', 'N2'], withOneServer()) },
    { name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() },
  ],
})
