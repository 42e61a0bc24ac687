import { facts } from '@restate-preflight/core'
import type { InvocationCounts } from '@restate-preflight/core/model'
import { invocations, openCalls } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { succeededAgo, withCart } from '../../../test/with-services.ts'
import { callsStart } from './calls-start.ts'

const hanging = openCalls({ status: 'running', count: 5, deployment: null })
const waitingFor = (oldestSeconds: number, counts: InvocationCounts) =>
  withCart()
    .set(facts.invocations, counts)
    .set(facts.callsWithoutSlot, [{ service: 'Mail', count: 55, oldestSeconds }])

checkTester(callsStart, {
  passes: [
    {
      name: 'long steps with free slots',
      snapshot: withCart().set(facts.invocations, invocations([hanging])),
    },
    { name: 'a short wait for a slot', snapshot: waitingFor(10, invocations([hanging])) },
    {
      name: 'a long backlog behind calls that make progress',
      snapshot: waitingFor(600, invocations([{ ...hanging, maxIdleSeconds: 3, minIdleSeconds: 0 }])),
    },
  ],
  finds: [
    {
      name: 'calls that hang in all slots',
      snapshot: waitingFor(300, invocations([hanging])),
      findings: [
        {
          message: 'none-start',
          targets: ['cluster'],
          severity: 'high',
          magnitude: 55,
          data: { holders: ['Cart'], services: ['Mail'], deployments: ['dp_1'], age: '5 m' },
        },
      ],
    },
    {
      name: 'calls that hang while others complete',
      snapshot: waitingFor(300, { ...succeededAgo(1), open: [hanging] }),
      findings: [{ message: 'some-wait', targets: ['cluster'], severity: 'medium' }],
    },
  ],
})
