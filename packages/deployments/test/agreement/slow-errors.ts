import { calls, some } from '@restate-preflight/engine/test/traffic'
import { error, hoursOld, later, type Case } from './parts.ts'

/** Calls that end with a server error long after they began. */
export const slowErrorCases: readonly Case[] = [
  [
    'a steady share of timeouts, which the first seconds of a release lack',
    [calls(3_300, [-600, 60], some(1, 5, { ...error, takes: 15 }))],
    '',
    'no-worse',
  ],
  [
    'such timeouts after the traffic has ended',
    [later(300, [0, 60], some(1, 5, { ...error, takes: 15 }))],
    '',
    'works',
    hoursOld,
  ],
  [
    'a steady share of rejections that take longer than approvals',
    [calls(4_800, [-1_200, 400], (index) => (index % 4 === 0 ? { ...error, takes: 200 } : { takes: 100 }))],
    '',
    'no-worse',
    { ageSeconds: 400 },
  ],
  [
    'workflows of very different lengths whose last step has begun to fail',
    [
      later(700, [-7_000, 0], (index) => {
        const takes = index < 20 ? 30 : 100 + ((index * 733) % 3_000)
        return { takes, open: 'waiting', ...(10 * index + takes > 7_020 && error) }
      }),
    ],
    'all fail',
    'does-not-work',
    hoursOld,
  ],
  [
    'new errors of slow calls, of which one came a little earlier',
    [
      later(3_000, [-2_000, 120], (index) =>
        index > 2_200 && index % 3 === 0 ? { ...error, takes: index === 2_400 ? 110 : 250 } : { takes: 100 },
      ),
    ],
    'many fail',
    'does-not-work',
    hoursOld,
  ],
]
