import { defineCheck, facts, nodeKey, restatectl } from '@restate-preflight/core'
import { cachedVersion } from '@restate-preflight/core/helpers'
import { formatNodeId, type Ident, type NodesConfiguration } from '@restate-preflight/core/model'
import { storeIsBehind } from '../../causes.ts'
import { checkAgain, keepRunning, type PatchOperation, patchStep } from '../../repairs.ts'
import { isRegistered, notRegistered } from '../../registered.ts'

export const generationCurrent = defineCheck({
  id: 'consistency/generation-current',
  should: 'every node runs with the generation that nodes_config has',
  tags: ['lifecycle'],
  per: 'node',
  facts: {
    ident: facts.ident,
    configuration: facts.nodesConfiguration,
    idents: facts.ident,
    stored: facts.stored,
  },
  absence: { spared: ['idents', 'stored'] },
  settleMs: 6_000,
  clues: ['unregistered-change'],
  messages: {
    superseded: {
      summary: 'An old process still runs as {node}',
      details: '{own} {own|answers|answer}, but {registered} {registered|has|have} registered since.',
      impact:
        'A newer process has registered as {node}. Both may act at the same time, with the same or with different disks.',
      fix: [
        { text: 'Stop the old {node|process|processes} at {address}.', tasks: ['stop'] },
        {
          text: 'Make sure that only one process runs as {node}. To show the registered {node|process|processes}:',
          command: restatectl('nodes', 'list'),
        },
      ],
    },
    'register-behind': {
      keepNodesRunning: true,
      unsettles: true,
      summary: 'nodes_config has an old entry for {node}',
      details: 'Running: {own}. In nodes_config: {registered}.',
      impact:
        'The metadata store has lost the last registration of {node}, so calls can hang. After a restart, a node gets a generation that it has had before, which can break its replicas permanently.',
      fix: [
        keepRunning,
        {
          text: 'Find out who wrote nodes_config. To show the stored value:',
          command: restatectl('metadata', 'get', '--key', 'nodes_config'),
        },
      ],
    },
  },
  // A node that starts between the two reads is ahead of nodes_config once.
  unchanged: ['own'],
  run({ target, nodes, facts, available, report, unknown, notApplicable }) {
    if (!isRegistered(nodes, target)) return notApplicable(notRegistered)
    const own = facts.ident.nodeId
    if (own === null) return notApplicable('it has not joined yet')
    const registered = facts.configuration.nodes.find(({ id }) => id === own.id)
    if (registered === undefined) return notApplicable(notRegistered)
    const { currentGeneration } = registered
    if (own.generation === currentGeneration.generation) return
    const data = { node: target.id, own: formatNodeId(own), registered: formatNodeId(currentGeneration) }
    if (own.generation < currentGeneration.generation) {
      const address = nodes.find(({ key }) => key === target.id)?.address ?? registered.address
      return report('superseded', { ...data, address }, { severity: 'high' })
    }
    const { version } = facts.configuration
    const stored = available('stored').get('nodes_config')
    // Otherwise, nodes_config is from the cache of a node, which may be old.
    if (stored?.bodyVersion == null) return unknown('nodes_config could not be read from the metadata store')
    const idents = available('idents')
    // A write could then replace the better value in their memory.
    const areNodesAhead = idents.values().some((ident) => cachedVersion(ident, 'nodes_config') > version)
    const patch = areNodesAhead ? [] : runningGenerations(facts.configuration, stored.order ?? [], idents)
    const repair = patchStep('Register the generations that run.', 'nodes_config', version, patch)
    report('register-behind', data, {
      severity: 'critical',
      follows: [storeIsBehind('nodes_config')],
      ...(patch.length > 0 && { fix: [keepRunning, repair, checkAgain] }),
    })
  },
})

/** One patch for all nodes, because each write changes the version that the next one would have to name. */
const runningGenerations = (
  { nodes }: NodesConfiguration,
  order: readonly number[],
  idents: ReadonlyMap<string, Ident>,
): readonly PatchOperation[] =>
  nodes.flatMap(({ id, currentGeneration }) => {
    const generation = idents.get(nodeKey(id))?.nodeId?.generation ?? 0
    if (generation <= currentGeneration.generation || !order.includes(id)) return []
    return {
      op: 'add',
      path: `/nodes/${order.indexOf(id)}/1/Node/current_generation`,
      value: [id, generation],
    }
  })
