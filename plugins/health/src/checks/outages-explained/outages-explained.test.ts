import { facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { outagesExplained } from './outages-explained.ts'

checkTester(outagesExplained, {
  passes: [
    { name: 'a cluster that works', snapshot: clusterBuilder() },
    {
      name: 'a cluster without an ingress, which may be intended',
      snapshot: clusterBuilder()
        .forget(facts.probes)
        .change(facts.nodesConfiguration, (configuration) => ({
          ...configuration,
          nodes: configuration.nodes.map((node) => ({
            ...node,
            roles: node.roles.filter((role) => role !== 'http-ingress'),
          })),
        })),
    },
  ],
  finds: [
    {
      name: 'calls that do not get through',
      snapshot: clusterBuilder().unanswered('N2', [2]),
      findings: [
        {
          message: 'unexplained',
          targets: ['cluster', 'N2', 'N3'],
          data: { problem: 'calls through n2 (N2) do not reach n3 (N3)' },
        },
      ],
    },
  ],
})
