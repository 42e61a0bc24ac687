import { facts } from '@restate-preflight/core'
import { clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { registered } from '../../../test/compared.ts'
import { namesLeadToNodes } from './names-lead-to-nodes.ts'

const lookup = (nameLookup: Readonly<Record<string, number>>) => registered(clusterBuilder(), { nameLookup })

checkTester(namesLeadToNodes, {
  passes: [{ name: 'names that match the nodes', snapshot: clusterBuilder() }],
  finds: [
    {
      name: 'swapped names',
      snapshot: lookup({ n1: 2, n2: 1, n3: 3 }),
      findings: [
        {
          message: 'lookup-differs',
          targets: ['cluster', 'N1', 'N2'],
          magnitude: 2,
          data: {
            names: ['n1', 'n2'],
            differences: [
              'n1 refers to n2 (N2), but is the name of n1 (N1)',
              'n2 refers to n1 (N1), but is the name of n2 (N2)',
            ],
          },
        },
      ],
    },
    {
      name: 'a missing name and an extra one',
      snapshot: lookup({ n1: 1, n2: 2, gone: 9 }),
      findings: [
        {
          message: 'lookup-differs',
          targets: ['cluster', 'N3'],
          data: {
            differences: [
              'gone refers to N9, but is the name of no node',
              'n3 refers to no node, but is the name of n3 (N3)',
            ],
          },
        },
      ],
    },
    {
      name: 'two nodes with the same name',
      snapshot: clusterBuilder().change(facts.nodesConfiguration, (configuration) => ({
        ...configuration,
        nodes: configuration.nodes.map((node) => ({ ...node, name: node.id === 2 ? 'n3' : node.name })),
        nameLookup: { n1: 1, n3: 3 },
      })),
      findings: [
        {
          message: 'lookup-differs',
          targets: ['cluster', 'N2', 'N3'],
          data: { differences: ['n3 refers to n3 (N3), but is the name of n2 (N2) and n3 (N3)'] },
        },
      ],
    },
  ],
  unknown: [
    {
      name: 'a nodes_config that cannot be read',
      snapshot: clusterBuilder().lose(facts.nodesConfiguration),
      targets: ['cluster'],
    },
  ],
  skipped: [{ name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() }],
})
