import { facts } from '@restate-preflight/core'
import { lifecycleOf } from '@restate-preflight/core/host'
import { failingCalls } from '@restate-preflight/testkit'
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
const varied =
  (word: string) =>
  (index: number): Behavior =>
    index % 5 === 0 ? { error: `[500] ${word} ${index}` } : {}
/** Calls from two hours after the release on, and a read two minutes later. */
const later: typeof calls = (count, [from, to], how) => calls(count, [7_200 + from, 7_200 + to], how)
const hoursOld = { ageSeconds: 7_320 }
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
  [
    'three errors after 40 successes',
    [later(40, [0, 80]), later(3, [80, 120], error)],
    'all fail',
    'does-not-work',
    hoursOld,
  ],
  [
    'a fifth of errors in the first 40 calls',
    [old(100), fresh(40, some(1, 5, error))],
    'many fail',
    'does-worse',
  ],
  [
    'the first errors, hours after the release',
    [later(40, [0, 80]), later(20, [80, 120], some(1, 2, error))],
    'many fail',
    'does-not-work',
    hoursOld,
  ],
  [
    'an error that only an incident has had',
    [later(40, [-80, 0], some(7, 10, error)), later(20, [0, 40]), later(40, [40, 120], some(1, 10, error))],
    'new-error',
    'undecided',
    hoursOld,
  ],
  [
    'errors whose texts have always varied',
    [old(200, varied('old')), fresh(40, varied('new'))],
    '',
    'no-worse',
  ],
  [
    'refusals that have probably risen',
    [old(200, some(3, 10, invalid)), fresh(40, some(1, 2, invalid))],
    '',
    'undecided',
  ],
  [
    'refusals like those of a short burst',
    [old(100, (index) => ([50, 53, 56].includes(index) ? invalid : {})), fresh(30, some(1, 15, invalid))],
    '',
    'undecided',
  ],
  [
    'a caller that sends bad input, hours after the release',
    [later(200, [0, 60]), later(200, [60, 120], some(1, 4, invalid))],
    '',
    'undecided',
    hoursOld,
  ],
  ['a first revision that refuses every call', [fresh(20, invalid)], 'all fail', 'does-not-work'],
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
  ['timeouts that are new', [old(100), fresh(40, timeout)], 'few-succeed', 'undecided'],
  [
    'a first revision that limits every call',
    [fresh(40, { error: '[429] slow down' })],
    'few-succeed',
    'undecided',
  ],
  [
    'the only two calls of a handler, which are stuck in a queue',
    [fresh(2, { ...hang, open: 'behind-failure' }), busyView],
    '',
    'undecided',
  ],
  [
    'young retries among the first calls',
    [calls(40, [40, 55]), calls(20, [55, 60], some(1, 2, retry))],
    '',
    'undecided',
  ],
  ['two retried calls of a first revision', [fresh(10, some(1, 5, retry)), busyView], '', 'undecided'],
  [
    'first calls that poll, of which a few have ended',
    [calls(100, [35, 60], some(7, 10, poll))],
    '',
    'works',
  ],
  [
    'retries that a fix at the same address has not ended',
    [calls(200, [-900, -600]), old(20, { ...retry, deployment: 'dp_2' })],
    'all fail',
    'does-worse',
    { ageSeconds: 120 },
  ],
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
  ['a first revision whose calls mostly hang', [fresh(100, some(7, 10, hang))], 'few-end', 'undecided'],
  ['calls that hang after only five successes', [old(5), fresh(20, hang)], 'all are stuck', 'does-worse'],
  [
    'one slow call of a handler that had none',
    [old(40), fresh(25, (index) => (index === 10 ? { takes: 8 } : {}))],
    '',
    'undecided',
  ],
  [
    'a brief delay of the last calls',
    [later(200, [0, 60]), later(20, [60, 65], { takes: 3 })],
    '',
    'works',
    hoursOld,
  ],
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
  [
    'first calls that have waited for a key for ten minutes',
    [fresh(5, { ...hang, open: 'behind-call' })],
    'all are stuck',
    'does-not-work',
    { ageSeconds: 700 },
  ],
  [
    'calls that have reached their usual sleep',
    [old(100, { ...wait, takes: 40 }), calls(30, [30, 55], { ...wait, takes: 40 })],
    '',
    'no-worse',
  ],
  [
    'a person who answers later than usual',
    [calls(40, [-900, -300], { ...wait, takes: 120 }), fresh(40, wait)],
    '',
    'no-worse',
    { ageSeconds: 1_800 },
  ],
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
  [
    'a delay below the time that outages must last',
    [old(200), fresh(60, { takes: 8 })],
    '',
    'no-worse',
    limited({ seconds: 30 }),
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

it('shows the new error, although a usual one came last', () => {
  const usual = { error: '[500] out of stock' }
  const all = [old(200, some(1, 20, usual)), fresh(30, (index) => (index < 29 ? error : usual))]
  expect(lifecycleOf(released({ calls: all }).build()).outages).toMatchObject([{ seen: error.error }])
})

it.for([
  ['retrying', 3],
  ['paused', 1],
] as const)(
  'gives a fix the exit code for a queue behind an old call that is %s: %d',
  async ([status, exitCode]) => {
    const all = [
      calls(200, [-900, -600]),
      old(1, { ...hang, open: status }),
      fresh(20, { ...hang, open: 'behind-failure', deployment: null }),
    ]
    const cluster = released({ calls: all }).set(facts.failingCalls, [
      failingCalls({ status, deployment: null, failedOn: 'dp_1' }),
    ])
    expect(await verified([cluster], { forMs: 0 })).toMatchObject({ exitCode })
  },
)
