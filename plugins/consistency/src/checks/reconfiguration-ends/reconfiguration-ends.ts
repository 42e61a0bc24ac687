import { defineCheck, facts, nodeKey, restatectl } from '@restate-preflight/core'
import { ifAllAreDown } from '../../causes.ts'
import { activeReplicas } from '../../seen-replicas.ts'

export const reconfigurationEnds = defineCheck({
  id: 'consistency/reconfiguration-ends',
  should: 'no move of replicas takes too long',
  tags: ['partitions'],
  per: 'partition',
  facts: { epoch: facts.epoch, views: facts.clusterState },
  absence: { handled: ['views'] },
  settleMs: 6_000,
  options: {
    maxMinutes: {
      type: 'integer',
      default: 10,
      minimum: 1,
      maximum: 10_080,
      summary: 'minutes that a move of replicas may take; large partitions without a snapshot take longer',
    },
  },
  messages: {
    'reconfiguration-stuck': {
      summary: 'The replicas of {partition|partition|partitions} {partition} take too long to move',
      details:
        'They have been moving from {current} to {next} since {since} ({minutes} min, limit: {maxMinutes} min). Not up to date: {pending}.',
      impact: 'The old nodes are still needed until the move ends. They may have the last complete copy.',
      fix: [
        'Do not stop {current} yet.',
        {
          text: 'Check the {next|log|logs} of {next} for what is missing. A new replica needs a snapshot or the whole log. To show the progress:',
          tasks: ['read-log'],
          on: '{next}',
          command: restatectl('partitions', 'list'),
        },
      ],
    },
  },
  unchanged: ['since'],
  run({ target, now, options, lifecycle, facts, available, report, notApplicable }) {
    const { next, current } = facts.epoch ?? {}
    if (next == null) return
    const { modifiedAt: since } = next
    if (since === null) return notApplicable('the start of the move is not known')
    const minutes = Math.floor((Date.parse(now) - Date.parse(since)) / 60_000)
    const { maxMinutes } = options
    if (minutes < maxMinutes) return
    const active = activeReplicas(available('views').values(), Number(target.id))
    const pending = next.replicaSet.map(nodeKey).filter((node) => !active.has(node))
    report(
      'reconfiguration-stuck',
      {
        partition: target.id,
        minutes,
        maxMinutes,
        since,
        current: (current?.replicaSet ?? []).map(nodeKey),
        next: next.replicaSet.map(nodeKey),
        pending,
      },
      { magnitude: minutes, follows: pending.length > 0 ? ifAllAreDown(lifecycle, pending) : [] },
    )
  },
})
