import { facts } from '@restate-preflight/core'
import type { Ages } from '@restate-preflight/core/model'
import {
  failedInARow,
  failingCalls,
  invocations,
  openCalls,
  service,
  unmovedCalls,
} from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import {
  afterFix,
  changing,
  moving,
  now,
  succeededAgo,
  toLatest,
  firstBatchWith,
  withCart,
  withFailing,
  withGroups,
  withMoreWaits,
  withOutcomes,
  withStoppedLoop,
} from '../../../test/with-services.ts'
import { callsSucceed } from './calls-succeed.ts'

const three = failingCalls({ count: 3 })
const pinned = { ...three, deployment: 'dp_0', oldestSeconds: 25, newestSeconds: [25, 25, 25] }
const paused = { ...three, status: 'paused' } as const
const describe = 'restate-preflight calls {target}'
const retried = {
  places: [three],
  failing: true,
  statuses: ['ready', 'running', 'backing-off'],
  asOf: now,
} as const

const working = [300, 'succeeded', [600, 1]] as const

const retrying = (status: number, ages: Ages) =>
  [1, 'retrying', ages, { error: { status, code: 'RT0007', reason: 'not ready', kind: 0 } }] as const
const forLong = [failingCalls({ code: 'RT0007', oldestSeconds: 500 })]

checkTester(callsSucceed, {
  passes: [
    {
      name: 'a loop that has ended with an expected code',
      snapshot: withStoppedLoop().set(facts.outageLimits, [{ service: 'Cart', handler: null, codes: [500] }]),
    },
    {
      name: 'a stopped loop whose handler was removed',
      snapshot: withStoppedLoop().set(facts.services, [service({ handlers: [] })]),
    },
    { name: 'no failing calls', snapshot: withCart() },
    {
      name: 'calls that began to fail after a newer deployment',
      snapshot: afterFix({ ...pinned, oldestSeconds: 15 }),
    },
    { name: 'calls that poll', snapshot: withFailing([{ ...three, oldestSeconds: 500, isPolling: true }]) },
    {
      name: 'a call that polls within the duration of its handler',
      snapshot: withGroups(retrying(500, [500, 500]))
        .set(facts.failingCalls, forLong)
        .set(facts.outageLimits, [{ service: 'Cart', handler: null, durationSeconds: 1_200 }]),
    },
    {
      name: 'such a call outside of the sample',
      snapshot: withGroups(working)
        .set(facts.failingCalls, forLong)
        .set(facts.outageLimits, [{ service: 'Cart', handler: null, durationSeconds: 1_200 }]),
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
  unknown: [
    {
      name: 'calls that have just begun to fail',
      snapshot: withFailing([failingCalls({ count: 500, oldestSeconds: 5 })], succeededAgo(700)),
      targets: ['cluster'],
    },
    {
      name: 'outcomes that could not be read',
      snapshot: withCart().lose(facts.outcomes, 'cluster', 'RP2423'),
      targets: ['cluster'],
    },
  ],
  finds: [
    ...[
      { inactivityTimeout: '15m', abortTimeout: '10m', message: 'few-end' },
      { inactivityTimeout: '0s', abortTimeout: '15m', message: 'few-end' },
      { inactivityTimeout: '0s', abortTimeout: '10m', message: 'no-answer' },
    ].map(({ message, ...timeouts }) => ({
      name: `${message} for a first batch with ${JSON.stringify(timeouts)}`,
      snapshot: firstBatchWith(timeouts),
      findings: [{ message, severity: 'medium' as const }],
    })),
    ...(
      [
        ['many-end-in-error', 'high', withGroups(working, [30, 'failed', [60, 1]])],
        ['many-stuck', 'high', withGroups(working, [30, 'running', [60, 3]])],
        ['slow', 'high', withGroups(working, [30, 'succeeded', [60, 1], { seconds: 8 }])],
        ['new-error', 'medium', withGroups(working, [1, 'failed', [5, 5]])],
        ['returned-error', 'medium', withGroups([40, 'failed', [700, 650]], working, [1, 'failed', [5, 5]])],
        [
          'few-errors',
          'medium',
          withGroups(
            [2_000, 'succeeded', [2_000, 30]],
            [4, 'failed', [1_900, 300]],
            [9, 'succeeded', [28, 2]],
            [6, 'failed', [29, 1]],
          ),
        ],
        [
          'left-hanging',
          'medium',
          withGroups([300, 'succeeded', [19, 1]], [12, 'waiting', [90, 60], { deployment: 'dp_0' }]).change(
            facts.outcomes,
            (all) => ({ ...all, now }),
          ),
        ],
        ['hanging', 'medium', withGroups([900, 'succeeded', [900, 1]], [4, 'waiting', [400, 100]])],
        ['more-waits', 'medium', withMoreWaits()],
        ['loop-stopped', 'medium', withStoppedLoop()],
        ['new-delay', 'medium', withGroups(working, [3, 'running', [40, 5]])],
        ['few-succeed', 'medium', withGroups([2, 'failed', [60, 1]])],
        ['no-answer', 'medium', withGroups([15, 'running', [300, 200], { deployment: null }])],
        [
          'few-end',
          'medium',
          withGroups([9, 'unstarted', [50, 20]]).set(
            facts.invocations,
            invocations([openCalls({ status: 'running' })]),
          ),
        ],
      ] as const
    ).map(([message, severity, snapshot]) => ({
      name: `groups of calls: ${message}`,
      snapshot,
      findings: [{ message, severity, targets: ['cluster'] }],
    })),
    {
      name: 'calls that a fix has left on the earlier deployment, at once',
      snapshot: afterFix(pinned),
      findings: [
        {
          message: 'retried',
          targets: ['cluster'],
          severity: 'medium',
          commands: [
            describe,
            ...moving(
              { ...retried, places: [pinned], statuses: ['ready', 'backing-off'], withoutSteps: true },
              '--status paused --without-steps',
            ),
            ...moving({ ...retried, places: [pinned] }, '--status paused,suspended'),
            'restate-preflight calls Cart/add --failing --ids',
            changing('kill', { ...retried, places: [pinned] }),
          ],
        },
      ],
    },
    {
      name: 'such calls that have all taken steps, with one way to move them',
      snapshot: afterFix({ ...pinned, haveSteps: true }),
      findings: [
        {
          message: 'retried',
          targets: ['cluster'],
          commands: [
            describe,
            ...moving({ ...retried, places: [pinned] }, '--status paused,suspended'),
            'restate-preflight calls Cart/add --failing --ids',
            changing('kill', { ...retried, places: [pinned] }),
          ],
        },
      ],
    },
    {
      name: 'a journal mismatch, and points to a replay',
      snapshot: afterFix({ ...paused, count: 1, deployment: 'dp_0', code: 'RT0016' }),
      findings: [
        {
          message: 'paused',
          targets: ['cluster'],
          commands: [
            describe,
            'restate-preflight replay <URL> --deployment dp_0',
            changing(toLatest, {
              ...retried,
              places: [pinned],
              statuses: ['paused'],
              withError: true,
              withoutSteps: true,
            }),
            'restate -y invocations resume --deployment latest inv_1',
            'restate-preflight calls Cart/add --failing --ids',
            'restate -y invocations resume inv_1',
            `restate-preflight calls inv_1 --ids | xargs -rI CALL sh -c '"$@" kill $0 | grep "Killed 1 " && "$@" restart-as-new $0' CALL restate -y invocations`,
            'restate -y invocations kill inv_1',
          ],
        },
      ],
    },
    {
      name: 'only the calls that have failed for long',
      snapshot: afterFix({ ...three, newestSeconds: [1, 60, 600], ids: ['inv_1', 'inv_2', 'inv_3'] }),
      findings: [
        {
          message: 'retried',
          targets: ['cluster'],
          data: { calls: '2 calls keep' },
          commands: [describe, changing('kill', { ...retried, asOf: '2025-12-31T23:59:20.050Z' })],
        },
      ],
    },
    {
      name: 'an upper bound if the newest calls are all young',
      snapshot: afterFix({ ...three, count: 30, newestSeconds: Array.from({ length: 20 }, () => 40) }),
      findings: [{ message: 'retried', targets: ['cluster'], data: { calls: 'Up to 10 calls keep' } }],
    },
    {
      name: 'an outage apart from the call that an operator has paused',
      snapshot: withFailing([paused, failingCalls({ status: 'paused', code: null, reason: null })], {
        ...succeededAgo(700),
        now,
      }),
      findings: [
        {
          message: 'all-fail',
          targets: ['cluster'],
          severity: 'high',
          commands: [
            describe,
            changing('resume', { ...retried, statuses: ['paused'], withError: true, codes: ['RT0007'] }),
          ],
        },
        {
          message: 'paused',
          targets: ['cluster'],
          commands: [describe, 'restate -y invocations resume inv_1', 'restate -y invocations kill inv_1'],
        },
      ],
    },
    {
      name: 'the error of an earlier deployment, for information',
      snapshot: withFailing(
        [{ ...three, code: 'RT0010', deployment: null, failedOn: 'dp_0' }],
        succeededAgo(700),
      ),
      findings: [
        { message: 'next-attempt', targets: ['cluster'], severity: 'info', data: { deployments: ['dp_0'] } },
      ],
    },
    {
      name: 'calls whose handler has recovered, for information',
      snapshot: afterFix({ ...three, isRecovering: true }),
      findings: [
        {
          message: 'next-attempt',
          targets: ['cluster'],
          severity: 'info',
          commands: [changing('resume', retried)],
        },
      ],
    },
    {
      name: 'a release that ends each call with an error',
      snapshot: withOutcomes(
        { deployment: 'dp_0', lastSuccessSeconds: 50_000 },
        { retained: { succeeded: 0, failed: 20, cancelled: 0 }, failedInARow: failedInARow() },
      ),
      findings: [
        {
          message: 'all-end-in-error',
          targets: ['cluster'],
          severity: 'high',
          magnitude: 20,
          data: {
            handlers: ['Cart/add'],
            seen: '[500] out of stock',
            beginning: 'It began with revision 1, which was registered 12 h ago. ',
          },
        },
      ],
    },
    {
      name: 'attempts that never end',
      snapshot: withOutcomes({ lastSuccessSeconds: 61, unmoved: [unmovedCalls()] }),
      findings: [
        {
          message: 'all-stuck',
          targets: ['cluster'],
          severity: 'high',
          magnitude: 5,
          data: { beginning: '' },
        },
      ],
    },
    {
      name: 'a large share of calls that keep failing',
      snapshot: withOutcomes({ lately: { succeeded: 4, retried: 20 } }).set(facts.failingCalls, [
        failingCalls({ count: 20, newestSeconds: [3] }),
      ]),
      findings: [{ message: 'many-fail', targets: ['cluster'], severity: 'high', magnitude: 20 }],
    },
    {
      name: 'an outage in a snapshot of an older version',
      snapshot: withFailing([three], succeededAgo(700)).forget(facts.outcomes),
      findings: [{ message: 'all-fail', targets: ['cluster'], severity: 'high' }],
    },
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
