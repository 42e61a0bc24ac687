import { facts } from '@restate-preflight/core'
import { deployment } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { withCart } from '../../../test/with-services.ts'
import { oneLatestDeployment } from './one-latest-deployment.ts'

const withRevisions = (revisions: readonly number[], version = '1.8.1') =>
  withCart()
    .change(facts.adminApi, (api) => ({ ...api, version }))
    .set(
      facts.deployments,
      revisions.map((revision, index) =>
        deployment({ id: `dp_${index + 1}`, address: `http://v${index + 1}/`, revisions: [revision] }),
      ),
    )

checkTester(oneLatestDeployment, {
  passes: [
    { name: 'one revision in each deployment', snapshot: withRevisions([1, 2, 3]) },
    { name: 'a tie below the highest revision', snapshot: withRevisions([1, 2, 1]) },
    { name: 'a tie that a later registration has ended', snapshot: withRevisions([1, 1, 2]) },
  ],
  finds: [
    {
      name: 'two deployments with the highest revision',
      snapshot: withRevisions([1, 1]),
      findings: [
        {
          message: 'tied',
          data: {
            service: 'Cart',
            revision: 1,
            deployments: ['dp_1 at http://v1/', 'dp_2 at http://v2/'],
            version: '1.8.1',
          },
        },
      ],
    },
  ],
  skipped: [
    { name: 'a server that breaks ties', snapshot: withRevisions([1, 1], '1.8.2') },
    { name: 'a snapshot without revisions', snapshot: withCart().set(facts.deployments, [deployment()]) },
  ],
})
