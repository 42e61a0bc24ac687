import { calls, some } from '@restate-preflight/engine/test/traffic'
import { fresh, old } from '../releases.ts'
import { invalid, limited, type Case } from './parts.ts'

const full = { error: '[429] slow down' }
const slowly = { ...invalid, takes: 8 }
const expected = limited({ codes: [400] })

/** Handlers that refuse some calls on purpose. */
export const refusalCases: readonly Case[] = [
  [
    'a limiter that now refuses every call',
    [old(200, some(1, 20, full)), fresh(60, full)],
    'few-succeed',
    'undecided',
  ],
  [
    'a limiter that now refuses most calls',
    [old(200, some(1, 20, full)), fresh(60, some(9, 10, full))],
    '',
    'undecided',
  ],
  [
    'a release during a peak that a limiter refuses',
    [calls(900, [-3_000, -600]), old(600, some(1, 2, full)), fresh(60, some(1, 2, full))],
    '',
    'no-worse',
  ],
  [
    'refusals that have become slow',
    [old(200, some(1, 2, invalid)), fresh(60, some(1, 2, slowly))],
    'many are slow',
    'does-worse',
  ],
  [
    'expected refusals that have become slow',
    [old(200, some(1, 2, invalid)), fresh(60, some(1, 2, slowly))],
    'many are slow',
    'does-worse',
    expected,
  ],
  [
    'such refusals, of which one arrived a moment before the release',
    [
      old(100, some(1, 20, invalid)),
      calls(1, [-0.02, 0], { ...slowly, deployment: 'dp_2' }),
      fresh(60, some(1, 2, slowly)),
    ],
    'many are slow',
    'does-worse',
    expected,
  ],
  [
    'such refusals, of which one was slow in the past',
    [old(200, some(1, 2, invalid)), old(1, slowly), fresh(60, some(1, 2, slowly))],
    'many are slow',
    'does-worse',
    expected,
  ],
  [
    'expected refusals of which a few were always slow',
    [calls(1_320, [-600, 60], (index) => (index % 40 === 0 ? slowly : some(1, 2, invalid)(index)))],
    '',
    'no-worse',
    expected,
  ],
  [
    'refusals that were always slow',
    [calls(1_500, [-600, 0], some(1, 4, slowly)), fresh(150, some(1, 4, slowly))],
    '',
    'no-worse',
  ],
  [
    'a long poll with an expected code',
    [old(100, some(1, 20, slowly)), fresh(40, slowly)],
    '',
    'no-worse',
    expected,
  ],
]
