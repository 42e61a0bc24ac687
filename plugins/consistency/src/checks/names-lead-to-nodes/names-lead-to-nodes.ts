import { compareText, defineCheck, facts, list, nodeKey, restatectl } from '@restate-preflight/core'
import type { NodesConfiguration } from '@restate-preflight/core/model'

export const namesLeadToNodes = defineCheck({
  id: 'consistency/names-lead-to-nodes',
  should: 'every node name in nodes_config belongs to the right node',
  tags: ['nodes'],
  severity: 'critical',
  facts: { register: facts.nodesConfiguration },
  settleMs: 0,
  messages: {
    'lookup-differs': {
      keepNodesRunning: true,
      summary: 'nodes_config maps node names to the wrong nodes: {names}',
      details: '{differences}.',
      impact:
        'A node finds its own entry by its name when it starts. With a wrong entry, it registers as a different node, or as a new one.',
      fix: [
        { text: 'Do not restart any node.', dangerous: true },
        {
          text: 'Correct name_lookup in nodes_config, which was probably edited by hand. The command applies the change immediately, even with --dry-run:',
          command: restatectl('metadata', 'patch', '--key', 'nodes_config', '--patch', '{patch}'),
          dangerous: true,
        },
      ],
    },
  },
  run({ target, facts, nameOf, report }) {
    const { nodes, nameLookup } = facts.register
    const owners = new Map(nodes.map(({ name, id }) => [name, id]))
    const names = [...new Set([...owners.keys(), ...Object.keys(nameLookup)])].sort(compareText)
    const wrong = names.filter((name) => nameLookup[name] !== owners.get(name))
    // If two nodes have the same name, the lookup can only lead to one of them.
    const shared = nodes.filter(({ name, id }) => owners.get(name) !== id).map(({ name }) => name)
    const all = [...new Set([...wrong, ...shared])]
    if (all.length === 0) return
    const differences = all.map((name) => {
      const held = nodes.filter((node) => node.name === name).map(({ id }) => nameOf(id))
      return `${name} refers to ${nameOf(keyOf(nameLookup[name]))}, but is the name of ${list(held) || 'no node'}`
    })
    const ids = nodes.filter(({ name }) => all.includes(name)).map(({ id }) => nodeKey(id))
    report(
      'lookup-differs',
      { names: all, differences, patch: patchFor(wrong, nameLookup, owners) },
      { targets: [target, ...ids.map((id) => ({ kind: 'node' as const, id }))], magnitude: all.length },
    )
  },
})

/** The JSON patch that corrects these names in `name_lookup`. */
const patchFor = (
  names: readonly string[],
  lookup: NodesConfiguration['nameLookup'],
  owners: ReadonlyMap<string, number>,
): string =>
  JSON.stringify(
    names.map((name) => {
      const path = `/name_lookup/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`
      const value = owners.get(name)
      if (value === undefined) return { op: 'remove', path }
      return { op: lookup[name] === undefined ? 'add' : 'replace', path, value }
    }),
  ).replaceAll("'", String.raw`\u0027`)

const keyOf = (id: number | undefined): string => (id === undefined ? 'no node' : nodeKey(id))
