import { expect, it, onTestFinished, vi } from 'vitest'
import type { AdminClient } from './admin-client.ts'
import { owedMs, restMs, withBudget } from './query-budget.ts'

it('owes four times as long as the queries of a read took, also if they failed', async () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const query = async (sql: string) => {
    vi.advanceTimersByTime(1_000)
    if (sql === 'too large') throw new Error('timed out')
    return []
  }
  const client = withBudget({ url: 'http://busy:9070', query } as unknown as AdminClient)
  const { signal } = new AbortController()
  await client.query('counts', signal)
  await expect(client.query('too large', signal)).rejects.toThrow('timed out')
  expect([owedMs('http://busy:9070'), owedMs('http://other:9070')]).toEqual([8_000, 0])
})

it('lets a second read follow at once, and keeps a loop to a fifth of the time', async () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const url = 'http://loop:9070'
  const query = async () => {
    vi.advanceTimersByTime(1_000)
    return []
  }
  const rests = []
  while (rests.length < 6) {
    rests.push(restMs(url))
    vi.advanceTimersByTime(restMs(url))
    await withBudget({ url, query } as unknown as AdminClient).query('counts', new AbortController().signal)
  }
  expect(rests).toEqual([0, 0, 3_000, 4_000, 4_000, 4_000])
})
