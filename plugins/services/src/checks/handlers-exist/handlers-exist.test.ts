import { facts } from '@restate-preflight/core'
import type { OpenCalls } from '@restate-preflight/core/model'
import { invocations, openCalls } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { beginning, removeHandler, withRelease } from '../../../test/locked-keys.ts'
import { withCart } from '../../../test/with-services.ts'
import { handlersExist } from './handlers-exist.ts'

const withOpen = (...open: readonly OpenCalls[]) => withCart().set(facts.invocations, invocations(open))
const expire = openCalls({ handler: 'expire', deployment: null })
const scheduled: OpenCalls = { ...expire, status: 'scheduled', count: 41, lastDueInSeconds: 518_400 }

checkTester(handlersExist, {
  passes: [
    {
      name: 'scheduled calls of a handler that exists',
      snapshot: withOpen({ ...scheduled, handler: 'add' }),
    },
    {
      name: 'calls of a removed handler on their old deployment',
      snapshot: withOpen({ ...expire, deployment: 'dp_0' }, { ...expire, status: 'running' }),
    },
  ],
  finds: [
    {
      name: 'a release that has removed a handler in use',
      snapshot: removeHandler(withRelease),
      findings: [{ message: 'missing', severity: 'high', data: { beginning } }],
    },
    {
      name: 'calls before they are due',
      snapshot: withOpen(scheduled),
      findings: [
        { message: 'scheduled', targets: ['cluster'], severity: 'low', magnitude: 41, data: { due: '6 d' } },
      ],
    },
    {
      name: 'calls of which one has come due',
      snapshot: withOpen({ ...expire, status: 'paused' }, scheduled),
      findings: [
        {
          message: 'missing',
          targets: ['cluster'],
          severity: 'medium',
          magnitude: 42,
          data: { code: 'RT0012' },
        },
      ],
    },
    {
      name: 'calls of a removed service',
      snapshot: withOpen({ ...expire, service: 'Mail', status: 'pending' }),
      findings: [{ message: 'missing', targets: ['cluster'], data: { service: 'Mail', deployment: 'none' } }],
    },
  ],
})
