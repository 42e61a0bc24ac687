import { defineCheck, facts, preflight, restatectl } from '@restate-preflight/core'
import { formatNodeId } from '@restate-preflight/core/model'
import { isRegistered, notRegistered } from '../../registered.ts'

export const generationCurrent = defineCheck({
  id: 'consistency/generation-current',
  should: 'every node runs with the generation that nodes_config has',
  tags: ['lifecycle'],
  per: 'node',
  facts: { ident: facts.ident, register: facts.nodesConfiguration },
  settleMs: 6_000,
  messages: {
    superseded: {
      summary: 'An old process still runs as {node}',
      details: '{own} {own|answers|answer}, but {registered} {registered|has|have} registered since.',
      impact:
        'A newer process has registered as {node}. Both may act at the same time, with the same or with different disks.',
      fix: [
        'Stop the old {node|process|processes} at {address}.',
        {
          text: 'Make sure that only one process runs as {node}. To show the registered {node|process|processes}:',
          command: restatectl('nodes', 'list'),
        },
      ],
    },
    'register-behind': {
      summary: 'nodes_config has an old entry for {node}',
      details: 'Running: {own}. In nodes_config: {registered}.',
      impact:
        'Other nodes may reject requests from {node}. Either the metadata store has lost the last registration, or nodes_config was read from an old cache.',
      fix: [
        {
          text: 'Check whether the metadata store has lost changes:',
          command: preflight('check', 'consistency/cache-not-ahead'),
        },
        {
          text: 'If it has not, restart {node} to register again. To compare the generations:',
          tasks: ['restart'],
          on: '{node}',
          command: restatectl('nodes', 'list'),
        },
      ],
    },
  },
  run({ target, nodes, facts, report, notApplicable }) {
    if (!isRegistered(nodes, target)) return notApplicable(notRegistered)
    const own = facts.ident.nodeId
    if (own === null) return notApplicable('it has not joined yet')
    const registered = facts.register.nodes.find(({ id }) => id === own.id)
    if (registered === undefined) return notApplicable(notRegistered)
    const { currentGeneration } = registered
    if (own.generation === currentGeneration.generation) return
    const data = { node: target.id, own: formatNodeId(own), registered: formatNodeId(currentGeneration) }
    if (own.generation > currentGeneration.generation) return report('register-behind', data)
    const address = nodes.find(({ key }) => key === target.id)?.address ?? registered.address
    report('superseded', { ...data, address }, { severity: 'high' })
  },
})
