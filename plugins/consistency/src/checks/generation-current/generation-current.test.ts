import { facts } from '@restate-preflight/core'
import { addressOf, clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { expect, it } from 'vitest'
import { findingsIn } from '../../../test/re-check.ts'
import { generationCurrent } from './generation-current.ts'

const registeredGeneration = (generation: number) =>
  clusterBuilder().change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.map((node) =>
      node.id === 2 ? { ...node, currentGeneration: { id: 2, generation } } : node,
    ),
  }))

checkTester(generationCurrent, {
  passes: [
    { name: 'nodes in their current generation', snapshot: clusterBuilder() },
    { name: 'the other nodes if one waits to be provisioned', snapshot: clusterBuilder().waiting(9) },
    {
      name: 'the other nodes if one has not joined yet',
      snapshot: clusterBuilder().change(facts.ident, (ident) => ({ ...ident, nodeId: null }), 'N3'),
    },
    {
      name: 'the other nodes if one is missing from nodes_config',
      snapshot: clusterBuilder().change(
        facts.ident,
        (ident) => ({ ...ident, nodeId: { id: 9, generation: 1 } }),
        'N3',
      ),
    },
  ],
  finds: [
    {
      name: 'a process that a newer one has replaced',
      snapshot: registeredGeneration(4),
      findings: [
        {
          message: 'superseded',
          severity: 'high',
          targets: ['N2'],
          data: { node: 'N2', own: 'N2:1', registered: 'N2:4', address: addressOf(2) },
        },
      ],
    },
    {
      name: 'a nodes_config that is behind the process',
      snapshot: registeredGeneration(0),
      findings: [
        {
          message: 'register-behind',
          severity: 'critical',
          targets: ['N2'],
          data: { own: 'N2:1', registered: 'N2:0' },
        },
      ],
    },
  ],
  unknown: [
    { name: 'a node that is down', snapshot: clusterBuilder().down('N3'), targets: ['N3'] },
    {
      name: 'any node while nodes_config cannot be read',
      snapshot: clusterBuilder({ nodes: 2 }).lose(facts.nodesConfiguration),
      targets: ['N1', 'N2'],
    },
  ],
  skipped: [{ name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() }],
})

it('patches the stored position of the node, unless the nodes have a newer nodes_config', () => {
  const behind = registeredGeneration(0).change(
    facts.stored,
    (stored) => stored && { ...stored, order: [3, 1, 2] },
    'nodes_config',
  )
  const advice = () => JSON.stringify(findingsIn(generationCurrent, behind.build()))
  expect(advice()).toContain('/nodes/2/1/Node/current_generation')
  behind.change(facts.nodesConfiguration, (configuration) => ({ ...configuration, version: 1 }))
  expect(advice()).not.toContain('--patch')
})
