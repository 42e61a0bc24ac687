import { facts } from '@restate-preflight/core'
import { addressOf, clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { oneCluster } from './one-cluster.ts'

checkTester(oneCluster, {
  passes: [
    { name: 'a cluster with one fingerprint', snapshot: clusterBuilder() },
    { name: 'a cluster with an orphan, which has no fingerprint', snapshot: clusterBuilder().waiting(9) },
    { name: 'the nodes that answer, while another is down', snapshot: clusterBuilder().down('N3') },
    {
      name: 'a node that reads the store and has an empty cache',
      snapshot: clusterBuilder({ nodes: 1 }).set(facts.fingerprint, null, 'N1'),
    },
  ],
  finds: [
    {
      name: 'a node whose cache has another fingerprint',
      snapshot: clusterBuilder({ nodes: 2 }).set(facts.fingerprint, '99', 'N2'),
      findings: [
        {
          message: 'split',
          targets: ['cluster'],
          magnitude: 1,
          data: {
            count: 2,
            holders: `99: n2 (N2) at ${addressOf(2)}; 12345678901234567891: n1 (N1) at ${addressOf(1)}, n2 (N2) at ${addressOf(2)}`,
          },
        },
      ],
    },
    {
      name: 'a metadata store of another cluster behind one node',
      snapshot: clusterBuilder({ nodes: 2 }).set(
        facts.linearizableRead,
        { version: 1, clusterFingerprint: '7', tookMs: 2 },
        'N2',
      ),
      findings: [{ message: 'split', targets: ['cluster'], magnitude: 1 }],
    },
    {
      name: 'nodes of clusters with different names',
      snapshot: clusterBuilder({ nodes: 2 })
        .set(facts.fingerprint, '99', 'N2')
        .change(facts.ident, (ident) => ({ ...ident, clusterName: 'other' }), 'N2'),
      findings: [{ message: 'several-clusters', targets: ['cluster'], data: { names: ['test', 'other'] } }],
    },
    {
      name: 'fingerprints that differ only beyond the 53rd bit',
      snapshot: clusterBuilder({ nodes: 2 }).set(facts.fingerprint, '12345678901234567890', 'N2'),
      findings: [{ message: 'split', targets: ['cluster'], data: { count: 2 } }],
    },
  ],
  unknown: [
    {
      name: 'a cluster whose nodes do not answer',
      snapshot: clusterBuilder({ nodes: 1 }).down('N1'),
      targets: ['cluster'],
    },
  ],
  skipped: [{ name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() }],
})
