import { expect, it, onTestFinished, vi } from 'vitest'
import type { AdminClient } from './admin-client.ts'
import { restMs, withBudget } from './query-budget.ts'

it('rests four times as long as the queries of a read took, also if they failed', async () => {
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
  expect([restMs('http://busy:9070'), restMs('http://other:9070')]).toEqual([8_000, 0])
})
