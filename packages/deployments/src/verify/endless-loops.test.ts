import { facts } from '@restate-preflight/core'
import type { CallGroup, CallPosition } from '@restate-preflight/core/model'
import { type Call, calls } from '@restate-preflight/engine/test/traffic'
import { expect, it } from 'vitest'
import { hang } from '../../test/agreement/parts.ts'
import { watched } from '../../test/releases.ts'

interface Loop {
  /** The times of its start and of its last progress, after the release. */
  readonly starts: number
  readonly stops?: number
  readonly kind?: CallPosition['kind']
}

const roundSeconds = 2

const observe = ({ starts, stops = Infinity, kind = 'timer' }: Loop, now: number): CallGroup => {
  const rounds = Math.floor((Math.min(now, stops) - starts) / roundSeconds)
  const idle = now - starts - rounds * roundSeconds
  const lastRound = { seconds: roundSeconds, ageSeconds: idle + roundSeconds }
  return {
    service: 'Cart',
    handler: 'loop',
    deployment: 'dp_2',
    // Restate 1.6 shows a call at a short timer as running.
    state: 'running',
    count: 3,
    started: [now - starts, now - starts],
    changed: [idle, idle],
    seconds: now - starts,
    position: {
      kind,
      ...(kind === 'timer' && { dueSeconds: roundSeconds - idle }),
      ...(rounds >= 2 && { lastRound }),
    },
  }
}

const earlier = (how: object): Call[] => calls(30, [-600, -100], { handler: 'loop', ...how })

it.for<readonly [string, number, readonly Loop[], (readonly Call[])?]>([
  ['were started again after the release', 0, [{ starts: 0.5 }]],
  ['go on after a restart in place', 0, [{ starts: -600 }]],
  ['spend their time in a step', 0, [{ starts: 0.5, kind: 'step' }]],
  ['hang in their first round', 3, [{ starts: 0.5, stops: 1, kind: 'step' }]],
  ['hang in their first round on the new code', 3, [{ starts: -599.5, stops: 1, kind: 'step' }]],
  ['have a timer that does not fire', 3, [{ starts: -599.5, stops: 1 }]],
  ['go on, while others hang', 3, [{ starts: 0.5 }, { starts: 0.5, stops: 1, kind: 'step' }]],
  ['go on, although the calls used to end', 1, [{ starts: 0.5 }], earlier({ takes: 4 })],
  ['go on, although the calls used to fail', 3, [{ starts: 0.5 }], earlier({ error: '[500] no price' })],
  ['go on, while other calls of an earlier release hang', 0, [{ starts: 0.5 }], earlier(hang)],
])('endless loops that %s give exit code %d', async ([, exitCode, loops, others = []]) => {
  const report = await watched([calls(1_460, [-600, 130]), others], {
    change: (cluster, now) =>
      cluster.change(facts.outcomes, (all) => ({
        ...all,
        groups: [...(all.groups ?? []), ...loops.map((loop) => observe(loop, now))],
      })),
  })
  expect(report.exitCode).toBe(exitCode)
})
