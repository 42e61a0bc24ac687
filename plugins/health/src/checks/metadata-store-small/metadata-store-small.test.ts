import { facts } from '@restate-preflight/core'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { metadataStoreSmall } from './metadata-store-small.ts'

const withSize = (fileBytes: number | null): ClusterBuilder =>
  clusterBuilder().change(
    facts.metrics,
    (metrics) => ({
      ...metrics,
      databases: (metrics.databases ?? []).map((own) =>
        own.name === 'replicated-metadata-server' ? { ...own, fileBytes } : own,
      ),
    }),
    'N2',
  )

checkTester(metadataStoreSmall, {
  passes: [{ name: 'a small store', snapshot: withSize(80_000_000) }],
  finds: [
    {
      name: 'a store with many old versions of large values, although its log is trimmed',
      snapshot: withSize(4_300_000_000),
      findings: [
        {
          message: 'large',
          targets: ['N2'],
          data: { sizes: 'n2 (N2) uses 4.3 GB for metadata' },
        },
      ],
    },
  ],
  unknown: [
    {
      name: 'a node without metrics',
      snapshot: clusterBuilder().lose(facts.metrics, 'N3', 'RP3001'),
      targets: ['N3'],
    },
  ],
  skipped: [
    { name: 'a node without a metadata store', snapshot: withSize(null), targets: ['N2'] },
    { name: 'a node that does not answer', snapshot: clusterBuilder().down('N3'), targets: ['N3'] },
  ],
})
