import { facts } from '@restate-preflight/core'
import { failingCalls } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import {
  afterFix,
  moving,
  now,
  succeededAgo,
  withCart,
  withFailing,
  withGroups,
} from '../../../test/with-services.ts'
import { deploymentsAnswer } from './deployments-answer.ts'

const refused = failingCalls({ code: 'RT0010', reason: 'connection refused', deployment: null })

const unanswered = () =>
  withGroups(
    ...['add', 'view'].flatMap(
      (handler) =>
        [
          [100, 'succeeded', [600, 61], { handler }],
          [20, 'running', [60, 3], { handler, deployment: null }],
        ] as const,
    ),
  )

checkTester(deploymentsAnswer, {
  passes: [
    { name: 'deployments without failing calls', snapshot: withCart() },
    { name: 'a deployment that restarts', snapshot: withFailing([{ ...refused, oldestSeconds: 59 }]) },
    {
      name: 'the error of an earlier deployment',
      snapshot: withFailing([{ ...refused, failedOn: 'dp_0' }], succeededAgo(700)),
    },
    { name: 'a deployment that is back', snapshot: withFailing([{ ...refused, isRecovering: true }]) },
    { name: 'a handler that throws', snapshot: withFailing([failingCalls()]) },
    { name: 'paused calls, which are not tried', snapshot: withFailing([{ ...refused, status: 'paused' }]) },
    { name: 'an outage within the limit', snapshot: withFailing([refused]), options: { maxSeconds: 601 } },
    {
      name: 'two handlers that hang on an endpoint that has just answered',
      snapshot: unanswered().set(facts.invocations, succeededAgo(1)),
    },
  ],
  finds: [
    {
      name: 'an endpoint that answers no call of two handlers',
      snapshot: unanswered(),
      findings: [
        { message: 'no-answer', targets: ['cluster'], magnitude: 40, data: { uri: 'http://cart:9080/' } },
      ],
    },
    ...(['denied', 'unavailable', 'broken'] as const).map((kind) => ({
      name: `requests that are ${kind}`,
      snapshot: withFailing([{ ...refused, kind }]),
      findings: [{ message: kind, targets: ['cluster'], severity: 'medium' as const }],
    })),
    {
      name: 'a call that a fix has left on the earlier deployment, at once',
      snapshot: afterFix({ ...refused, deployment: 'dp_0', oldestSeconds: 25 }),
      findings: [
        {
          message: 'silent',
          targets: ['cluster'],
          severity: 'medium',
          commands: [
            'restate-preflight calls {target}',
            ...moving(
              {
                places: [{ ...refused, deployment: 'dp_0' }],
                failing: true,
                withError: true,
                statuses: ['ready', 'backing-off'],
                withoutSteps: true,
                asOf: now,
              },
              '--status paused --without-steps',
            ),
            'restate -y invocations pause inv_1',
            'restate -y invocations resume --deployment latest inv_1',
            'restate -y invocations resume inv_1',
            'restate-preflight calls Cart/add --failing --ids',
            'restate -y invocations kill inv_1',
          ],
        },
      ],
    },
    {
      name: 'an outage before the limit',
      snapshot: withFailing([failingCalls({ code: 'RT0010', oldestSeconds: 10 })], succeededAgo(11)),
      findings: [{ message: 'silent', targets: ['cluster'], severity: 'high' }],
    },
    {
      name: 'the latest deployment, with the calls that wait for keys',
      snapshot: withFailing([{ ...refused, count: 3, queued: 200 }], succeededAgo(700)),
      findings: [
        {
          message: 'silent',
          targets: ['cluster'],
          severity: 'high',
          magnitude: 203,
          data: {
            deployment: 'dp_1',
            uri: 'http://cart:9080/',
            age: '10 min',
            error: 'RT0010, connection refused',
          },
        },
      ],
    },
    {
      name: 'an old deployment',
      snapshot: withFailing([{ ...refused, deployment: 'dp_0' }], succeededAgo(700)),
      findings: [
        {
          message: 'silent',
          targets: ['cluster'],
          severity: 'medium',
          data: { deployment: 'dp_0', waiting: '1 call waits' },
        },
      ],
    },
    {
      name: 'a deployment that answers other calls',
      snapshot: withFailing([refused], succeededAgo(5)),
      findings: [
        { message: 'silent', targets: ['cluster'], severity: 'medium', data: { deployment: 'dp_1' } },
      ],
    },
    {
      name: 'young calls that have failed again',
      snapshot: withFailing([{ ...refused, oldestSeconds: 30, hasFailedAgain: true }]),
      findings: [{ message: 'silent', severity: 'medium' }],
    },
    {
      name: 'calls that have failed for exactly the limit, next to young ones',
      snapshot: withFailing([
        { ...refused, oldestSeconds: 60 },
        { ...refused, handler: 'view', oldestSeconds: 5 },
      ]),
      findings: [{ message: 'silent', severity: 'medium' }],
    },
  ],
  unknown: [
    {
      name: 'a query that timed out',
      snapshot: withCart().lose(facts.failingCalls, 'cluster', 'RP2423'),
      targets: ['cluster'],
    },
  ],
  skipped: [
    {
      name: 'a closed admin port',
      snapshot: withCart().lose(facts.adminApi, 'cluster', 'RP4023'),
      targets: ['cluster'],
    },
    {
      name: 'a snapshot of an earlier release',
      snapshot: withCart().forget(facts.adminApi).forget(facts.services),
      targets: ['cluster'],
    },
  ],
})
