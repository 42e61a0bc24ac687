import { facts } from '@restate-preflight/core'
import { failingCalls, invocations, openCalls, service } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { succeededAgo, withCart, withFailing } from '../../../test/with-services.ts'
import { callsSucceed } from './calls-succeed.ts'

const three = failingCalls({ count: 3 })

checkTester(callsSucceed, {
  passes: [
    { name: 'no failing calls', snapshot: withCart() },
    {
      name: 'many calls that are retried for a short time',
      snapshot: withFailing([failingCalls({ count: 500, oldestSeconds: 20 })], succeededAgo(700)),
    },
    {
      name: 'failures that other checks report',
      snapshot: withFailing([
        failingCalls({ code: 'RT0010' }),
        failingCalls({ deployment: 'dp_gone' }),
        failingCalls({ deployment: null, handler: 'gone' }),
      ]),
    },
  ],
  finds: [
    {
      name: 'a paused call at once, with the calls behind it',
      snapshot: withFailing(
        [failingCalls({ status: 'paused', oldestSeconds: 1, queued: 100 })],
        invocations(),
      ),
      findings: [
        {
          message: 'paused',
          targets: ['cluster'],
          severity: 'medium',
          magnitude: 101,
          data: { error: 'RT0007, out of stock', deployments: ['dp_1'], calls: '1 call is' },
        },
      ],
    },
    {
      name: 'a call of a shared handler, which blocks no others',
      snapshot: withFailing([failingCalls({ handler: 'view', queued: 100 })]),
      findings: [{ message: 'retried', targets: ['cluster'], magnitude: 1 }],
    },
    {
      name: 'a service without a success since its calls began to fail',
      snapshot: withFailing(
        [failingCalls({ count: 2 }), failingCalls({ status: 'paused' })],
        succeededAgo(700),
      ),
      findings: [{ message: 'all-fail', targets: ['cluster'], severity: 'high', magnitude: 3 }],
    },
    {
      name: 'old failures in a quiet service',
      snapshot: withFailing([three], succeededAgo(300)),
      findings: [{ message: 'retried', targets: ['cluster'], severity: 'medium' }],
    },
    {
      name: 'failures in a service whose other calls reach their sleep',
      snapshot: withFailing([three], invocations([openCalls({ minIdleSeconds: 5 })])),
      findings: [{ message: 'retried', targets: ['cluster'], severity: 'medium' }],
    },
    {
      name: 'failures on an old deployment',
      snapshot: withFailing([{ ...three, deployment: 'dp_0' }], invocations()),
      findings: [{ message: 'retried', targets: ['cluster'], severity: 'medium' }],
    },
    {
      name: 'failures in a service that retains no successes',
      snapshot: withFailing([three], invocations()).set(facts.services, [
        service({ journalRetention: '0s' }),
      ]),
      findings: [{ message: 'retried', targets: ['cluster'], severity: 'medium' }],
    },
    {
      name: 'calls that an operator has paused',
      snapshot: withFailing([{ ...three, status: 'paused', code: null, reason: null }], invocations()),
      findings: [
        {
          message: 'paused',
          targets: ['cluster'],
          severity: 'medium',
          data: { error: 'none, paused by an operator' },
        },
      ],
    },
  ],
})
