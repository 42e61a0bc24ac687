import { expect, it, onTestFinished, vi } from 'vitest'
import { patienceWith } from './patience.ts'

const after = (ms: number, value: string) => () =>
  new Promise<string>((resolve) => setTimeout(resolve, ms, value))

const settled = async <T>(promise: Promise<T>, ms: number): Promise<T> => {
  await vi.advanceTimersByTimeAsync(ms)
  return promise
}

it('waits for a large read, but not for a database that hangs, until it answers again', async () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  let ping = after(10, 'pong')
  const patience = patienceWith(() => ping())
  expect(await settled(patience(after(9_000, 'read'), 'fallback'), 9_100)).toBe('read')
  ping = after(15_000, 'late')
  expect(await settled(patience(after(15_000, 'read'), 'fallback'), 1_000)).toBe('fallback')
  expect(await patience(() => expect.unreachable(), 'fallback')).toBe('fallback')
  await vi.advanceTimersByTimeAsync(15_000)
  expect(await patience(async () => 'read', 'fallback')).toBe('read')
})
