import { facts } from '@restate-preflight/core'
import { invocations, subscription } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { withCart } from '../../../test/with-services.ts'
import { subscriptionsDeliver } from './subscriptions-deliver.ts'

checkTester(subscriptionsDeliver, {
  passes: [
    {
      name: 'a subscription that has delivered a call',
      snapshot: withCart()
        .set(facts.subscriptions, [subscription()])
        .set(facts.invocations, invocations([], { delivering: ['sub_1'] })),
    },
  ],
  finds: [
    {
      name: 'a removed handler and a removed service',
      snapshot: withCart().set(facts.subscriptions, [
        subscription({ handler: 'expire' }),
        subscription({ id: 'sub_2', service: 'Mail' }),
      ]),
      findings: [
        { message: 'sink-missing', targets: ['cluster'], severity: 'high', data: { sink: 'Cart/expire' } },
        { message: 'sink-missing', targets: ['cluster'], severity: 'high', data: { sink: 'Mail/add' } },
      ],
    },
    {
      name: 'a subscription without a call, as information',
      snapshot: withCart().set(facts.subscriptions, [subscription()]),
      findings: [{ message: 'idle', targets: ['cluster'], severity: 'info' }],
    },
  ],
  skipped: [{ name: 'a cluster without subscriptions', snapshot: withCart(), targets: ['cluster'] }],
})
