import { facts } from '@restate-preflight/core'
import type { Subscription } from '@restate-preflight/core/model'
import { subscription } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { withCart } from '../../../test/with-services.ts'
import { subscriptionsUnique } from './subscriptions-unique.ts'

const having = (...all: readonly Partial<Subscription>[]) =>
  withCart().set(facts.subscriptions, all.map(subscription))
const own = (id: string, day = 1) => ({ id, group: id, createdAt: `2026-01-0${day}T00:00:00.000Z` })

checkTester(subscriptionsUnique, {
  passes: [
    {
      name: 'one topic with two handlers',
      snapshot: having(own('sub_1'), { ...own('sub_2'), handler: 'log' }),
    },
    {
      name: 'one handler with two topics',
      snapshot: having(own('sub_1'), { ...own('sub_2'), source: 'kafka://main/returns' }),
    },
    {
      name: 'two consumers in one group',
      snapshot: having(own('sub_1'), { ...own('sub_2'), group: 'sub_1' }),
    },
  ],
  finds: [
    {
      name: 'all but the oldest of three equal subscriptions',
      snapshot: having(own('sub_1', 2), own('sub_2', 1), own('sub_3', 3)),
      findings: ['sub_1', 'sub_3'].map((id) => ({
        message: 'duplicate',
        targets: ['cluster'],
        commands: [
          'restate subscriptions describe {original}',
          'restate subscriptions delete {subscription}',
        ],
        data: { subscription: id, original: 'sub_2' },
      })),
    },
  ],
  unknown: [
    {
      name: 'equal subscriptions in an older snapshot',
      snapshot: having({}, { id: 'sub_2' }),
      targets: ['cluster'],
    },
    {
      name: 'an original whose group is not known',
      snapshot: having({ createdAt: own('sub_1').createdAt }, own('sub_2', 2)),
      targets: ['cluster'],
    },
    {
      name: 'a later subscription whose group is not known',
      snapshot: having(own('sub_1'), { id: 'sub_2', createdAt: own('sub_2', 2).createdAt }),
      targets: ['cluster'],
    },
  ],
  skipped: [{ name: 'a cluster without subscriptions', snapshot: withCart(), targets: ['cluster'] }],
})
