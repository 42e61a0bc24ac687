import { expect, it } from 'vitest'
import type { Task } from '../task.ts'
import { firstDelayMs, nextTurnAt } from './turns.ts'

const task = (key: string, intervalMs = 60_000): Task => ({
  key,
  intervalMs,
  kind: 'check',
  timeoutMs: 1,
  label: null,
  variant: '',
  run: async () => undefined,
})
const now = Date.parse('2026-01-05T12:00:00Z')

it('keeps the rhythm of a task, however late a turn starts', () => {
  const due = nextTurnAt(task('shop'), now)
  const nextAfter = (lateMs: number) => nextTurnAt(task('shop'), due + lateMs) - due
  expect([0, 2_000, 59_999, 150_000].map(nextAfter)).toEqual([60_000, 60_000, 60_000, 180_000])
})

it('spreads tasks over their interval, even if they start together', () => {
  const turns = Array.from({ length: 600 }, (_, index) => nextTurnAt(task(`c${index}`), now) - now)
  const parts = Map.groupBy(turns, (ms) => Math.ceil(ms / 10_000))
  expect([...parts.keys()].toSorted()).toEqual([1, 2, 3, 4, 5, 6])
  expect(Math.max(...parts.values().map(({ length }) => length))).toBeLessThan(130)
})

it('starts few new tasks soon, and many within their interval', () => {
  expect(firstDelayMs(task('audit', 3_600_000), 2, 3)).toBe(2_000)
  expect(firstDelayMs(task('shop'), 299, 300)).toBe(59_800)
})
