import { defineCheck, facts, freshness, restatectl } from '@restate-preflight/core'
import { leaderPositions, newestView } from '@restate-preflight/core/helpers'

export const partitionMakesProgress = defineCheck({
  id: 'health/partition-makes-progress',
  should: 'the leader of every partition applies the records of its log',
  tags: ['partitions', 'gate'],
  severity: 'critical',
  per: 'partition',
  facts: { views: facts.clusterState, stuck: facts.stuckLeaders },
  absence: { handled: ['views'] },
  // The time after which a leader counts as stuck.
  settleMs: 6_000,
  options: freshness,
  explainsOutages: ['no-progress', 'no-answer'],
  messages: {
    stuck: {
      summary: '{partition|Partition|Partitions} {partition} {partition|is|are} not making progress',
      details:
        '{node} {partition|leads it|leads them}, has applied record {applied}, and has {backlog} more to apply.',
      impact: 'Calls to keys of {partition|this partition|these partitions} are accepted and never run.',
      fix: [
        { text: 'Restart {node}, so that another replica takes over.', tasks: ['restart'], on: '{node}' },
        {
          text: 'If {partition|the partition is|the partitions are} still stuck after that, {partition|its log has a gap|their logs have gaps} that no replica can read past. Ask the Restate team for help before you change the segments. To show them:',
          command: restatectl('logs', 'describe', '{partition}'),
        },
      ],
    },
  },
  run({ facts, target, options, available, report, unknown }) {
    const partition = Number(target.id)
    const newest = newestView(available('views'), options.maxAgeMs)
    if (newest === undefined) return unknown('no admin node has a fresh view of the partitions')
    for (const { node, applied, backlog } of leaderPositions(newest).get(partition) ?? []) {
      // A busy leader always has a backlog, but it applies records between two snapshots.
      if (backlog === 0n || !facts.stuck.includes(node)) continue
      report('stuck', { partition, node, applied: String(applied), backlog: String(backlog) })
    }
  },
})
