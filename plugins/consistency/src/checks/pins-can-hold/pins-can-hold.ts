import { defineCheck, facts, isSilence, nodeKey, restatectl } from '@restate-preflight/core'
import { epochKey } from '@restate-preflight/core/model'
import { isSilentNode, nodeIsDown } from '../../causes.ts'
import { pinnedNode } from '../../policies.ts'

export const pinsCanHold = defineCheck({
  id: 'consistency/pins-can-hold',
  should: 'every partition whose leader is pinned has a live replica on that node',
  tags: ['partitions'],
  per: 'partition',
  facts: { epoch: facts.epoch, configuration: facts.nodesConfiguration, idents: facts.ident },
  absence: { judged: ['idents'] },
  settleMs: 6_000,
  transitional: true,
  messages: {
    'pin-void': {
      summary:
        '{partition|Partition|Partitions} {partition} {partition|is|are} pinned to {node}, which cannot lead {partition|it|them}',
      details: 'State of {node}: {reason}. Replicas in version {version} of {key}: {replicas}.',
      impact: 'The pin has no effect. Any node with a replica can lead.',
      fix: [
        'If {node} {node|is|are} down, start {node|it|them}.',
        {
          text: 'Otherwise, remove the pin:',
          command: restatectl('partitions', 'leadership', 'unpin', '{partition}'),
        },
      ],
    },
  },
  // A new version has a new pin or new replicas.
  unchanged: ['node', 'version'],
  run({ target, lifecycle, facts, look, report, unknown }) {
    const { epoch } = facts
    const id = pinnedNode(epoch?.leadershipPolicy ?? null)
    if (epoch === null || id === null) return
    const node = nodeKey(id)
    const replicas = [...epoch.current.replicaSet, ...(epoch.next?.replicaSet ?? [])]
    const isDown = isSilentNode(lifecycle, node)
    const reason = !facts.configuration.nodes.some((registered) => registered.id === id)
      ? 'not registered'
      : !replicas.includes(id)
        ? 'no replica of the partition'
        : isDown
          ? 'down'
          : null
    if (reason === null) return
    if (reason === 'down') {
      const ident = look('idents', node)
      if (ident.status === 'unavailable' && !isSilence(ident.error)) return unknown(ident.error)
    }
    const key = epochKey(Number(target.id))
    report(
      'pin-void',
      { partition: target.id, node, reason, replicas: replicas.map(nodeKey), version: epoch.version, key },
      { targets: [target, { kind: 'node', id: node }], follows: reason === 'down' ? [nodeIsDown(node)] : [] },
    )
  },
})
