import { facts, type ErrorRecord } from '@restate-preflight/core'
import { addressOf, clusterBuilder, withExternalMetadata } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { seenDead, withoutReads, withStranger } from '../../../test/broken-clusters.ts'
import { metadataPath } from './metadata-path.ts'

/** As Restate 1.7 reports it through a proxy that cannot reach the leader. */
const peerError: ErrorRecord = {
  code: 'RP4011',
  target: 'N3',
  message: 'the node cannot reach its peer',
  layers: [],
  peer: 'http://127.0.0.1:5001',
  actions: [{ text: 'Check the node that is named.' }],
}

checkTester(metadataPath, {
  passes: [
    { name: 'a cluster whose metadata can be read through all nodes', snapshot: clusterBuilder() },
    { name: 'a process that is not registered', snapshot: withStranger(clusterBuilder()) },
  ],
  finds: [
    {
      name: 'a store with another fingerprint',
      snapshot: clusterBuilder({ nodes: 1 }).lose(facts.linearizableRead, 'N1', 'RP4009'),
      findings: [{ message: 'identity-differs', targets: ['N1'] }],
    },
    {
      name: 'one node through which the metadata cannot be read',
      snapshot: clusterBuilder().lose(facts.linearizableRead, 'N3', peerError),
      findings: [
        {
          message: 'no-read-through-node',
          targets: ['N3'],
          severity: 'medium',
          data: { peer: 'http://127.0.0.1:5001', error: 'the node cannot reach its peer (RP4011)' },
        },
      ],
    },
    {
      name: 'a read that hangs, without the name of a peer',
      snapshot: clusterBuilder().lose(facts.linearizableRead, 'N2', 'RP3001'),
      findings: [
        {
          message: 'no-read-through-node',
          targets: ['N2'],
          severity: 'medium',
          data: { peer: 'the members of the metadata store' },
          follows: [],
        },
      ],
    },
    {
      name: 'a cluster whose metadata cannot be read through any node',
      snapshot: withoutReads(clusterBuilder(), ['N1', 'N2', 'N3']),
      findings: [
        { message: 'no-read-anywhere', targets: ['N1'], follows: ['health/metadata-quorum cluster'] },
        { message: 'no-read-anywhere', targets: ['N2'] },
        { message: 'no-read-anywhere', targets: ['N3'] },
      ],
    },
    {
      name: 'an external metadata store that does not answer',
      snapshot: withExternalMetadata(withoutReads(clusterBuilder(), ['N1', 'N2', 'N3'])),
      findings: ['N1', 'N2', 'N3'].map((node) => ({ message: 'external-store-silent', targets: [node] })),
    },
    {
      name: 'an isolated node, with that node as the cause',
      snapshot: seenDead(withoutReads(clusterBuilder(), ['N3']), 3, ['N1', 'N2']),
      findings: [
        {
          message: 'no-read-through-node',
          targets: ['N3'],
          severity: 'medium',
          follows: ['health/node-alive N3'],
        },
      ],
    },
    ...['N3', addressOf(3)].map((target) => ({
      name: `a read that fails at ${target}, with that dead node as the cause`,
      snapshot: clusterBuilder()
        .down('N3')
        .lose(facts.linearizableRead, 'N2', { ...peerError, target }),
      findings: [
        {
          message: 'no-read-through-node',
          targets: ['N2'],
          severity: 'medium' as const,
          follows: ['health/node-alive N3'],
        },
      ],
    })),
  ],
  unknown: [
    { name: 'a node that does not answer at all', snapshot: clusterBuilder().down('N3'), targets: ['N3'] },
    {
      name: 'a read that was skipped because the run had no time left',
      snapshot: clusterBuilder().lose(facts.linearizableRead, 'N3', 'RP6001'),
      targets: ['N3'],
    },
  ],
})
