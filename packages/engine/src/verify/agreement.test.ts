import { lifecycleOf } from '@restate-preflight/core/host'
import { expect, it } from 'vitest'
import { busyView, fresh, old, released, type Scene, verified } from '../../test/releases.ts'
import { type Behavior, calls, some } from '../../test/traffic.ts'

const error = { error: '[500] no price' }
const invalid = { error: '[400] invalid' }
const timeout = { error: '[408] timeout', takes: 20 }
const hang = { takes: Infinity }
const retry: Behavior = { takes: Infinity, open: 'retrying' }
const poll: Behavior = { takes: 20, open: 'retrying' }
const wait: Behavior = { takes: Infinity, open: 'waiting' }
const queue =
  (step: number) =>
  (index: number): Behavior => ({ takes: 0.5 + index * step, open: 'behind-call' })
const limited = (limit: object) => ({ limits: [{ service: 'Cart', handler: null, ...limit }] })

/** The calls, the outage or doubt that `check` has, and the rule of `verify`. The release is 60 s old. */
const cases: readonly (readonly [string, Scene['calls'], string, string, Partial<Scene>?])[] = [
  ['successes', [old(900), fresh(20)], '', 'no-worse'],
  ['too few calls', [old(900), fresh(19)], '', 'too-few-calls'],
  ['no calls', [], '', 'too-few-calls'],
  [
    'a fifth of errors, as before',
    [old(1_000, some(1, 5, error)), fresh(30, some(7, 30, error))],
    '',
    'no-worse',
  ],
  [
    'a third of errors, as before a lucky streak',
    [old(300, (index) => (index < 275 ? some(1, 3, error)(index) : {})), fresh(60, some(2, 5, error))],
    'new-error',
    'undecided',
  ],
  [
    'errors as before, and then six in a row',
    [
      old(100, some(3, 20, error)),
      calls(24, [0, 5], (index) => (index < 18 ? some(1, 6, error)(index) : error)),
    ],
    'few-succeed',
    'undecided',
    { ageSeconds: 5 },
  ],
  ['a first revision with some errors', [fresh(20, some(1, 4, error))], '', 'works'],
  ['two errors in three calls', [old(200), fresh(90, some(2, 3, error))], 'many fail', 'does-worse'],
  ['nine errors in ten calls', [old(200), fresh(100, some(9, 10, error))], 'many fail', 'does-worse'],
  [
    'a small rise with many calls',
    [old(5_000, some(1, 100, error)), fresh(1_000, some(1, 20, error))],
    'many fail',
    'does-worse',
  ],
  [
    'one success among 650 errors',
    [old(100), fresh(651, (index) => (index === 600 ? {} : error))],
    'many fail',
    'does-worse',
  ],
  ['three errors', [old(900), fresh(3, error)], 'all fail', 'does-worse'],
  [
    'errors without a pin',
    [old(900), fresh(40, some(1, 4, { ...error, deployment: null }))],
    'many fail',
    'does-worse',
  ],
  [
    'errors after a forced registration',
    [old(900, { deployment: 'dp_2' }), fresh(5, error)],
    'all fail',
    'does-worse',
  ],
  [
    'failed code that is registered again',
    [calls(200, [-900, -600]), old(100, some(1, 3, error)), fresh(60, some(1, 3, error))],
    'many fail',
    'does-not-work',
  ],
  ['a handler that has never worked', [old(900, error), fresh(40, error)], 'all fail', 'does-not-work'],
  ['a first revision that mostly fails', [fresh(47, some(42, 47, error))], 'many fail', 'does-not-work'],
  ['a quiet handler that has only failed', [old(4), fresh(2, error), busyView], 'new-error', 'undecided'],
  ['a new error in a smoke test', [old(20), fresh(20, some(3, 20, error))], 'new-error', 'undecided'],
  ['the only call of a handler, which is retried', [fresh(1, retry), busyView], 'few-succeed', 'undecided'],
  [
    'the quick errors of a slow handler',
    [
      old(900, (index) => (index % 10 === 0 ? error : { takes: 100 })),
      fresh(80, (index) => (index % 10 === 0 ? error : { takes: 100 })),
    ],
    'few-succeed',
    'undecided',
  ],
  [
    'errors of a quiet handler that had a short incident',
    [old(38, (index) => ([13, 15, 17].includes(index) ? error : {})), fresh(25, some(6, 25, error))],
    '',
    'undecided',
  ],
  [
    'hangs after a short incident of the same release',
    [
      fresh(98, (index) =>
        index >= 76 ? some(3, 5, hang)(index) : [25, 26, 28, 29, 33, 34].includes(index) ? { takes: 6 } : {},
      ),
    ],
    'many are stuck',
    'does-not-work',
  ],
  [
    'slow calls of a quiet handler that had a short incident',
    [
      old(38, (index) => ([12, 15, 18].includes(index) ? { takes: 8 } : {})),
      fresh(14, some(1, 2, { takes: 8 })),
    ],
    'new-delay',
    'undecided',
  ],
  ['an incident that is over', [calls(200, [-900, -600]), old(300, error), fresh(30)], '', 'no-worse'],
  [
    'one bad input, three times',
    [old(20), fresh(23, (index) => (index < 20 ? {} : invalid))],
    '',
    'undecided',
  ],
  ['400 for every call', [old(200), fresh(20, invalid)], 'all fail', 'does-worse'],
  [
    'a limiter that refuses most calls',
    [
      old(900, some(81, 100, { error: '[429] slow down' })),
      fresh(100, some(81, 100, { error: '[429] slow down' })),
    ],
    '',
    'no-worse',
  ],
  [
    'a long poll while nothing is published',
    [old(100, some(1, 20, timeout)), fresh(40, timeout)],
    '',
    'no-worse',
  ],
  ['timeouts that are new', [old(100), fresh(40, timeout)], '', 'undecided'],
  ['retries of a new handler', [fresh(28, retry)], 'all fail', 'does-not-work'],
  ['retries of a quarter of the calls', [old(900), fresh(40, some(1, 4, retry))], 'many fail', 'does-worse'],
  [
    'retries that have just begun',
    [old(900), calls(10, [58.5, 59.5], retry), busyView],
    'all fail so far',
    'undecided',
  ],
  ['calls that are paused', [old(900), fresh(4, { ...hang, open: 'paused' })], 'all fail', 'does-worse'],
  [
    'polling of half of the calls, as before',
    [old(200, some(1, 2, poll)), fresh(60, some(1, 2, poll))],
    '',
    'no-worse',
  ],
  [
    'first calls that poll with a code of their own',
    [fresh(9, { ...retry, error: '[425] not ready' })],
    '',
    'too-few-calls',
  ],
  [
    'retries like those of an earlier incident',
    [
      calls(200, [-900, -600]),
      calls(100, [-600, -500], { ...poll, takes: 200 }),
      calls(50, [-100, 0]),
      fresh(20, retry),
    ],
    'all fail',
    'does-worse',
  ],
  [
    'a fix, while calls still have the old error',
    [calls(900, [-900, -600]), old(50, retry), fresh(30)],
    '',
    'no-worse',
  ],
  ['a few calls that hang', [old(20), fresh(15, some(1, 5, hang))], 'new-delay', 'undecided'],
  [
    'polling, although the first calls needed no retry',
    [old(50, (index) => (index < 5 ? { takes: 20 } : poll)), fresh(60, poll)],
    '',
    'no-worse',
  ],
  [
    'a standing queue that a slow sender has filled',
    [
      calls(3, [0, 2]),
      calls(400, [3, 9], queue(1)),
      calls(25, [10, 60], { takes: 400, open: 'behind-call' }),
    ],
    '',
    'works',
  ],
  ['first calls that get no answer', [fresh(6, { ...hang, deployment: null })], 'few-end', 'undecided'],
  [
    'retries of a quiet handler after a short incident',
    [
      calls(37, [-75, 0], (index) => (index > 11 && index < 17 ? { ...poll, takes: 40 - 2 * index } : {})),
      fresh(30, some(1, 5, { ...poll, takes: 45 })),
    ],
    'many fail',
    'does-worse',
  ],
  [
    'a moving queue whose next call is about to start',
    [old(20), calls(10, [1, 1.1], { takes: 100, open: 'behind-failure' })],
    '',
    'undecided',
  ],
  [
    'a first revision that fails half of its calls',
    [fresh(60, some(1, 2, error))],
    'few-succeed',
    'undecided',
  ],
  ['calls that hang', [old(900), fresh(30, hang), busyView], 'all are stuck', 'does-worse'],
  ['four of five calls that hang', [old(200), fresh(250, some(4, 5, hang))], 'many are stuck', 'does-worse'],
  [
    'calls that are too young to be late',
    [old(900), calls(60, [59, 60], some(1, 3, hang))],
    '',
    'too-few-calls',
  ],
  ['an instant handler that takes 8 s', [old(200), fresh(60, { takes: 8 })], 'all are slow', 'does-worse'],
  ['the same in a smoke test', [old(200), calls(20, [1, 1.1], { takes: 8 })], 'all are slow', 'does-worse'],
  ['an instant handler that takes 1 s', [old(200), fresh(60, { takes: 1 })], '', 'no-worse'],
  [
    'long steps, as before',
    [old(900, some(1, 5, { takes: 50 })), fresh(60, some(1, 5, { takes: 50 }))],
    '',
    'no-worse',
  ],
  ['a backlog that grows', [old(200), fresh(240, queue(0.25))], 'all are slow', 'does-worse'],
  ['a long queue that moves', [calls(400, [1, 3], queue(0.25))], '', 'works'],
  [
    'a standing queue',
    [calls(40, [0, 0.1], queue(0.25)), fresh(240, { takes: 10, open: 'waiting' })],
    '',
    'works',
  ],
  ['first calls that wait for a slot', [fresh(79, { ...hang, open: 'unstarted' })], 'few-end', 'undecided'],
  ['calls that wait for a person, as before', [old(40, wait), fresh(40, wait)], '', 'no-worse'],
  ['a workflow that fails before its wait', [old(40, wait), fresh(40, retry)], 'all fail', 'does-worse'],
  [
    'a workflow that hangs before its wait',
    [old(40, wait), fresh(40, { ...hang, open: 'in-step' }), busyView],
    '',
    'undecided',
  ],
  ['a quick handler whose calls now wait', [old(200), fresh(40, wait)], 'all are stuck', 'does-worse'],
  ['retries without a retention', [fresh(5, retry)], '', 'too-few-calls', { journalRetention: '0s' }],
  ['an expected code', [old(200), fresh(40, invalid)], '', 'no-worse', limited({ codes: [400] })],
  [
    'a share that is allowed',
    [old(200), fresh(90, some(1, 3, error))],
    '',
    'no-worse',
    limited({ failingShare: 0.4 }),
  ],
  [
    'a usual share that is not allowed',
    [old(200, some(1, 3, error)), fresh(90, some(1, 3, error))],
    'many fail',
    'does-not-work',
    limited({ failingShare: 0.05 }),
  ],
  [
    'a duration that is allowed',
    [old(200), fresh(60, { takes: 8 })],
    '',
    'no-worse',
    limited({ durationSeconds: 10 }),
  ],
  [
    'a duration that is not allowed',
    [fresh(60, { takes: 8 })],
    'all are slow',
    'does-not-work',
    limited({ durationSeconds: 5 }),
  ],
  ['a handler whose outages are off', [old(200), fresh(40, error)], '', 'no-worse', limited({ isOff: true })],
]

it.for(cases)('check and verify agree on %s', async ([, all, ofCheck, rule, fields]) => {
  const cluster = released({ calls: all, ...fields })
  const { outages, doubts = [] } = lifecycleOf(cluster.build())
  const found = [
    ...outages.map(
      (outage) =>
        outage.problem.replace('calls to Cart/add ', '') +
        ('hasLasted' in outage && !outage.hasLasted ? ' so far' : ''),
    ),
    ...doubts.map(({ because }) => because),
  ]
  expect([found.join(), (await verified([cluster], { forMs: 0 })).rule]).toEqual([ofCheck, rule])
})

it.for([hang, retry, error])('does not pass after 14 calls with %o and 8 successes', async (fault) => {
  const since = calls(22, [0, 11], (index) => (index < 14 ? fault : {}))
  const cluster = released({ calls: [old(300, some(1, 50, error)), since], ageSeconds: 11 })
  expect((await verified([cluster], { forMs: 0 })).rule).toBe('undecided')
})

it('names the key that a backlog waits for', () => {
  expect(lifecycleOf(released({ calls: [old(200), fresh(240, queue(0.25))] }).build()).outages).toMatchObject(
    [{ seen: expect.stringContaining('Calls wait for the key "main" of Cart'), release: { revision: 8 } }],
  )
})

it('does not blame a fix for an outage that is older', () => {
  const all = [calls(200, [-900, -600]), old(300, error), fresh(30, error)]
  expect(lifecycleOf(released({ calls: all }).build()).outages).toMatchObject([
    { release: null, seconds: 659 },
  ])
})
