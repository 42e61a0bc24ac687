import { facts } from '@restate-preflight/core'
import type { PartitionTable } from '@restate-preflight/core/model'
import { clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { partitionCountMatches } from './partition-count-matches.ts'

const table = (change: (table: PartitionTable) => Partial<PartitionTable>) =>
  clusterBuilder().change(facts.partitionTable, (held) => ({ ...held, ...change(held) }))

checkTester(partitionCountMatches, {
  passes: [
    { name: 'the expected number of partitions', snapshot: clusterBuilder() },
    { name: 'a table without the number', snapshot: table(() => ({ numPartitions: null })) },
    { name: 'a cluster without partitions', snapshot: clusterBuilder({ partitions: 0 }) },
  ],
  finds: [
    {
      name: 'a different number',
      snapshot: table(() => ({ numPartitions: 3 })),
      findings: [
        { message: 'count-differs', targets: ['cluster'], data: { counted: 3, found: 4 }, follows: [] },
      ],
    },
    {
      name: 'a missing partition, which leaves a gap',
      snapshot: table(({ partitions }) => ({ partitions: partitions.slice(1) })),
      findings: [
        {
          message: 'count-differs',
          targets: ['cluster'],
          follows: ['consistency/key-space-covered-once 1'],
        },
      ],
    },
    {
      name: 'a duplicate partition',
      snapshot: table(({ partitions }) => ({
        partitions: partitions.map((each) => ({ ...each, id: each.id % 3 })),
      })),
      findings: [
        {
          message: 'id-repeated',
          severity: 'critical',
          targets: ['cluster'],
          data: { ids: ['0'], found: 4 },
        },
      ],
    },
  ],
  unknown: [
    {
      name: 'a table that cannot be read',
      snapshot: clusterBuilder().lose(facts.partitionTable),
      targets: ['cluster'],
    },
  ],
  skipped: [{ name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() }],
})
