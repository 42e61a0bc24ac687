import { type Behavior, calls, some } from '@restate-preflight/engine/test/traffic'
import { fresh, old } from '../releases.ts'
import { type Case, error, hang, hoursOld, later, limited, retry, wait } from './parts.ts'

const hour = 3_600
const sleep: Behavior = { takes: 40, open: 'waiting', shows: { timerSeconds: 40 } }
const inTurn = (index: number): Behavior => ({ takes: 4 + index / 2, open: 'waiting' })
const moved = (resumed: 'waiting' | 'failed'): Behavior => ({
  ...retry,
  deployment: 'dp_2',
  shows: { resumed },
})
const cutOff: Behavior = {
  ...hang,
  deployment: null,
  shows: { error: { status: 500, code: 'RT0010', reason: 'stream error', kind: 99 } },
}
const worked = calls(200, [-900, -600])
const dayAndNight = (lastShare: number) =>
  [1, 15, 1, 15, 1, lastShare].map((share, index) =>
    later(1_000, [6 * hour * index, 6 * hour * (index + 1)], some(share, 100, error)),
  )

/** Ordinary workloads, each next to a fault that resembles it. */
export const ordinaryCases: readonly Case[] = [
  [
    'a quick smoke test before the real calls',
    [later(12, [-900, -899]), later(300, [-600, 120], { takes: 5 })],
    '',
    'works',
    hoursOld,
  ],
  [
    'unchanged code after such a start',
    [calls(20, [-900, -899]), calls(330, [-600, 60], { takes: 5 })],
    '',
    'no-worse',
  ],
  [
    'a long slowdown of a quick handler',
    [later(200, [-900, -600]), later(3_000, [-600, 120], { takes: 5 })],
    'all are slow',
    'does-not-work',
    hoursOld,
  ],
  [
    'errors that are more frequent every six hours',
    dayAndNight(15),
    '',
    'undecided',
    { ageSeconds: 35 * hour },
  ],
  [
    'far more errors than in those hours',
    dayAndNight(40),
    'many fail',
    'does-not-work',
    { ageSeconds: 35 * hour },
  ],
  ...[13, 30, 60].map((seconds): Case => [
    `an import behind a semaphore, after ${seconds} s`,
    [
      later(40, [-600, -60], { takes: 4 }),
      later(150, [120 - seconds, 121 - seconds], inTurn),
      later(30, [-60, 120], { takes: 4 }),
    ],
    '',
    'works',
    hoursOld,
  ]),
  [
    'an import whose semaphore is no longer released',
    [later(40, [-600, 0]), later(150, [60, 61], (index) => (index < 20 ? inTurn(index) : wait))],
    'all are stuck',
    'does-not-work',
    hoursOld,
  ],
  [
    'jobs that sleep for a rate limit',
    [later(100, [-600, 0]), later(60, [60, 120], sleep)],
    '',
    'works',
    hoursOld,
  ],
  [
    'jobs that sleep beyond their configured duration',
    [later(100, [-600, 0]), later(60, [60, 120], sleep)],
    'all are slow',
    'does-not-work',
    { ...hoursOld, ...limited({ durationSeconds: 10 }) },
  ],
  [
    'jobs that hang after their sleep',
    [later(100, [-600, 0]), later(60, [0, 120], { ...sleep, ...hang })],
    'all are stuck',
    'does-not-work',
    hoursOld,
  ],
  [
    'approvals that were answered in the morning',
    [
      later(100, [0, 8 * hour], { ...wait, takes: 600 }),
      later(40, [8 * hour, 18 * hour], (index) => ({ ...wait, takes: 12 * hour - 900 * index })),
    ],
    '',
    'works',
    { ageSeconds: 22 * hour + 600 },
  ],
  [
    'a few slow calls that succeed',
    [later(200, [-900, 0]), later(5, [0, 120], { takes: 8 })],
    'new-delay',
    'undecided',
    hoursOld,
  ],
  [
    'a nightly batch of heavier calls',
    [later(60, [-7_000, 0]), later(60, [0, 120], { takes: 6 })],
    'new-delay',
    'undecided',
    hoursOld,
  ],
  [
    'such a batch in which calls hang',
    [later(60, [-7_000, 0]), later(60, [0, 120], (index) => (index % 2 ? hang : { takes: 6 }))],
    'all are slow',
    'does-not-work',
    hoursOld,
  ],
  ['first calls whose streams break', [fresh(6, cutOff)], 'all fail', 'does-not-work'],
  [
    'long calls that run again after a broken stream',
    [old(40, { takes: 40 }), calls(6, [55, 56], cutOff)],
    '',
    'too-few-calls',
    { ageSeconds: 80 },
  ],
  [
    'a fix that frees no key',
    [
      worked,
      calls(1, [-100, -99], { ...hang, open: 'paused' }),
      calls(9, [-90, 0], { ...hang, open: 'behind-failure', deployment: null }),
    ],
    'all are stuck',
    'too-few-calls',
  ],
  [
    'moved calls that wait for their next attempt',
    [worked, old(20, moved('waiting'))],
    'all fail',
    'too-few-calls',
    { ageSeconds: 120 },
  ],
  [
    'moved calls that have failed again',
    [worked, old(20, moved('failed'))],
    'all fail',
    'undecided',
    { ageSeconds: 120 },
  ],
  [
    'moved calls after the first success',
    [worked, old(20, moved('waiting')), fresh(1)],
    '',
    'too-few-calls',
    { ageSeconds: 120 },
  ],
  [
    'a fix that fails less than the revision before',
    [worked, old(100, retry), fresh(60, some(1, 2, error))],
    'many fail',
    'does-not-work',
  ],
]
