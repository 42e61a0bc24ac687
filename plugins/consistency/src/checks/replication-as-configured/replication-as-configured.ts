import { defineCheck, facts, restatectl, type Target } from '@restate-preflight/core'
import { formatReplication, type ReplicationProperty } from '@restate-preflight/core/model'

export const replicationAsConfigured = defineCheck({
  id: 'consistency/replication-as-configured',
  should: 'logs and partitions have the configured replication',
  tags: ['logs', 'partitions'],
  severity: 'info',
  facts: { logs: facts.logs, table: facts.partitionTable, epochs: facts.epoch },
  absence: { handled: ['epochs'] },
  settleMs: 30_000,
  required: false,
  messages: {
    'logs-differ': {
      summary: '{ids|Log|Logs} {ids} {ids|does|do} not have the configured replication',
      details: 'Replication of {ids|log|logs} {ids}: {held}. Configured: {wanted}.',
      impact: 'The configuration does not apply to {ids|this log|these logs} yet.',
      fix: [
        'After a change of the configuration, wait a few minutes.',
        {
          text: 'If this lasts, check that enough log servers are alive and have the storage state `read-write`:',
          command: restatectl('nodes', 'list', '--extra'),
        },
        {
          text: 'If they are, start new segments with the configured replication. The command exits with 0 even if it fails, so check again afterwards:',
          command: restatectl('logs', 'reconfigure', '--log-id', '{ids}', '--replication', '{wanted}'),
        },
      ],
    },
    'partitions-differ': {
      summary: '{ids|Partition|Partitions} {ids} {ids|does|do} not have the configured replication',
      details: 'Replication of {ids|partition|partitions} {ids}: {held}. Configured: {wanted}.',
      impact: 'The configuration does not apply to {ids|this partition|these partitions} yet.',
      fix: [
        'After a change of the configuration, wait a few minutes.',
        {
          text: 'If this lasts, the placement may be frozen. To unfreeze it:',
          command: restatectl('partitions', 'placement', 'unfreeze', '{ids}'),
        },
        {
          text: 'Check whether nodes with the worker role are missing:',
          command: restatectl('nodes', 'list'),
        },
      ],
    },
  },
  run({ target, facts, available, missing, report, unknown }) {
    const { defaultProvider, logs } = facts.logs
    const { partitions, replication } = facts.table
    const tails = logs.flatMap(({ id, chain }) => {
      const tail = chain.at(-1)?.loglet
      return tail?.kind === 'replicated' ? [[String(id), tail.replication] as const] : []
    })
    const epochs = available('epochs')
    const sets = [...epochs].flatMap(([id, epoch]) =>
      epoch === null || epoch.current.version === 0 ? [] : [[id, epoch.current.replication] as const],
    )
    const logReplication = defaultProvider.kind === 'replicated' ? defaultProvider.replication : null
    const differing = [
      { message: 'logs-differ', kind: 'log', ...differencesIn(tails, logReplication) },
      { message: 'partitions-differ', kind: 'partition', ...differencesIn(sets, replication) },
    ] as const
    const found = differing.filter(({ ids }) => ids.length > 0)
    for (const { message, kind, ids, ...texts } of found) {
      const targets = [target, ...ids.map((id): Target => ({ kind, id }))]
      report(message, { ids, ...texts }, { targets, magnitude: ids.length })
    }
    if (found.length > 0) return
    const [unread] = missing('epochs').values()
    if (unread !== undefined) return unknown(unread)
    if (epochs.size < partitions.length) return unknown('the epochs of some partitions were not read')
  },
})

type Held = readonly (readonly [id: string, replication: ReplicationProperty | null])[]

/** Logs or partitions whose replication is not the configured one; none if nothing is configured. */
const differencesIn = (held: Held, configured: ReplicationProperty | null) => {
  const wanted = configured === null ? '' : formatReplication(configured)
  const differing = held.flatMap(([id, own]) => {
    const text = own === null || configured === null ? wanted : formatReplication(own)
    return text === wanted ? [] : [{ id, text }]
  })
  return { ids: differing.map(({ id }) => id), held: [...new Set(differing.map(({ text }) => text))], wanted }
}
