import {
  defineCheck,
  facts,
  freshViews,
  freshness,
  nodeKey,
  preflight,
  restatectl,
} from '@restate-preflight/core'
import { formatNodeId } from '@restate-preflight/core/model'
import { ifAllAreDown } from '../../causes.ts'
import { epochOf, leadersAmong, newestOf, listSeenReplicas } from '../../seen-replicas.ts'

export const leadersAreNewest = defineCheck({
  id: 'consistency/leaders-are-newest',
  should: 'no node leads a partition in an old epoch',
  tags: ['partitions'],
  severity: 'critical',
  per: 'partition',
  facts: { views: facts.clusterState },
  absence: { handled: ['views'] },
  settleMs: 15_000,
  transitional: true,
  options: freshness,
  messages: {
    'outdated-leader': {
      summary:
        '{node} still {node|leads|lead} {partition|partition|partitions} {partition}, although there is a newer leader',
      details:
        '{admin} {admin|sees|see} {node} lead in epoch {epoch}. {witness} {witness|knows|know} epoch {newest}.',
      impact:
        '{node} {node|accepts|accept} calls that {node|it|they} cannot complete, because the log ignores {node|its|their} writes.',
      fix: [
        { text: 'Check whether {node} can reach the other nodes:', command: preflight('status') },
        {
          text: 'If not, restore the network, or stop the {node|process|processes}. To show the current {partition|leader|leaders}:',
          tasks: ['stop'],
          command: restatectl('partitions', 'list'),
        },
      ],
    },
  },
  unchanged: ['node', 'epoch'],
  run({ target, options, lifecycle, available, report, unknown }) {
    const views = freshViews(available('views'), options.maxAgeMs)
    if (views.size === 0) return unknown('no admin node has a fresh view of the partitions')
    const replicas = listSeenReplicas(views, Number(target.id))
    const newest = newestOf(replicas)
    if (newest === undefined) return
    const outdated = leadersAmong(replicas).filter((leader) => epochOf(leader) < epochOf(newest))
    const byProcess = new Map(outdated.map((leader) => [formatNodeId(leader.node), leader]))
    for (const [node, leader] of byProcess) {
      const key = nodeKey(leader.node.id)
      const data = {
        partition: target.id,
        node,
        epoch: String(epochOf(leader)),
        admin: leader.admin,
        newest: String(epochOf(newest)),
        witness: nodeKey(newest.node.id),
      }
      report('outdated-leader', data, {
        targets: [target, { kind: 'node', id: key }],
        follows: ifAllAreDown(lifecycle, [key]),
      })
    }
  },
})
