import { facts } from '@restate-preflight/core'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { beginning, deadlockKeys, withRelease } from '../../../test/locked-keys.ts'
import { withCart } from '../../../test/with-services.ts'
import { noDeadlocks } from './no-deadlocks.ts'

const deadlockedFor = (oldestSeconds: number) =>
  withCart().set(facts.deadlockedCalls, [
    {
      service: 'Cart',
      handler: 'add',
      deployment: 'dp_1',
      count: 2,
      example: 'inv_1',
      oldestSeconds,
      queued: 102,
      ids: ['inv_1', 'inv_2'],
    },
  ])

checkTester(noDeadlocks, {
  passes: [
    { name: 'no deadlock', snapshot: withCart() },
    { name: 'a wait that a timeout may end', snapshot: deadlockedFor(10) },
  ],
  finds: [
    {
      name: 'a release that deadlocks',
      snapshot: deadlockKeys(withRelease),
      findings: [{ message: 'deadlock', severity: 'high', data: { beginning } }],
    },
    {
      name: 'calls that wait for their own keys',
      snapshot: deadlockedFor(60),
      findings: [
        {
          message: 'deadlock',
          targets: ['cluster'],
          severity: 'medium',
          magnitude: 104,
          data: { keys: '2 keys' },
          commands: [
            'restate-preflight calls Cart/add --deployment dp_1 --deadlocked --ids | xargs -rn1 -P4 restate -y invocations cancel',
          ],
        },
      ],
    },
    {
      name: 'a deadlock that causes an outage, before the limit',
      snapshot: deadlockKeys(withRelease),
      options: { maxSeconds: 600 },
      findings: [{ message: 'deadlock', severity: 'high' }],
    },
  ],
})
