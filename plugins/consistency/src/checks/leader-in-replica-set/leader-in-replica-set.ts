import { defineCheck, facts, freshViews, freshness, nodeKey, restatectl } from '@restate-preflight/core'
import { epochKey, formatNodeId } from '@restate-preflight/core/model'
import { ifAllAreDown } from '../../causes.ts'
import { placementOf } from '../../placement.ts'
import { leadersAmong, listSeenReplicas } from '../../seen-replicas.ts'

export const leaderInReplicaSet = defineCheck({
  id: 'consistency/leader-in-replica-set',
  should: 'the leader of every partition is in its current or next replica set',
  tags: ['partitions'],
  per: 'partition',
  facts: { views: facts.clusterState, epoch: facts.epoch },
  absence: { handled: ['views'] },
  settleMs: 6_000,
  transitional: true,
  options: freshness,
  messages: {
    'leader-outside': {
      summary:
        '{node} {node|leads|lead} {partition|partition|partitions} {partition}, but {node|is|are} not in the replica set',
      details:
        '{admin} {admin|sees|see} {node} as the leader. {key} has the replicas {replicas} in {placement}.',
      impact:
        'The node looks as if it had no data of the partition, so it may be stopped or removed by mistake.',
      fix: [
        'Do not stop {node} before another node leads.',
        {
          text: 'If replicas are being moved, wait until the move ends:',
          command: restatectl('partitions', 'placement', 'show'),
        },
        { text: 'If this lasts, check what each replica does:', command: restatectl('partitions', 'list') },
      ],
    },
  },
  unchanged: ['node', 'placement'],
  run({ target, options, lifecycle, facts, available, report, unknown, notApplicable }) {
    const { epoch } = facts
    if (epoch === null || epoch.current.version === 0) return notApplicable('it has no stored replica set')
    const views = freshViews(available('views'), options.maxAgeMs)
    if (views.size === 0) return unknown('no admin node has a fresh view of the partitions')
    const replicas = [...epoch.current.replicaSet, ...(epoch.next?.replicaSet ?? [])]
    const outside = leadersAmong(listSeenReplicas(views, Number(target.id))).filter(
      ({ node }) => !replicas.includes(node.id),
    )
    const byProcess = new Map(outside.map((leader) => [formatNodeId(leader.node), leader]))
    for (const [node, leader] of byProcess) {
      const key = nodeKey(leader.node.id)
      const data = {
        partition: target.id,
        node,
        admin: leader.admin,
        key: epochKey(Number(target.id)),
        placement: placementOf(epoch),
        replicas: replicas.map(nodeKey),
      }
      report('leader-outside', data, {
        targets: [target, { kind: 'node', id: key }],
        // Such a node must be restarted.
        follows: ifAllAreDown(lifecycle, [key]),
      })
    }
  },
})
