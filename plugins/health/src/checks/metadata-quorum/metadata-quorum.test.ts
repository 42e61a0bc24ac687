import { facts } from '@restate-preflight/core'
import { clusterBuilder, withExternalMetadata } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { expect, it } from 'vitest'
import { moved, withoutReads, withServer } from '../../../test/broken-clusters.ts'
import { stepsIn } from '../../../test/steps.ts'
import { metadataQuorum } from './metadata-quorum.ts'

const divided = withoutReads(withServer(clusterBuilder({ nodes: 2 }), 'N2', { leader: 2 }), ['N1', 'N2'])

checkTester(metadataQuorum, {
  passes: [
    { name: 'a cluster whose three members follow one leader', snapshot: clusterBuilder() },
    { name: 'a cluster with one of three members down', snapshot: clusterBuilder().down('N3') },
    { name: 'a single member that leads itself', snapshot: clusterBuilder({ nodes: 1 }) },
    {
      name: 'unreachable members, if a read proves that a majority works',
      snapshot: clusterBuilder().down('N1').down('N2'),
    },
    {
      name: 'a majority whose leader has just been stopped, before the election',
      snapshot: withoutReads(clusterBuilder().down('N1', 'RP3001'), ['N2', 'N3']),
    },
  ],
  finds: [
    {
      name: 'two of three members down, and the other one without a leader',
      snapshot: withoutReads(withServer(clusterBuilder().down('N1').down('N2'), 'N3', { leader: null }), [
        'N3',
      ]),
      findings: [
        {
          message: 'quorum-lost',
          targets: ['cluster'],
          magnitude: 2,
          data: { missingNodes: ['N1', 'N2'] },
          follows: ['health/node-alive N1', 'health/node-alive N2'],
        },
      ],
    },
    {
      name: 'a single follower of a leader that does not answer',
      snapshot: withoutReads(clusterBuilder({ nodes: 2 }).down('N1', 'RP3001'), ['N2']),
      findings: [{ message: 'quorum-lost', targets: ['cluster'] }],
    },
    {
      name: 'two members with different leaders',
      snapshot: divided,
      findings: [{ message: 'quorum-lost', targets: ['cluster'], magnitude: 1, follows: [] }],
    },
    {
      name: 'members that came back at different addresses',
      snapshot: moved(clusterBuilder(), ['N1', 'N2', 'N3']),
      findings: [
        {
          message: 'moved',
          targets: ['cluster'],
          magnitude: 3,
          data: {
            nodes: ['N1', 'N2', 'N3'],
            moves: [1, 2, 3].map(
              (id) =>
                `n${id} (N${id}) was at http://127.0.0.1:500${id} and is now at http://10.0.0.${id}:5122`,
            ),
          },
          follows: [],
        },
      ],
    },
    {
      name: 'a member that advertises a wrong address, but answers at its old one',
      snapshot: withoutReads(
        withServer(clusterBuilder({ nodes: 2 }).down('N1'), 'N2', { leader: null }).change(
          facts.ident,
          (ident) => ({ ...ident, nodeId: null, advertisedAddresses: ['http://127.0.0.1:9/'] }),
          'N2',
        ),
        ['N2'],
      ),
      findings: [{ message: 'quorum-lost', targets: ['cluster'], data: { missingNodes: ['N1'] } }],
    },
    {
      name: 'members that do not answer and are only listed in nodes_config',
      snapshot: clusterBuilder().down('N1').down('N2').down('N3'),
      findings: [{ message: 'quorum-lost', targets: ['cluster'], magnitude: 2, data: { agreeingNodes: [] } }],
    },
  ],
  unknown: [
    {
      name: 'a cluster about which nothing is known',
      snapshot: clusterBuilder().down('N1').down('N2').down('N3').lose(facts.nodesConfiguration),
      targets: ['cluster'],
    },
    {
      name: 'a remaining member whose peers were not asked because the run had no time left',
      snapshot: withoutReads(
        withServer(clusterBuilder().down('N1', 'RP6001').down('N2', 'RP6001'), 'N3', { leader: null }),
        ['N3'],
      ),
      targets: ['cluster'],
    },
    {
      name: 'a remaining member whose peers are missing from the snapshot',
      snapshot: withoutReads(
        withServer(
          clusterBuilder().forget(facts.metadataServer, 'N1').forget(facts.metadataServer, 'N2'),
          'N3',
          { leader: null },
        ),
        ['N1', 'N2', 'N3'],
      ),
      targets: ['cluster'],
    },
  ],
  skipped: [
    {
      name: 'a cluster whose metadata is in an external store',
      snapshot: withExternalMetadata(clusterBuilder()),
    },
  ],
})

it('advises to check the network if all members answer', () => {
  expect(stepsIn(metadataQuorum, divided.build())).toEqual([
    [
      'Check the network between the members.',
      'Do not provision the cluster again, because that creates a second cluster.',
    ],
  ])
})
