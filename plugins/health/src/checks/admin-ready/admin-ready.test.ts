import { facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { withIdent, withRegistration, withViewAge } from '../../../test/broken-clusters.ts'
import { adminReady } from './admin-ready.ts'

const starting = { adminStatus: 'starting-up' } as const

checkTester(adminReady, {
  passes: [
    { name: 'a cluster whose admins are all ready', snapshot: clusterBuilder() },
    { name: 'one ready admin, the others down', snapshot: clusterBuilder().down('N1').down('N2', 'RP3001') },
    {
      name: 'one fresh view next to stale ones',
      snapshot: withViewAge(clusterBuilder(), ['N1', 'N2'], 60_000),
    },
    {
      name: 'an old view that is within the configured limit',
      snapshot: withViewAge(clusterBuilder({ nodes: 1 }), ['N1'], 60_000),
      options: { maxAgeMs: 60_001 },
    },
  ],
  finds: [
    {
      name: 'admins that are all starting',
      snapshot: withIdent(withIdent(clusterBuilder({ nodes: 2 }), 'N1', starting), 'N2', starting)
        .lose(facts.clusterState, 'N1', 'RP4004')
        .lose(facts.clusterState, 'N2', 'RP4004'),
      findings: [{ message: 'no-admin', targets: ['cluster'], data: { admins: ['N1', 'N2'] }, follows: [] }],
    },
    {
      name: 'a cluster whose only admin is down',
      snapshot: withRegistration(clusterBuilder({ nodes: 2 }), 2, { roles: ['worker'] }).down('N1'),
      findings: [
        {
          message: 'no-admin',
          targets: ['cluster'],
          data: { admins: ['N1'] },
          follows: ['health/node-alive N1'],
        },
      ],
    },
    {
      name: 'a cluster without the admin role',
      snapshot: withRegistration(clusterBuilder({ nodes: 1 }), 1, { roles: ['worker'] }),
      findings: [{ message: 'no-admin', targets: ['cluster'], data: { admins: [] } }],
    },
    {
      name: 'views that are stale, missing, or were never refreshed',
      snapshot: withViewAge(withViewAge(clusterBuilder(), ['N1'], 10_000), ['N2'], null).lose(
        facts.clusterState,
        'N3',
        'RP3001',
      ),
      findings: [
        {
          message: 'no-fresh-view',
          targets: ['cluster'],
          data: {
            maxAgeMs: 10_000,
            views: [
              'n1 (N1) refreshed its view 10000 ms ago',
              'n2 (N2) has no view yet',
              'n3 (N3) gave no view (RP3001)',
            ],
          },
        },
      ],
    },
    {
      name: 'an admin that cannot join, with the metadata store as the cause',
      snapshot: withIdent(clusterBuilder({ nodes: 1 }), 'N1', { ...starting, nodeId: null }),
      findings: [{ message: 'no-admin', follows: ['health/metadata-quorum cluster'] }],
    },
  ],
  unknown: [
    {
      name: 'admins, one of which was not asked and the other is down',
      snapshot: clusterBuilder({ nodes: 2 }).down('N1').down('N2', 'RP6003'),
      targets: ['cluster'],
    },
    {
      name: 'admins that are missing from the snapshot',
      snapshot: clusterBuilder({ nodes: 1 }).forget(facts.ident, 'N1'),
      targets: ['cluster'],
    },
  ],
})
