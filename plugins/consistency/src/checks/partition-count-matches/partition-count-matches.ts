import { defineCheck, facts, type Cause, restatectl } from '@restate-preflight/core'
import type { Partition } from '@restate-preflight/core/model'
import { faultsOf } from '../key-space-covered-once/key-space-covered-once.ts'
import { correctByHand, keepRunning } from '../../repairs.ts'

export const partitionCountMatches = defineCheck({
  id: 'consistency/partition-count-matches',
  should: 'the partition table has the right number of partitions, each once',
  tags: ['partitions'],
  facts: { table: facts.partitionTable },
  settleMs: 0,
  messages: {
    'count-differs': {
      summary: 'The partition table has a wrong number of partitions',
      details: 'num_partitions is {counted}, but the number of partitions is {found}.',
      impact: 'Old servers and tools rely on num_partitions.',
      fix: [
        {
          text: 'Check the table, which was probably edited by hand:',
          command: restatectl('metadata', 'get', '--key', 'partition_table'),
        },
        correctByHand('consistency/partition-count-matches'),
      ],
    },
    'id-repeated': {
      keepNodesRunning: true,
      summary: '{ids|Partition|Partitions} {ids} {ids|is|are} in the partition table more than once',
      details: 'The table has {found} entries. IDs with several entries: {ids}.',
      impact: 'Nodes use only one of the entries. The keys of the other entries belong to no partition.',
      fix: [keepRunning, correctByHand('consistency/partition-count-matches')],
    },
  },
  run({ facts, report }) {
    const { numPartitions, partitions } = facts.table
    const found = partitions.length
    const repeated = [...Map.groupBy(partitions, ({ id }) => id)].flatMap(([id, { length }]) =>
      length > 1 ? [id] : [],
    )
    if (repeated.length > 0) {
      const data = { ids: repeated.map(String), found }
      report('id-repeated', data, { severity: 'critical', magnitude: repeated.length })
    }
    if (numPartitions !== null && numPartitions !== found) {
      // A lost partition also leaves a gap in the keys.
      const follows = numPartitions > found ? gapsIn(partitions) : []
      report('count-differs', { counted: numPartitions, found }, { follows })
    }
  },
})

/** The gaps in the key space, by the partitions next to them. */
const gapsIn = (partitions: readonly Partition[]): readonly Cause[] =>
  faultsOf(partitions)
    .filter(({ kind }) => kind === 'gap')
    .flatMap(({ ids }) => ids)
    .map((id) => ({
      check: 'consistency/key-space-covered-once',
      target: { kind: 'partition', id: String(id) },
    }))
