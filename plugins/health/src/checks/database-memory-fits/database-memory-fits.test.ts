import { facts } from '@restate-preflight/core'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { withPods } from '../../../test/pods.ts'
import { databaseMemoryFits } from './database-memory-fits.ts'

/** N2 has these settings, as Restate reports them. */
const withMemory = (databases: string, limit?: string): ClusterBuilder =>
  clusterBuilder().change(
    facts.settings,
    (settings) => ({
      ...settings,
      'rocksdb-total-memory-size': databases,
      ...(limit === undefined ? {} : { 'process-total-memory-size': limit }),
    }),
    'N2',
  )

const gibibyte = 2 ** 30

checkTester(databaseMemoryFits, {
  passes: [
    {
      name: 'databases that use half of the memory of their pod',
      snapshot: withPods(withMemory('2.0 GiB'), Array(3).fill({ memoryLimitBytes: 4 * gibibyte })),
    },
    {
      name: 'databases that use half of the memory',
      snapshot: withMemory('2.0 GiB', '4.0 GiB'),
      options: { limitBytes: 4 * gibibyte },
    },
  ],
  finds: [
    {
      name: 'the default budget in a small pod',
      snapshot: withPods(withMemory('2.0 GiB'), [{}, { memoryLimitBytes: gibibyte }, {}]),
      findings: [{ message: 'too-large', severity: 'medium', targets: ['N2'] }],
    },
    {
      name: 'databases that may use more memory than the process, next to nodes without a known limit',
      snapshot: withMemory('2.0 GiB', '512.0 MiB'),
      findings: [
        {
          message: 'too-large',
          severity: 'high',
          targets: ['N2'],
          data: { node: 'N2', budgets: 'n2 (N2) may use 2.1 GB for databases, and 537 MB in total' },
        },
      ],
    },
    {
      name: 'databases that leave too little for the rest of the process, with a configured limit',
      snapshot: withMemory('3.8 GiB'),
      options: { limitBytes: 4 * gibibyte },
      findings: [{ message: 'too-large', severity: 'medium', targets: ['N2'] }],
    },
  ],
  unknown: [
    {
      name: 'a node that does not report its settings',
      snapshot: clusterBuilder().lose(facts.settings, 'N2', 'RP3002'),
      targets: ['N2'],
    },
    {
      name: 'a size in an unknown unit',
      snapshot: withMemory('2 elephants'),
      options: { limitBytes: 4 * gibibyte },
      targets: ['N2'],
    },
  ],
  skipped: [
    { name: 'a version that does not report its settings', snapshot: clusterBuilder({ version: '1.6.2' }) },
    { name: 'nodes without a known limit', snapshot: clusterBuilder() },
    { name: 'a node that does not answer', snapshot: withMemory('2.0 GiB').down('N3') },
  ],
})
