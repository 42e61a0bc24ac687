import { compareText, defineCheck, facts, list, nodeKey } from '@restate-preflight/core'
import { correctByHand, keepRunning } from '../../repairs.ts'

export const namesLeadToNodes = defineCheck({
  id: 'consistency/names-lead-to-nodes',
  should: 'every node name in nodes_config belongs to the right node',
  tags: ['nodes'],
  severity: 'critical',
  facts: { configuration: facts.nodesConfiguration },
  settleMs: 0,
  messages: {
    'lookup-differs': {
      keepNodesRunning: true,
      summary: 'nodes_config maps node names to the wrong nodes: {names}',
      details: '{differences}.',
      impact:
        'A node finds its own entry by its name when it starts. With a wrong entry, it registers as a different node, or as a new one.',
      fix: [keepRunning, correctByHand('consistency/names-lead-to-nodes')],
    },
  },
  run({ target, facts, nameOf, report }) {
    const { nodes, nameLookup } = facts.configuration
    const owners = new Map(nodes.map(({ name, id }) => [name, id]))
    const names = [...new Set([...owners.keys(), ...Object.keys(nameLookup)])].sort(compareText)
    const wrong = names.filter((name) => nameLookup[name] !== owners.get(name))
    // If two nodes have the same name, the lookup can only lead to one of them.
    const shared = nodes.filter(({ name, id }) => owners.get(name) !== id).map(({ name }) => name)
    const affected = [...new Set([...wrong, ...shared])]
    if (affected.length === 0) return
    const differences = affected.map((name) => {
      const nodesWithName = nodes.filter((node) => node.name === name).map(({ id }) => nameOf(id))
      return `${name} refers to ${nameOf(keyOf(nameLookup[name]))}, but is the name of ${list(nodesWithName) || 'no node'}`
    })
    const ids = nodes.filter(({ name }) => affected.includes(name)).map(({ id }) => nodeKey(id))
    report(
      'lookup-differs',
      { names: affected, differences },
      { targets: [target, ...ids.map((id) => ({ kind: 'node' as const, id }))], magnitude: affected.length },
    )
  },
})

const keyOf = (id: number | undefined): string => (id === undefined ? 'no node' : nodeKey(id))
