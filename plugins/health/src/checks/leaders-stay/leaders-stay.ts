import { defineCheck, facts, preflight } from '@restate-preflight/core'
import type { DailyCount } from '@restate-preflight/core/helpers'
import { recordedIn } from '../../recorded.ts'

export const leadersStay = defineCheck({
  id: 'health/leaders-stay',
  should: 'leaders do not change more often than usual',
  tags: ['partitions', 'metadata', 'history'],
  severity: 'low',
  facts: { history: facts.history, table: facts.partitionTable },
  absence: { handled: ['history'] },
  settleMs: 0,
  required: false,
  options: {
    maxElections: {
      type: 'integer',
      default: 10,
      minimum: 1,
      maximum: 1_000_000,
      summary: 'elections of the metadata store that are normal in 24 hours',
    },
    maxChanges: {
      type: 'integer',
      default: 5,
      minimum: 1,
      maximum: 1_000_000,
      summary: 'leader changes per partition that are normal in 24 hours',
    },
  },
  messages: {
    partitions: {
      summary: 'Partitions change their leaders unusually often',
      details: 'Leader changes in the last 24 hours: {lastDay}. On a usual day: {usual}.',
      impact: 'Calls to a partition wait until its new leader has started.',
      fix: [
        { text: 'To find restarts and outages of nodes:', command: preflight('history') },
        'If there are none, check the load of the nodes and the network between them.',
      ],
    },
    metadata: {
      summary: 'The metadata store elects its leader unusually often',
      details: 'Elections in the last 24 hours: {lastDay}. On a usual day: {usual}.',
      impact: 'During an election, metadata cannot be changed, so failovers and deployments wait.',
      fix: [
        { text: 'To find restarts and outages of nodes:', command: preflight('history') },
        'If there are none, check the disks of the nodes with the metadata-server role, and the network between them.',
      ],
    },
  },
  run(context) {
    const { options, facts, look, report } = context
    const { leaderChanges, elections } = recordedIn(look('history'), context)
    const { length } = facts.table.partitions
    if (isUnusual(leaderChanges, options.maxChanges * length)) report('partitions', { ...leaderChanges })
    if (isUnusual(elections, options.maxElections)) report('metadata', { ...elections })
  },
})

/** How many times as many as on a usual day. */
const unusual = 3

const isUnusual = (count: DailyCount | null, normal: number): count is DailyCount =>
  count !== null && count.lastDay > normal && count.lastDay > unusual * count.usual
