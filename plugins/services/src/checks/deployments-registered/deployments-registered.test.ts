import { facts } from '@restate-preflight/core'
import type { OpenCalls } from '@restate-preflight/core/model'
import { invocations, openCalls } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { changing, withCart } from '../../../test/with-services.ts'
import { deploymentsRegistered } from './deployments-registered.ts'

const withOpen = (...open: readonly OpenCalls[]) => withCart().set(facts.invocations, invocations(open))

const asleep = {
  places: [{ service: 'Cart', deployment: 'dp_gone' }],
  statuses: ['paused', 'suspended'],
} as const

checkTester(deploymentsRegistered, {
  passes: [
    {
      name: 'calls on old and new deployments, and calls without a pin',
      snapshot: withOpen(openCalls(), openCalls({ deployment: 'dp_0' }), openCalls({ deployment: null })),
    },
  ],
  finds: [
    {
      name: 'sleeping calls before they wake up',
      snapshot: withOpen(openCalls({ deployment: 'dp_gone', count: 24 }), openCalls()),
      findings: [
        {
          message: 'removed',
          targets: ['cluster'],
          severity: 'medium',
          magnitude: 24,
          data: { deployment: 'dp_gone' },
          commands: [
            'restate invocations list --deployment {deployment}',
            changing({ resumeOn: 'latest' }, asleep),
            changing('kill', { places: asleep.places }),
          ],
        },
      ],
    },
    {
      name: 'calls of a service that was removed with its deployment',
      snapshot: withOpen(openCalls({ deployment: 'dp_gone', service: 'Mail' })),
      findings: [
        { message: 'service-removed', targets: ['cluster'], severity: 'high', data: { services: ['Mail'] } },
      ],
    },
  ],
})
