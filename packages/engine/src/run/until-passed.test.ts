import { clusterBuilder } from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { sourceOf } from '../../test/runs.ts'
import { type Decide, done } from '../drive/decide.ts'
import { drive } from '../drive/drive.ts'
import type { RunResult } from './run-types.ts'
import { untilPassed } from './until-passed.ts'

/** An attempt whose gate fails for this reason, or passes without one. It reads a second time after `ms`. */
interface Attempt {
  readonly reason?: string
  readonly ms?: number
}

const decision =
  ({ reason, ms }: Attempt): Decide<RunResult> =>
  ({ startedMs, reads }, { isAborted }) => {
    const request = { needs: new Set<string>() }
    if (reads.length === 0) return { kind: 'read', request }
    if (reads.length === 1 && ms !== undefined && !isAborted)
      return { kind: 'read', request, atMs: startedMs + ms }
    const text = isAborted ? 'aborted' : reason
    const gate = { passed: text === undefined, reasons: text === undefined ? [] : [{ text }] }
    const report = {
      gate,
      checks: [],
      run: { aborted: isAborted },
      cluster: { lifecycle: { state: 'serving' } },
    }
    return done({ report } as unknown as RunResult)
  }

/** Performs the given attempts of at most 10 seconds in order. The time is the sum of all pauses. */
const waiting = async (attempts: readonly Attempt[], limitMs = Number.POSITIVE_INFINITY) => {
  const controller = new AbortController()
  const pauses: number[] = []
  const shown: [string | undefined, boolean][] = []
  let next = 0
  let nowMs = 0
  const { report } = await drive(
    untilPassed(() => decision(attempts[Math.min(next++, attempts.length - 1)] ?? {}), 10_000),
    {
      source: sourceOf(clusterBuilder()).source,
      signal: controller.signal,
      clock: {
        now: () => nowMs,
        random: () => 0.5,
        sleep: async (ms) => {
          pauses.push(ms)
          nowMs += ms
          if (nowMs >= limitMs) controller.abort('deadline')
        },
      },
      onProgress: ({ report, hasChanged }) => shown.push([report.gate.reasons[0]?.text, hasChanged]),
    },
  )
  return { passed: report.gate.passed, reason: report.gate.reasons[0]?.text, pauses, shown }
}

const down = { reason: 'a node is down' }
const other = { reason: 'another node is down' }

describe('waiting for a gate', () => {
  it('ends immediately if it passes', async () => {
    expect(await waiting([{}])).toMatchObject({ passed: true, pauses: [] })
  })

  it('ends with the first attempt that passes, and reports each change once', async () => {
    expect(await waiting([down, down, other, {}])).toMatchObject({
      passed: true,
      shown: [
        [down.reason, true],
        [down.reason, false],
        [other.reason, true],
      ],
    })
  })

  it('pauses longer while nothing changes, up to a limit', async () => {
    const { pauses } = await waiting([...Array.from({ length: 20 }, () => down), {}])
    expect(pauses).toEqual(pauses.toSorted((a, b) => a - b))
    expect(Math.max(...pauses)).toBe(5_000)
  })

  it.each([
    ['a pause', [down, other], 3_000, other.reason],
    ['an attempt', [down, { ms: 5_000 }], 3_000, down.reason],
    ['the first attempt', [{ ms: 5_000 }], 3_000, 'aborted'],
  ])(
    'ends with the last complete attempt if the deadline comes during %s',
    async (_, attempts, limitMs, reason) => {
      expect(await waiting(attempts, limitMs)).toMatchObject({ passed: false, reason })
    },
  )

  it('ends an attempt that needs too long, and starts the next one', async () => {
    expect(await waiting([{ ms: 15_000 }, { ms: 9_000 }])).toMatchObject({
      passed: true,
      shown: [['aborted', true]],
    })
  })
})
