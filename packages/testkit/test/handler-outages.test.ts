import { facts } from '@restate-preflight/core'
import { lifecycleOf } from '@restate-preflight/core/host'
import type {
  FailingCalls,
  Handler,
  HandlerOutcomes,
  OpenCalls,
  OutageLimit,
} from '@restate-preflight/core/model'
import { describe, expect, it } from 'vitest'
import {
  clusterBuilder,
  deployment,
  failedInARow,
  failingCalls,
  handler,
  handlerOutcomes,
  invocations,
  openCalls,
  outcomes,
  service,
  testTime,
  unmovedCalls,
} from '../src/index.ts'

interface Seen {
  readonly ended?: readonly Partial<HandlerOutcomes>[]
  readonly failing?: readonly Partial<FailingCalls>[]
  readonly open?: readonly Partial<OpenCalls>[]
  readonly limits?: readonly OutageLimit[]
  /** The age of `dp_1`, which is revision 8 of Cart. Default: a day. */
  readonly deployedSeconds?: number
  readonly retention?: string
  readonly ofHandler?: Partial<Handler>
}

const outagesOf = ({
  ended = [],
  failing = [],
  open = [],
  limits = [],
  deployedSeconds = 86_400,
  retention = '1d',
  ofHandler = {},
}: Seen) => {
  const handlers = ended.map((fields) => handlerOutcomes(fields))
  const successes = handlers.flatMap(({ lastSuccessSeconds }) => lastSuccessSeconds ?? [])
  const succeeded = successes.length === 0 ? [] : [{ service: 'Cart', lastSeconds: Math.min(...successes) }]
  const createdAt = new Date(Date.parse(testTime) - deployedSeconds * 1_000).toISOString()
  const snapshot = clusterBuilder()
    .set(facts.deployments, [deployment({ id: 'dp_0' }), deployment({ createdAt })])
    .set(facts.services, [
      service({ revision: 8, journalRetention: retention, handlers: [handler(ofHandler)] }),
    ])
    .set(
      facts.invocations,
      invocations(
        open.map((fields) => openCalls(fields)),
        { succeeded },
      ),
    )
    .set(facts.outcomes, outcomes(handlers))
    .set(
      facts.failingCalls,
      failing.map((fields) => failingCalls(fields)),
    )
    .set(facts.outageLimits, limits)
    .build()
  return lifecycleOf(snapshot).outages.filter((outage) => outage.kind === 'handler')
}

/** `add retried 12 s`, with `young` if it has not lasted. */
const brief = (seen: Seen): readonly string[] =>
  outagesOf(seen).map(
    ({ handler: name, because, seconds, hasLasted }) =>
      `${name} ${because} ${seconds} s${hasLasted ? '' : ' young'}`,
  )

const none = { succeeded: 0, failed: 0, cancelled: 0 }
const quiet = { lastSuccessSeconds: 61 }
const retried = { count: 3, oldestSeconds: 60 }
const refused = { code: 'RT0010', deployment: null, oldestSeconds: 12 }
/** All 1,000 successes took from 30 s to 2 min. */
const slow = { slowSuccesses: [1_000, 1_000, 1_000, 0, 0, 0, 0] }
const aThirdFails = (inARow: number) => ({
  ...quiet,
  retained: { succeeded: 200, failed: 100 + inARow, cancelled: 0 },
  failedInARow: failedInARow({ count: inARow }),
})
const stuck = (fields: Parameters<typeof unmovedCalls>[0]) => ({ unmoved: [unmovedCalls(fields)] })

describe('an outage of a handler in the sums of an earlier release', () => {
  it.each<[string, Seen, string]>([
    ['retries since the last success', { ended: [quiet], failing: [retried] }, 'add retried 60 s'],
    [
      'a handler with its own retention',
      { ended: [quiet], failing: [retried], retention: '0s', ofHandler: { journalRetention: '1h' } },
      'add retried 60 s',
    ],
    ['paused calls', { ended: [quiet], failing: [{ ...retried, status: 'paused' }] }, 'add retried 60 s'],
    [
      'one handler, while another one works',
      { ended: [quiet, { handler: 'view' }], failing: [retried] },
      'add retried 60 s',
    ],
    ['one call that does not reach the service', { ended: [quiet], failing: [refused] }, 'add retried 12 s'],
    [
      'the same, a moment after the registration',
      { failing: [refused], deployedSeconds: 11.97 },
      'add retried 12 s',
    ],
    [
      'the same, after 5 s',
      { ended: [quiet], failing: [{ ...refused, oldestSeconds: 5 }] },
      'add retried 5 s young',
    ],
    [
      'more failing calls than the newest 20',
      {
        ended: [quiet],
        failing: [{ count: 500, oldestSeconds: 60, newestSeconds: Array<number>(20).fill(0.1) }],
      },
      'add retried 60 s',
    ],
    [
      'a new deployment, while long calls of the old one succeed',
      { ended: [{ deployment: 'dp_0' }], failing: [retried], deployedSeconds: 70 },
      'add retried 60 s',
    ],
    [
      'terminal errors',
      { ended: [{ ...quiet, failedInARow: failedInARow({ count: 3 }) }] },
      'add failed 60 s',
    ],
    [
      'terminal errors a moment after the registration',
      {
        ended: [{ ...quiet, failedInARow: failedInARow({ firstSeconds: 60, lastSeconds: 60 }) }],
        deployedSeconds: 59.97,
      },
      'add failed 60 s',
    ],
    [
      'calls that are killed before they are pinned',
      {
        ended: [quiet, { deployment: null, retained: { ...none, failed: 20 }, failedInARow: failedInARow() }],
      },
      'add failed 60 s',
    ],
    ['14 consecutive errors where a third is usual', { ended: [aThirdFails(14)] }, 'add failed 60 s'],
    [
      '14 errors without any success',
      { ended: [{ retained: { ...none, failed: 14 }, failedInARow: failedInARow({ count: 14 }) }] },
      'add failed 60 s',
    ],
    [
      'an hourly call that has failed three times',
      {
        ended: [
          {
            lastSuccessSeconds: 14_000,
            failedInARow: failedInARow({ count: 3, firstSeconds: 10_000, lastSeconds: 2_800 }),
          },
        ],
      },
      'add failed 10000 s',
    ],
    ['attempts that never end', { ended: [{ ...quiet, ...stuck({}) }] }, 'add unmoved 60 s'],
    [
      'the same, after 3 s',
      { ended: [{ lastSuccessSeconds: 3, ...stuck({ maxIdleSeconds: 3 }) }] },
      'add unmoved 3 s young',
    ],
    [
      'a queue whose head waits',
      { ended: [{ ...quiet, ...stuck({ state: 'behind-call' }) }] },
      'add unmoved 60 s',
    ],
    [
      'a first queue behind a paused call',
      { ended: [{ retained: none, ...stuck({ state: 'behind-failure' }) }] },
      'add unmoved 60 s',
    ],
    [
      'first calls that never start',
      { ended: [{ retained: none, ...stuck({ state: 'unstarted' }) }] },
      'add unmoved 60 s',
    ],
    [
      'long steps that take far longer than before',
      { ended: [{ ...slow, lastSuccessSeconds: 130, ...stuck({ maxIdleSeconds: 130 }) }] },
      'add unmoved 130 s',
    ],
    [
      'polling that takes far longer than before',
      {
        ended: [{ ...slow, lastSuccessSeconds: 300 }],
        failing: [{ count: 3, oldestSeconds: 250, isPolling: true }],
      },
      'add retried 250 s',
    ],
    [
      'a third of the calls, which keep failing',
      {
        ended: [{ lately: { succeeded: 20, retried: 10 } }],
        failing: [{ count: 30, oldestSeconds: 60, newestSeconds: [2, 4, 6] }],
      },
      'add partly-retried 60 s',
    ],
    [
      'a queue behind a failing call, until a call succeeds on the fix',
      {
        ended: [{ ...quiet, ...stuck({ state: 'behind-failure' }) }],
        failing: [{ ...refused, failedOn: 'dp_0' }],
        deployedSeconds: 30,
      },
      'add unmoved 60 s',
    ],
    [
      'errors of the old deployment, until a call succeeds on the fix',
      { failing: [{ ...refused, count: 3 }], deployedSeconds: 5 },
      'add retried 12 s',
    ],
  ])('is found for %s', (_, seen, expected) => {
    expect(brief(seen)).toEqual([expected])
  })

  it.each<[string, Seen]>([
    ['two failing calls', { ended: [quiet], failing: [{ ...retried, count: 2 }] }],
    ['failures before the last success', { ended: [{}], failing: [retried] }],
    [
      'calls that an operator has paused',
      { failing: [{ ...retried, status: 'paused', code: null, reason: null }] },
    ],
    [
      'a broken stream while the service answers',
      { ended: [quiet, { handler: 'view' }], failing: [refused] },
    ],
    [
      'calls without a pin whose error an old deployment has caused',
      { failing: [{ ...refused, count: 3, oldestSeconds: 600, failedOn: 'dp_0' }], deployedSeconds: 120 },
    ],
    ['failures on an old deployment', { failing: [{ ...retried, deployment: 'dp_0' }] }],
    [
      'terminal errors before the fix',
      {
        ended: [
          {
            deployment: null,
            retained: { ...none, failed: 20 },
            failedInARow: failedInARow({ lastSeconds: 9 }),
          },
        ],
        deployedSeconds: 5,
      },
    ],
    ['a service that retains no successes', { failing: [retried], retention: '0s' }],
    ['a handler that retains no successes', { failing: [retried], ofHandler: { journalRetention: '0s' } }],
    ['first calls that poll', { failing: [{ ...retried, isPolling: true }] }],
    [
      'polling as long as before',
      { ended: [{ ...slow, ...quiet }], failing: [{ ...retried, isPolling: true }] },
    ],
    ['failures while other calls reach their wait', { failing: [retried], open: [{ minIdleSeconds: 5 }] }],
    ['eight errors in a row where a third is usual', { ended: [aThirdFails(8)] }],
    ['cancellations', { ended: [{ ...quiet, retained: { succeeded: 10, failed: 0, cancelled: 500 } }] }],
    [
      'a burst of errors long ago',
      {
        ended: [
          {
            lastSuccessSeconds: 2_000,
            failedInARow: failedInARow({ firstSeconds: 1_010, lastSeconds: 1_000 }),
          },
        ],
      },
    ],
    [
      'first steps of two minutes',
      { ended: [{ retained: none, ...stuck({ count: 400, maxIdleSeconds: 119 }) }] },
    ],
    [
      'steps as long as before',
      { ended: [{ ...slow, lastSuccessSeconds: 100, ...stuck({ count: 50, maxIdleSeconds: 100 }) }] },
    ],
    [
      'a first queue behind a long step',
      { ended: [{ retained: none, ...stuck({ state: 'behind-call', count: 400 }) }] },
    ],
    [
      'first calls that wait for a slot',
      {
        ended: [{ retained: none, ...stuck({ state: 'unstarted' }) }],
        open: [{ status: 'running', service: 'Mail' }],
      },
    ],
    [
      'a key that was stuck before the last success',
      { ended: [{ ...quiet, ...stuck({ state: 'behind-failure', maxIdleSeconds: 3_000 }) }] },
    ],
    [
      'calls that wait for their next attempt after a recovery',
      {
        ended: [{ lately: { succeeded: 20, retried: 10 } }],
        failing: [{ count: 30, oldestSeconds: 60, newestSeconds: [15] }],
      },
    ],
    [
      'a few bad inputs among many calls',
      {
        ended: [{ lately: { succeeded: 200, retried: 10 } }],
        failing: [{ count: 30, oldestSeconds: 60, newestSeconds: [2] }],
      },
    ],
  ])('is not found for %s', (_, seen) => {
    expect(brief(seen)).toEqual([])
  })

  it('is found for each handler if no call of their service succeeds', () => {
    const failing = ['add', 'view', 'pay'].map((handler) => ({ handler, oldestSeconds: 60 }))
    expect(brief({ failing })).toEqual(['add retried 60 s', 'view retried 60 s', 'pay retried 60 s'])
  })

  it('names the revision with which it began', () => {
    const before = { deployment: 'dp_0', lastSuccessSeconds: 71 }
    expect(
      outagesOf({ ended: [before], failing: [{ ...retried, queued: 200 }], deployedSeconds: 70 }),
    ).toMatchObject([
      { problem: 'all calls to Cart/add fail', calls: 203, release: { revision: 8, ageSeconds: 70 } },
    ])
    expect(outagesOf({ ended: [before, quiet], failing: [retried] })).toMatchObject([{ release: null }])
  })

  it('names the node on which all failing calls run', () => {
    const on = (partitionKeys: readonly string[]) =>
      outagesOf({
        ended: [{ lately: { succeeded: 20, retried: 10 } }],
        failing: [{ count: 30, newestSeconds: [2], partitionKeys }],
      })[0]?.nodes
    expect(on(['1', '2', '3', '4', '5'])).toEqual(['N1'])
    expect(on(['1', '2', '3', '4', String(2n ** 63n + 1n)])).toEqual([])
  })

  const all = { service: null, handler: null }
  const ofCart = { service: 'Cart', handler: null }
  const ofAdd = { service: 'Cart', handler: 'add' }

  it.each<[string, readonly OutageLimit[], readonly string[]]>([
    ['a longer time', [{ ...ofAdd, seconds: 61 }], []],
    ['more calls', [{ ...ofCart, calls: 4 }], []],
    ['off', [{ ...all, isOff: true }], []],
    ['another handler', [{ ...ofAdd, handler: 'view', isOff: true }], ['add retried 60 s']],
    [
      'the handler before its service',
      [
        { ...ofCart, isOff: true },
        { ...ofAdd, seconds: 30 },
      ],
      ['add retried 60 s'],
    ],
    [
      'each value from the nearest entry',
      [
        { ...all, calls: 4 },
        { ...ofAdd, seconds: 30 },
      ],
      [],
    ],
  ])('follows the limits: %s', (_, limits, expected) => {
    expect(brief({ ended: [quiet], failing: [retried], limits })).toEqual(expected)
  })
})
