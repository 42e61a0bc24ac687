import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { facts } from '@restate-preflight/core'
import { withIdent, withServer } from '../../../test/broken-clusters.ts'
import { metadataLogTrimmed } from './metadata-log-trimmed.ts'

const withLog = (firstIndex: string, lastIndex: string): ClusterBuilder =>
  withServer(clusterBuilder(), 'N2', {
    raft: { term: '2', applied: lastIndex, committed: lastIndex, firstIndex, lastIndex },
  })

checkTester(metadataLogTrimmed, {
  passes: [
    { name: 'a short log', snapshot: clusterBuilder() },
    { name: 'a log that was trimmed after many changes', snapshot: withLog('900001', '901500') },
  ],
  finds: [
    {
      name: 'a log that is never trimmed',
      snapshot: withLog('1', '25000'),
      findings: [
        { message: 'long', targets: ['N2'], magnitude: 25_000, data: { node: 'N2', entries: 25_000 } },
      ],
    },
  ],
  unknown: [
    {
      name: 'a server that does not answer',
      snapshot: clusterBuilder().lose(facts.metadataServer, 'N3', 'RP3001'),
      targets: ['N3'],
    },
  ],
  skipped: [
    {
      name: 'a node that is not a metadata server',
      snapshot: withIdent(clusterBuilder().forget(facts.metadataServer, 'N2'), 'N2', { roles: ['worker'] }),
      targets: ['N2'],
    },
    { name: 'a node that does not answer', snapshot: clusterBuilder().down('N3'), targets: ['N3'] },
    {
      name: 'a node that is not a member',
      snapshot: withServer(clusterBuilder(), 'N1', { raft: null }),
      targets: ['N1'],
    },
  ],
})
