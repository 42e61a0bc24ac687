import { facts } from '@restate-preflight/core'
import type { DatabaseMetrics } from '@restate-preflight/core/model'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { withIdent } from '../../../test/broken-clusters.ts'
import { storageNotStalled } from './storage-not-stalled.ts'

/** Changes one database of N2. */
const withDatabase = (name: string, change: Partial<DatabaseMetrics>): ClusterBuilder =>
  clusterBuilder().change(
    facts.metrics,
    (metrics) => ({
      ...metrics,
      databases: (metrics.databases ?? []).map((own) => (own.name === name ? { ...own, ...change } : own)),
    }),
    'N2',
  )

const withoutDatabases = () =>
  clusterBuilder().change(facts.metrics, (metrics) => ({ ...metrics, databases: null }), 'N2')

checkTester(storageNotStalled, {
  passes: [
    { name: 'storage that accepts writes', snapshot: clusterBuilder() },
    {
      name: 'pending compaction that does not delay writes',
      snapshot: withDatabase('db', { pendingCompactionBytes: 30_000_000_000, writeStallSeconds: 12 }),
    },
    {
      name: 'a version that exports fewer metrics, if they show that writes are not stopped',
      snapshot: withDatabase('db', {
        backgroundErrors: null,
        delayedWriteBytesPerSecond: null,
        writeStallSeconds: null,
      }),
    },
    { name: 'the other nodes if one is down', snapshot: clusterBuilder().down('N3') },
    {
      name: 'a node that stores nothing and exports nothing',
      snapshot: withIdent(withoutDatabases(), 'N2', { roles: ['admin'] }),
    },
  ],
  finds: [
    {
      name: 'a database that stopped writes',
      snapshot: withDatabase('log-server', { isWriteStopped: true }),
      findings: [
        {
          message: 'writes-stopped',
          targets: ['N2'],
          severity: 'critical',
          data: { databases: ['log-server'] },
        },
      ],
    },
    {
      name: 'failed background jobs',
      snapshot: withDatabase('db', { backgroundErrors: 3 }),
      findings: [
        {
          message: 'background-errors',
          targets: ['N2'],
          severity: 'medium',
          magnitude: 3,
          data: { databases: ['3 in db'] },
        },
      ],
    },
    {
      name: 'writes that are slowed down',
      snapshot: withDatabase('db', { delayedWriteBytesPerSecond: 16_000_000 }),
      findings: [{ message: 'writes-delayed', targets: ['N2'], severity: 'low' }],
    },
  ],
  unknown: [
    { name: 'a node that exports no metrics of its storage', snapshot: withoutDatabases(), targets: ['N2'] },
    {
      name: 'metrics that could not be read',
      snapshot: clusterBuilder().lose(facts.metrics, 'N1', 'RP3002'),
      targets: ['N1'],
    },
    {
      name: 'databases that do not export whether writes are stopped',
      snapshot: clusterBuilder().change(
        facts.metrics,
        (metrics) => ({
          ...metrics,
          databases: (metrics.databases ?? []).map((own) => ({ ...own, isWriteStopped: null })),
        }),
        'N2',
      ),
      targets: ['N2'],
    },
  ],
})
