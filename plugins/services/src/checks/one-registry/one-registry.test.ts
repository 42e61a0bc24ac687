import { facts } from '@restate-preflight/core'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { withCart } from '../../../test/with-services.ts'
import { oneRegistry } from './one-registry.ts'

const registered = { deployments: 2, newest: 'dp_1', connections: 4 }
const empty = { deployments: 0, newest: null, connections: 6 }

checkTester(oneRegistry, {
  passes: [
    { name: 'equal answers', snapshot: withCart().set(facts.registryViews, [registered]) },
    { name: 'a server without deployments', snapshot: withCart().set(facts.registryViews, [empty]) },
  ],
  finds: [
    {
      name: 'a registration that has reached one of the servers',
      snapshot: withCart().set(facts.registryViews, [empty, registered]),
      findings: [{ message: 'differs', data: { views: '6 saw none; 4 saw 2 deployments, the newest dp_1' } }],
    },
  ],
})
