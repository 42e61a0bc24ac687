import { defineCheck, facts, nodeKey, type ActionText, preflight, restatectl } from '@restate-preflight/core'
import { answeredValue } from '../../silence.ts'

const searchLog = [
  {
    text: 'Search the {node|log|logs} of {node} for the {partitions|partition|partitions} and this reason.',
    tasks: ['read-log'],
    on: '{node}',
  },
] as const

export const partitionsNotBlocked = defineCheck({
  id: 'health/partitions-not-blocked',
  should: 'a worker can run each of its partitions',
  tags: ['metrics'],
  severity: 'critical',
  per: 'node',
  facts: { ident: facts.ident, metrics: facts.metrics, epoch: facts.epoch },
  absence: { reported: ['ident'] },
  required: false,
  clues: ['failed-downloads'],
  messages: {
    blocked: {
      summary: '{node} cannot run {partitions|partition|partitions} {partitions}',
      details: 'The reason is {reason}.',
      impact:
        '{partitions|This partition has|These partitions have} one copy fewer. If it was the last one, calls to {partitions|its|their} keys wait.',
      fix: searchLog,
    },
  },
  run(context) {
    const { look, read, facts, nameOf, report, unknown, notApplicable } = context
    const node = context.target.id
    const { roles } = answeredValue(look('ident'), node, context)
    if (!roles.includes('worker')) return notApplicable('the node does not have the worker role')
    // The metric keeps a blocked partition until the process restarts, even if it was moved to other nodes.
    const isPlaced = ({ partition }: { readonly partition: string | number }) => {
      const epoch = read('epoch', String(partition))
      const replicas = [...(epoch?.current.replicaSet ?? []), ...(epoch?.next?.replicaSet ?? [])]
      return replicas.map(nodeKey).includes(node)
    }
    const blocked = facts.metrics.blockedPartitions.filter(isPlaced)
    if (blocked.length === 0 && facts.metrics.failureDetector === null)
      return unknown(`${nameOf(node)} does not export metrics of Restate (\`disable-prometheus = true\`)`)
    for (const [reason, own] of Map.groupBy(blocked, (each) => each.reason)) {
      const partitions = own.map(({ partition }) => String(partition))
      const fix = fixes.get(reason) ?? searchLog
      report('blocked', { node, reason, partitions }, { key: reason, magnitude: partitions.length, fix })
    }
  },
})

/** The steps for each reason that Restate reports. */
const fixes: ReadonlyMap<string, readonly ActionText[]> = new Map([
  [
    'version_barrier',
    [
      'Upgrade {node} to the newest version that has ever run in the cluster. That version has written data that {node} cannot read.',
    ],
  ],
  [
    'migration_barrier',
    [
      'Upgrading or downgrading {node} does not help, because the copy of the data on {node} is from before Restate 1.5.',
      {
        text: 'Check with `restatectl partitions list` that another node leads. Then take a snapshot:',
        command: restatectl('snapshots', 'create', '{partitions}'),
      },
      {
        text: 'Then replace the old copy. For the steps, see:',
        command: preflight('explain', 'health/replicas-intact'),
      },
    ],
  ],
  [
    'ahead_of_log',
    [
      'Stop changing the cluster, and keep the data of all nodes. {node} {node|has|have} applied more records than the log holds, so the log has lost records.',
      { text: 'To find out where, see:', command: preflight('explain', 'health/replicas-intact') },
    ],
  ],
  [
    'snapshot-unavailable',
    [
      'Check `worker.snapshots.destination` in the configuration of {node}, and the access to that place. The start of the log is trimmed, and {node} {node|finds|find} no snapshot to start from.',
      'If each region has its own bucket, check that the snapshots of the other regions are copied to that of {node}.',
    ],
  ],
])
