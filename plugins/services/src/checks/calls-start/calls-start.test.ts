import { facts } from '@restate-preflight/core'
import type { InvocationCounts } from '@restate-preflight/core/model'
import { handlerOutcomes, invocations, openCalls, outcomes, unmovedCalls } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { beginning, fillSlots, withRelease } from '../../../test/locked-keys.ts'
import { changing, now, succeededAgo, withCart, withFutureCalls } from '../../../test/with-services.ts'
import { callsStart } from './calls-start.ts'

const hanging = openCalls({ status: 'running', count: 5, deployment: null })
const waitingFor = (oldestSeconds: number, counts: InvocationCounts) =>
  withCart()
    .set(facts.invocations, counts)
    .set(facts.callsWithoutSlot, [{ service: 'Mail', count: 55, oldestSeconds }])

const idle = { ...hanging, count: 2, since: '2025-12-31T23:50:20.000Z', idleSeconds: 600, isWaiting: false }
const pinned = { ...idle, deployment: 'dp_0' }
const stalled = {
  places: [idle],
  statuses: ['running'],
  asOf: now,
  idleSince: idle.since,
} as const

const holders = 'restate-preflight calls Cart/add --deployment dp_1 --status backing-off,ready --future --ids'
const restart = `xargs -rI CALL sh -c '"$@" kill $0 | grep "Killed 1 " && "$@" restart-as-new $0' CALL restate -y invocations`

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
    {
      name: 'a backlog next to suspended calls, which hold no slot',
      snapshot: waitingFor(600, invocations([{ ...hanging, status: 'suspended' }])),
    },
  ],
  finds: [
    ...(
      [
        ['that hold keys', {}, 12, `${holders} | ${restart}`],
        [
          'that cannot be restarted',
          { lacksJournal: true },
          12,
          `${holders} | xargs -rn1 -P4 restate -y invocations kill`,
        ],
        ['that have not started', { haveStarted: false, queued: 0 }, 2, undefined],
        ['of a shared handler', { handler: 'view' }, 2, undefined],
      ] as const
    ).map(([name, fields, magnitude, command]) => ({
      name: `calls from the future ${name}`,
      snapshot: withFutureCalls(fields),
      findings: [
        {
          message: 'created-in-future' as const,
          severity: 'high' as const,
          magnitude,
          commands: [
            'restate-preflight check health/clocks-agree',
            ...(command === undefined ? [] : [command]),
          ],
        },
      ],
    })),
    {
      name: 'calls of a release that hang in all slots',
      snapshot: fillSlots(withRelease),
      findings: [{ message: 'none-start', severity: 'high', data: { beginning } }],
    },
    {
      name: 'an early outage, without the calls that have just begun to sleep',
      snapshot: withCart()
        .set(facts.invocations, invocations([hanging], { now }))
        .set(facts.callsWithoutSlot, [{ service: 'Cart', count: 55, oldestSeconds: 20 }])
        .set(
          facts.outcomes,
          outcomes([
            handlerOutcomes({ lastSuccessSeconds: 21, unmoved: [unmovedCalls({ maxIdleSeconds: 20 })] }),
          ]),
        )
        .set(facts.stalledCalls, [
          { ...idle, idleSeconds: 20 },
          { ...idle, idleSeconds: 20, isWaiting: true },
        ]),
      findings: [
        {
          message: 'none-start',
          targets: ['cluster'],
          severity: 'high',
          data: { running: '2 calls' },
          commands: [
            'restate invocations describe {example}',
            changing('pause', { ...stalled, withoutWaiting: true }),
            changing('kill', { ...stalled, withoutWaiting: true }),
          ],
        },
      ],
    },
    {
      name: 'only the calls that hang, next to others of their handler that work',
      snapshot: waitingFor(300, invocations([{ ...hanging, minIdleSeconds: 0 }], { now })).set(
        facts.stalledCalls,
        [
          idle,
          { ...idle, count: 1, isWaiting: true },
          { ...idle, since: '2026-01-01T00:00:17.000Z', idleSeconds: 3 },
        ],
      ),
      findings: [
        {
          message: 'some-wait',
          targets: ['cluster'],
          data: { running: '3 calls' },
          commands: [
            'restate invocations describe {example}',
            changing('pause', stalled),
            changing('kill', stalled),
          ],
        },
      ],
    },
    {
      name: 'calls that hang on an earlier deployment, without moving them to other code',
      snapshot: waitingFor(300, invocations([hanging], { now })).set(facts.stalledCalls, [pinned]),
      findings: [
        {
          message: 'none-start',
          targets: ['cluster'],
          severity: 'high',
          commands: [
            'restate invocations describe {example}',
            changing('pause', { ...stalled, places: [pinned] }),
            changing('kill', { ...stalled, places: [pinned] }),
          ],
        },
      ],
    },
    {
      name: 'calls that hang in all slots',
      snapshot: waitingFor(300, invocations([hanging])),
      findings: [
        {
          message: 'none-start',
          targets: ['cluster'],
          severity: 'high',
          magnitude: 55,
          data: { holders: ['Cart'], services: ['Mail'], deployments: ['dp_1'], age: '5 min' },
        },
      ],
    },
    {
      name: 'calls that hang while others complete',
      snapshot: waitingFor(300, { ...succeededAgo(1), open: [hanging] }),
      findings: [{ message: 'some-wait', targets: ['cluster'], severity: 'medium' }],
    },
    {
      name: 'calls that hang next to those of another handler that work',
      snapshot: waitingFor(
        300,
        invocations([hanging, { ...hanging, handler: 'view', minIdleSeconds: 0, maxIdleSeconds: 1 }]),
      ),
      findings: [{ message: 'some-wait', severity: 'medium' }],
    },
  ],
})
