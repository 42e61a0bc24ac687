import {
  defineCheck,
  facts,
  freshness,
  freshViews,
  nodeKey,
  replicasIn,
  restatectl,
  type Target,
} from '@restate-preflight/core'
import { ifAllAreDown } from '../../causes.ts'
import { placementOf } from '../../placement.ts'

export const replicasRun = defineCheck({
  id: 'consistency/replicas-run',
  should: 'every partition runs on the nodes of its replica set, and nowhere else',
  tags: ['partitions'],
  per: 'partition',
  facts: { views: facts.clusterState, epoch: facts.epoch },
  absence: { handled: ['views'] },
  settleMs: 30_000,
  transitional: true,
  options: freshness,
  messages: {
    'replica-missing': {
      summary: '{partition|Partition|Partitions} {partition} {partition|does|do} not run on {nodes}',
      details: 'Replica set of {partition|partition|partitions} {partition}: {replicas}.',
      impact:
        '{partition|The partition has|The partitions have} fewer running copies than planned, and {partition|tolerates|tolerate} fewer failures.',
      fix: [
        'Check again in 30 seconds. A replica that was just moved, for example from a node that is down, may still be starting.',
        {
          text: 'Start the nodes that are down. To list them:',
          command: restatectl('nodes', 'list', '--extra'),
        },
        {
          text: 'On nodes that are up, check the log to see why the {partition|partition does|partitions do} not start. To show the replicas:',
          tasks: ['read-log'],
          command: restatectl('partitions', 'list'),
        },
      ],
    },
    'replica-outside': {
      summary:
        '{partition|Partition|Partitions} {partition} {partition|runs|run} on {nodes}, outside of the replica set',
      details: 'Replica set of {partition|partition|partitions} {partition}: {replicas}.',
      impact: 'The additional copy uses memory and disk space, but does not count as a replica.',
      fix: [
        'After a move, wait a few seconds, until the old copy stops.',
        {
          text: 'If this lasts, check the {nodes|log|logs} of {nodes}. A restart of the node stops the copy.',
          tasks: ['read-log'],
          on: '{nodes}',
        },
      ],
    },
  },
  unchanged: ['nodes', 'placement'],
  run({ target, options, lifecycle, facts, available, report, unknown, notApplicable }) {
    const { epoch } = facts
    if (epoch === null || epoch.current.version === 0) return notApplicable('it was never placed')
    const views = freshViews(available('views'), options.maxAgeMs)
    if (views.size === 0) return unknown('no admin node has a fresh view of the partitions')
    const running = new Set(
      [...views.values()].flatMap((view) => replicasIn(view, Number(target.id)).map(({ node }) => node.id)),
    )
    const current = new Set(epoch.current.replicaSet)
    const planned = current.union(new Set(epoch.next?.replicaSet))
    const about = (ids: ReadonlySet<number>, replicas: ReadonlySet<number>) => {
      const nodes = [...ids].map(nodeKey)
      const targets = [target, ...nodes.map((id): Target => ({ kind: 'node', id }))]
      const data = { partition: target.id, nodes, replicas: [...replicas].map(nodeKey) }
      return { data: { ...data, placement: placementOf(epoch) }, targets, magnitude: nodes.length }
    }
    const { data: missing, ...missed } = about(current.difference(running), current)
    if (missed.magnitude > 0)
      report('replica-missing', missing, { ...missed, follows: ifAllAreDown(lifecycle, missing.nodes) })
    const { data: outside, ...extra } = about(running.difference(planned), planned)
    if (extra.magnitude > 0) report('replica-outside', outside, { ...extra, severity: 'low' })
  },
})
