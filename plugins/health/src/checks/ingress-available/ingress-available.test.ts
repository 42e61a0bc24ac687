import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { withRegistration } from '../../../test/broken-clusters.ts'
import { ingressAvailable } from './ingress-available.ts'

const withoutRole = (...ids: readonly number[]) =>
  ids.reduce(
    (builder, id) =>
      withRegistration(builder, id, { roles: ['admin', 'log-server', 'metadata-server', 'worker'] }),
    clusterBuilder(),
  )

checkTester(ingressAvailable, {
  passes: [
    { name: 'a cluster with one ingress', snapshot: withoutRole(1, 2) },
    { name: 'a cluster with one ingress left', snapshot: withoutRole(1).down('N2') },
  ],
  finds: [
    {
      name: 'a cluster without the role',
      snapshot: withoutRole(1, 2, 3),
      findings: [{ message: 'no-ingress', targets: ['cluster'] }],
    },
    {
      name: 'the only ingress if it is down',
      snapshot: withoutRole(1, 2).down('N3'),
      findings: [
        {
          message: 'ingress-down',
          targets: ['cluster', 'N3'],
          data: { node: ['N3'] },
          follows: ['health/node-alive N3'],
        },
      ],
    },
  ],
  unknown: [
    {
      name: 'an ingress that was not asked in time',
      snapshot: withoutRole(1, 2).down('N3', 'RP6001'),
      targets: ['cluster'],
    },
  ],
})
