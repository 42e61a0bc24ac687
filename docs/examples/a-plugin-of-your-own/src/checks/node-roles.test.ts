import { facts } from 'restate-preflight'
import { checkTester, clusterBuilder } from 'restate-preflight/testkit/vitest'
import { nodeRoles } from './node-roles.ts'

const withAdminNode = () =>
  clusterBuilder().change(facts.ident, (ident) => ({ ...ident, roles: ['admin'] }), 'N2')

checkTester(nodeRoles, {
  passes: [
    { name: 'three workers', snapshot: clusterBuilder() },
    { name: 'an admin node, if that is enough', snapshot: withAdminNode(), options: { roles: ['admin'] } },
  ],
  finds: [
    {
      name: 'a node without the role',
      snapshot: withAdminNode(),
      findings: ['n2 (N2) does not have the role worker'],
    },
    {
      name: 'that node while another is down',
      snapshot: withAdminNode().down('N3'),
      findings: ['n2 (N2) does not have the role worker'],
    },
  ],
})
