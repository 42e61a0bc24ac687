import { describe, expect, it } from 'vitest'
import { aged, sourceOf, testClock } from '../../test/runs.ts'
import { type Decide, done } from './decide.ts'
import { drive } from './drive.ts'
import { repeatUntil, type Repetition } from './repeat-until.ts'

const request = { needs: new Set<string>() }

const readingOnce =
  (result: number): Decide<number> =>
  ({ reads }) =>
    reads.length === 0 ? { kind: 'read', request } : done(result)

/** Counts to 4, and returns when each attempt has ended on the simulated clock. */
const count = async (changes: Partial<Repetition<number, number>>) => {
  const clock = { ...testClock().clock, random: () => 0.5 }
  const startedMs = clock.now()
  const endsMs: number[] = []
  const decide = repeatUntil<number, number>({
    attempt: (previous) => readingOnce((previous?.result ?? 0) + 1),
    isDone: (result) => result === 4,
    progressOf: () => clock.now() - startedMs,
    ...changes,
    untilMs: startedMs + (changes.untilMs ?? Infinity),
  })
  const result = await drive(decide, {
    source: sourceOf(aged(1)).source,
    clock,
    signal: new AbortController().signal,
    onProgress: (ms) => endsMs.push(ms),
  })
  return { result, endsMs: [...endsMs, clock.now() - startedMs] }
}

describe('repeatUntil', () => {
  it('pauses longer after each attempt', async () => {
    expect(await count({})).toEqual({ result: 4, endsMs: [0, 250, 625, 1_188] })
  })

  it('returns to short pauses after a change', async () => {
    expect(await count({ stateOf: (result) => result > 2 })).toEqual({
      result: 4,
      endsMs: [0, 250, 625, 875],
    })
  })

  it('starts the last attempt when the time is over', async () => {
    expect(await count({ untilMs: 300 })).toEqual({ result: 3, endsMs: [0, 250, 300] })
  })

  it('also repeats an attempt that hands over to another decision', async () => {
    const { result } = await count({
      attempt:
        (previous) =>
        ({ reads }) => ({
          kind: 'read',
          request,
          handOver: reads.length === 0 ? undefined : readingOnce((previous?.result ?? 0) + 1),
        }),
    })
    expect(result).toBe(4)
  })
})
