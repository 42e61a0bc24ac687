import { some } from '@restate-preflight/engine/test/traffic'
import { fresh, old } from '../releases.ts'
import { error, invalid, limited, type Case } from './parts.ts'

/** Handlers with an entry under `outages`. */
export const limitCases: readonly Case[] = [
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
