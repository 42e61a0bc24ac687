import {
  defineCheck,
  facts,
  freshness,
  freshViews,
  nodeKey,
  preflight,
  replicasIn,
} from '@restate-preflight/core'

export const replicasIntact = defineCheck({
  id: 'health/replicas-intact',
  should: 'no partition replica is broken',
  tags: ['partitions'],
  severity: 'critical',
  per: 'partition',
  facts: { views: facts.clusterState },
  absence: { handled: ['views'] },
  options: freshness,
  messages: {
    'replica-broken': {
      summary:
        'The {partition|replica|replicas} of {partition|partition|partitions} {partition} on {node} {partition|is|are} broken',
      details: 'The reason is {reason}.',
      impact:
        'A broken replica does not start again by itself, so the partition has one copy fewer. The reason ahead-of-log also means that the log has lost records that were applied.',
      fix: [
        'Keep the other replicas running.',
        'Find out why the log has lost records.',
        {
          text: 'To replace the broken {partition|replica|replicas}, see:',
          command: preflight('explain', 'health/replicas-intact'),
        },
      ],
    },
  },
  run({ target, options, available, report, unknown }) {
    const partition = Number(target.id)
    const views = [...freshViews(available('views'), options.maxAgeMs).values()]
    if (views.length === 0) return unknown('no admin node has a fresh view of the partitions')
    const replicas = views.flatMap((view) =>
      replicasIn(view, partition).map(
        ({ node, replica }) => [nodeKey(node.id), replica.brokenReason] as const,
      ),
    )
    // Several admins see the same replica; one finding for each replica is enough.
    const broken = new Map(replicas.flatMap(([node, reason]) => (reason === null ? [] : [[node, reason]])))
    for (const [node, reason] of broken) {
      const targets = [target, { kind: 'node', id: node }] as const
      report('replica-broken', { partition, node, reason }, { targets })
    }
  },
})
