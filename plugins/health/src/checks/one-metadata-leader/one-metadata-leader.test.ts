import { clusterBuilder, withExternalMetadata } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { expect, it } from 'vitest'
import { seenDead, withoutReads, withServer } from '../../../test/broken-clusters.ts'
import { stepsIn } from '../../../test/steps.ts'
import { oneMetadataLeader } from './one-metadata-leader.ts'

const raft = (term: string) => ({ term, applied: '100', committed: '100', firstIndex: '1', lastIndex: '100' })
const uninitialised = { configuration: { version: 0, members: {} }, leader: null, raft: null }
const leaderless = withServer(withServer(clusterBuilder().down('N1'), 'N2', { leader: null }), 'N3', {
  leader: null,
  raft: null,
})
const leaderlessAlone = withServer(clusterBuilder({ nodes: 1 }), 'N1', { leader: null })

checkTester(oneMetadataLeader, {
  passes: [
    { name: 'a cluster whose members name one leader', snapshot: clusterBuilder() },
    { name: 'the members that answer, while one is down', snapshot: clusterBuilder().down('N3') },
    {
      name: 'a member that never heard of a leader, which another check reports',
      snapshot: withServer(clusterBuilder(), 'N3', uninitialised),
    },
    {
      name: 'a server that is not a member',
      snapshot: withServer(
        withServer(clusterBuilder({ nodes: 2 }), 'N1', {
          configuration: { version: 4, members: { 1: '17000000000' } },
        }),
        'N2',
        { status: 'standby', leader: null },
      ),
    },
  ],
  finds: [
    {
      name: 'members that know no leader',
      snapshot: leaderless,
      findings: [
        {
          follows: [],
          message: 'no-leader',
          targets: ['cluster'],
          data: {
            views: ['n2 (N2) follows no leader in term 2', 'n3 (N3) follows no leader in term 0'],
            silent: ['N1'],
          },
        },
      ],
    },
    {
      name: 'a leaderless cluster all of whose members answer',
      snapshot: leaderlessAlone,
      findings: [{ message: 'no-leader', targets: ['cluster'], data: { silent: [] } }],
    },
    {
      name: 'a member that names no leader',
      snapshot: withServer(clusterBuilder(), 'N3', { leader: null }),
      findings: [{ message: 'views-differ', targets: ['cluster'], severity: 'medium', follows: [] }],
    },
    {
      name: 'a member that lags a term behind',
      snapshot: withServer(clusterBuilder(), 'N3', { raft: raft('1'), leader: 2 }),
      findings: [
        {
          message: 'views-differ',
          targets: ['cluster'],
          severity: 'medium',
          data: {
            views: [
              'n1 (N1) follows n1 (N1) in term 2',
              'n2 (N2) follows n1 (N1) in term 2',
              'n3 (N3) follows n2 (N2) in term 1',
            ],
          },
        },
      ],
    },
    {
      name: 'a candidate of a newer term, cut off from the others',
      snapshot: withServer(clusterBuilder(), 'N3', { raft: raft('9'), leader: null }),
      findings: [{ message: 'views-differ', targets: ['cluster'], severity: 'medium' }],
    },
    {
      name: 'two leaders of one term',
      snapshot: withServer(clusterBuilder(), 'N3', { leader: 3 }),
      findings: [{ message: 'two-leaders', targets: ['cluster'] }],
    },
    {
      name: 'the last member of three, with the lost quorum as the cause',
      snapshot: withServer(clusterBuilder().down('N1').down('N2'), 'N3', { leader: null }),
      findings: [{ message: 'no-leader', follows: ['health/metadata-quorum cluster'] }],
    },
    {
      name: 'an isolated member without a leader, with that node as the cause',
      snapshot: withServer(seenDead(withoutReads(clusterBuilder(), ['N3']), 3, ['N1', 'N2']), 'N3', {
        leader: null,
      }),
      findings: [{ message: 'views-differ', severity: 'medium', follows: ['health/node-alive N3'] }],
    },
  ],
  unknown: [
    {
      name: 'a cluster whose members do not answer',
      snapshot: clusterBuilder().down('N1').down('N2').down('N3'),
      targets: ['cluster'],
    },
    {
      name: 'one leaderless member if the others were not asked',
      snapshot: withServer(clusterBuilder().down('N1', 'RP6003').down('N2', 'RP6003'), 'N3', {
        leader: null,
      }),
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

it('advises to start the members that do not answer, and otherwise to check the network', () => {
  expect(stepsIn(oneMetadataLeader, leaderless.build())[0]).toContain(
    'If there is still no leader, start restate-server on N1.',
  )
  expect(stepsIn(oneMetadataLeader, leaderlessAlone.build())[0]).toContain(
    'If there is still no leader, check the network between the members.',
  )
})
