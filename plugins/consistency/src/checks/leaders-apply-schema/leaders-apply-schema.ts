import { defineCheck, facts, freshViews, freshness, nodeKey, restatectl } from '@restate-preflight/core'
import { formatNodeId } from '@restate-preflight/core/model'
import { leadersAmong, newestOf, listSeenReplicas } from '../../seen-replicas.ts'

/** A leader writes each new schema to its own log, and uses it once it has read it from there. */
export const leadersApplySchema = defineCheck({
  id: 'consistency/leaders-apply-schema',
  should: 'the leader of every partition has applied the newest schema that its node knows',
  tags: ['partitions'],
  per: 'partition',
  facts: { views: facts.clusterState, ident: facts.ident },
  absence: { handled: ['views'] },
  settleMs: 30_000,
  transitional: true,
  options: freshness,
  messages: {
    behind: {
      summary: '{partition|Partition|Partitions} {partition} {partition|uses|use} an old schema',
      details:
        '{node} {node|leads|lead} with schema version {applied}, but {node|knows|know} version {newest}.',
      impact:
        'Services that were registered since then do not work in {partition|this partition|these partitions}. The log of {partition|the partition|each partition} probably is stalled.',
      fix: [
        { text: 'Check whether the applied LSN increases:', command: restatectl('partitions', 'list') },
        {
          text: 'If not, check the {node|log|logs} of {node} for the reason.',
          tasks: ['read-log'],
          on: '{node}',
        },
      ],
    },
  },
  // If the leader has applied another version since, it makes progress.
  unchanged: ['node', 'applied'],
  run({ target, options, read, available, report, unknown, notApplicable }) {
    const views = freshViews(available('views'), options.maxAgeMs)
    if (views.size === 0) return unknown('no admin node has a fresh view of the partitions')
    const leader = newestOf(leadersAmong(listSeenReplicas(views, Number(target.id))))
    if (leader === undefined) return notApplicable('no admin node reports a leader: see health/partition-led')
    const applied = leader.replica.appliedSchemaVersion
    if (applied === undefined) return notApplicable('it was not read when this snapshot was taken')
    if (applied === null) return notApplicable('servers older than 1.7 do not report it')
    const key = nodeKey(leader.node.id)
    const newest = read('ident', key).cachedVersions.schema
    if (applied >= newest) return
    const data = { partition: target.id, node: formatNodeId(leader.node), applied, newest }
    report('behind', data, { targets: [target, { kind: 'node', id: key }] })
  },
})
