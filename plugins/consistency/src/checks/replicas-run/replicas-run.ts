import {
  clusterSubject,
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
import { activeReplicas } from '../../seen-replicas.ts'

const fewerCopies =
  '{partition|The partition has|The partitions have} fewer running copies than planned, and {partition|tolerates|tolerate} fewer failures.'

const readLog = {
  text: 'Search the {nodes|log|logs} of {nodes} for "Partition processor" to see the reason.',
  tasks: ['read-log'],
  on: '{nodes}',
} as const

/** How long a replica may take to apply its first record, after its node has started or it was placed. */
const startSeconds = 60

export const replicasRun = defineCheck({
  id: 'consistency/replicas-run',
  should: 'every partition runs on the nodes of its replica set, and nowhere else',
  tags: ['partitions'],
  per: 'partition',
  facts: { views: facts.clusterState, epoch: facts.epoch, crashing: facts.crashingReplicas },
  absence: { handled: ['views'], spared: ['crashing'] },
  settleMs: 30_000,
  transitional: true,
  options: freshness,
  clues: ['failed-downloads'],
  messages: {
    'replica-missing': {
      summary: '{partition|Partition|Partitions} {partition} {partition|does|do} not run on {nodes}',
      details: 'Replica set of {partition|partition|partitions} {partition}: {replicas}.',
      impact: fewerCopies,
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
    'replica-crashing': {
      summary:
        '{partition|Partition|Partitions} {partition} {partition|keeps|keep} failing to start on {nodes}',
      details:
        'Restate has counted several errors for {partition|this replica|each of these replicas} on {nodes}, and keeps trying.',
      impact: fewerCopies,
      fix: [
        readLog,
        {
          text: 'If the snapshot is missing or damaged, take a new one. The next attempt starts from it:',
          command: restatectl('snapshots', 'create', '{partition}'),
        },
      ],
    },
    'replica-stuck': {
      summary: '{partition|Partition|Partitions} {partition} {partition|is|are} still starting on {nodes}',
      details:
        'The {partition|replica is|replicas are} not active after more than a minute, and not applying records.',
      impact: fewerCopies,
      fix: [
        readLog,
        'If a large snapshot is still being downloaded, wait. Otherwise, check that {nodes} can reach the snapshot repository and the log servers.',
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
          tasks: ['stop', 'read-log'],
          on: '{nodes}',
        },
      ],
    },
  },
  unchanged: ['nodes', 'placement', 'applied'],
  run({ target, now, options, lifecycle, facts, available, report, unknown, notApplicable }) {
    const { epoch } = facts
    if (epoch === null || epoch.current.version === 0) return notApplicable('it has no stored replica set')
    const views = freshViews(available('views'), options.maxAgeMs)
    if (views.size === 0) return unknown('no admin node has a fresh view of the partitions')
    const seen = [...views.values()].flatMap((view) => replicasIn(view, Number(target.id)))
    const running = new Set(seen.map(({ node }) => node.id))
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
    // Other checks report a partition without an active replica, and a replica that is broken.
    const active = activeReplicas(views.values(), Number(target.id))
    if (active.size === 0) return
    const starting = seen.filter(
      ({ node, replica }) =>
        planned.has(node.id) && !active.has(nodeKey(node.id)) && replica.brokenReason === null,
    )
    const crashing = available('crashing').get(clusterSubject) ?? []
    const placedMs = Date.parse((epoch.next ?? epoch.current).modifiedAt ?? now)
    for (const [id, { node, replica }] of new Map(starting.map((one) => [one.node.id, one]))) {
      const key = nodeKey(id)
      const { data, targets } = about(new Set([id]), planned)
      // A replica that has applied a record by the re-check makes progress.
      const values = { ...data, applied: replica.lastAppliedLsn ?? 'none' }
      const blocked = { check: 'health/partitions-not-blocked', target: { kind: 'node', id: key } } as const
      const details = { targets, key, follows: [...ifAllAreDown(lifecycle, [key]), blocked].slice(0, 1) }
      if (crashing.some((one) => one.node === key && one.partition === replica.partitionId))
        report('replica-crashing', values, { ...details, severity: 'high' })
      else if (Math.min(node.uptimeSeconds, (Date.parse(now) - placedMs) / 1_000) > startSeconds)
        report('replica-stuck', values, details)
    }
  },
})
