import { defineCheck, facts, preflight, restatectl } from '@restate-preflight/core'
import { type Logs, plainAddress } from '@restate-preflight/core/model'
import { requireRegistration } from '../../registration.ts'

export const logStorageIntact = defineCheck({
  id: 'health/log-storage-intact',
  should: 'no log server has lost its data',
  tags: ['logs'],
  severity: 'critical',
  per: 'node',
  facts: { configuration: facts.nodesConfiguration, logs: facts.logs },
  settleMs: 0,
  clues: ['unregistered-change'],
  messages: {
    'data-loss': {
      summary: '{node} {node|has|have} lost {node|its|their} log data',
      details:
        'nodes_config has the storage state data-loss for {node}, which last started at {address}. Affected logs: {logs}.',
      impact:
        'The affected logs have one copy fewer, and restate-server on {node} exits whenever it starts. If another copy fails, records are lost.',
      fix: [
        {
          text: 'If {address} {address|is|are} not where {node} used to run, another machine has taken {node|its name|their names}, and the original data may be intact. First stop that copy, and give it its own `node-name` and `force-node-id`.',
          tasks: ['stop'],
        },
        {
          text: 'Stop restate-server on {node}, and mount the original data {node|directory|directories}. Do not use a backup, because it lacks the latest records.',
          tasks: ['stop', 'inspect'],
          on: '{node}',
        },
        {
          text: 'Only with the original data, allow {node} to write again:',
          command: restatectl(
            'nodes',
            'set-storage-state',
            '--node',
            '{node}',
            '--storage-state',
            'read-write',
            '--force',
          ),
          dangerous: true,
        },
        { text: 'Then start restate-server on {node}.', tasks: ['restart'], on: '{node}', dangerous: true },
        {
          text: 'If the data is permanently gone, keep all other log servers running. Add an empty node with a new name, and get the steps to remove {node}:',
          command: preflight('can-i', 'remove', '{node}'),
        },
      ],
    },
  },
  run(context) {
    const { facts, nameOf, report, notApplicable } = context
    const node = context.target.id
    const { id, roles, storageState, address } = requireRegistration(facts.configuration, node, context)
    if (!roles.includes('log-server')) return notApplicable(`${nameOf(node)} does not run a log server`)
    if (storageState !== 'data-loss') return
    const logs = logsOn(facts.logs, id)
    report(
      'data-loss',
      { node, address: plainAddress(address), logs: logs.map(String) },
      { magnitude: Math.max(logs.length, 1) },
    )
  },
})

/** The logs that have the node in the nodeset of any segment, old or new. */
const logsOn = ({ logs }: Logs, node: number): readonly number[] =>
  logs
    .filter(({ chain }) =>
      chain.some(({ loglet }) => loglet.kind === 'replicated' && loglet.nodeset.includes(node)),
    )
    .map(({ id }) => id)
