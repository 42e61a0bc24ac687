import { schedulesOf } from '@restate-preflight/config'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { localScheduler } from './schedule.ts'
import type { Scheduler, Task } from './task.ts'

beforeEach(() => {
  vi.useFakeTimers({ now: new Date('2026-01-05T12:00:00Z') })
})
afterEach(() => {
  vi.useRealTimers()
})

const tasksOf = (runs: readonly Task['run'][], intervalMs: number): readonly Task[] =>
  runs.map((run, index) => ({
    key: String(index),
    kind: 'check',
    intervalMs,
    timeoutMs: 60_000,
    label: null,
    variant: '',
    run,
  }))

const schedule = (runs: readonly Task['run'][], intervalMs: number): Scheduler => {
  const scheduler = localScheduler({ signal: new AbortController().signal, log: () => {}, random: () => 0 })
  scheduler.set(tasksOf(runs, intervalMs))
  return scheduler
}

/** A task that takes the given time, and the seconds at which it started. */
const taking = (ms: number) => {
  const start = Date.now()
  const starts: number[] = []
  const task = async () => {
    starts.push((Date.now() - start) / 1_000)
    await new Promise((resolve) => setTimeout(resolve, ms))
  }
  return { task, starts }
}

it('runs each task at its own time, and then at the interval', async () => {
  const [first, second] = [taking(100), taking(100)]
  await using _jobs = schedule([first.task, second.task], 20_000)
  await vi.advanceTimersByTimeAsync(50_000)
  expect(first.starts).toEqual([1, 21, 41])
  expect(second.starts).toEqual([2, 22, 42])
})

it('never runs a task twice at the same time', async () => {
  const slow = taking(25_000)
  await using _jobs = schedule([slow.task], 10_000)
  await vi.advanceTimersByTimeAsync(80_000)
  expect(slow.starts).toEqual([1, 31, 61])
  await vi.advanceTimersByTimeAsync(10_000)
})

it('waits for running tasks when it stops, and starts no more', async () => {
  const { task, starts } = taking(5_000)
  const jobs = schedule([task], 1_000)
  await vi.advanceTimersByTimeAsync(2_000)
  let hasStopped = false
  const stopped = jobs[Symbol.asyncDispose]().then(() => {
    hasStopped = true
  })
  await vi.advanceTimersByTimeAsync(1_000)
  expect(hasStopped).toBe(false)
  await vi.advanceTimersByTimeAsync(10_000)
  await stopped
  expect(starts).toHaveLength(1)
})

it('goes on when the clock is set back to a time before the start', async () => {
  const { task, starts } = taking(100)
  await using _jobs = schedule([task], 60_000)
  await vi.advanceTimersByTimeAsync(90_000)
  vi.setSystemTime(Date.now() - 2 * 3_600_000)
  starts.length = 0
  await vi.advanceTimersByTimeAsync(300_000)
  expect(starts.length).toBeGreaterThanOrEqual(3)
})

it('keeps the rhythm of a replaced task, starts new ones, and stops removed ones', async () => {
  const [before, after, removed] = [taking(100), taking(100), taking(100)]
  await using jobs = schedule([before.task, removed.task], 20_000)
  await vi.advanceTimersByTimeAsync(10_000)
  jobs.set(tasksOf([after.task], 20_000))
  await vi.advanceTimersByTimeAsync(20_000)
  jobs.set(tasksOf([after.task], 5_000))
  await vi.advanceTimersByTimeAsync(8_000)
  expect([before.starts, removed.starts, after.starts]).toEqual([[1], [2], [21, 31, 36]])
})

it('goes on after a turn that rejects', async () => {
  const run = vi.fn(() => Promise.reject(new Error('out of order')))
  await using _jobs = schedule([run], 10_000)
  await vi.advanceTimersByTimeAsync(25_000)
  expect(run).toHaveBeenCalledTimes(3)
})

/** Starts a task with a cron expression, and collects the times of its turns. */
const scheduleAt = async (audit: string, lastRunAt?: string, startsAtOnce = false) => {
  const [rhythm] = await schedulesOf({ serve: { schedules: { default: 'off', audit } } }, null)
  const starts: string[] = []
  const lastRunOf = () => (lastRunAt === undefined ? undefined : Date.parse(lastRunAt))
  const scheduler = localScheduler({ signal: new AbortController().signal, log: () => {}, lastRunOf })
  const run = async () => void starts.push(new Date().toISOString().slice(5, 16))
  scheduler.set(tasksOf([run], 0).map((task) => ({ ...task, ...rhythm, startsAtOnce })))
  return { ...scheduler, starts }
}

it.each([
  ['waits for its time', undefined, false, ['01-05T13:00']],
  ['starts at once if the cluster has no result', undefined, true, ['01-05T12:00', '01-05T13:00']],
  ['is not repeated after a restart', '2026-01-04T13:00:05Z', true, ['01-05T13:00']],
  ['makes up for missed times once', '2026-01-01T13:00:05Z', false, ['01-05T12:00', '01-05T13:00']],
])('a task with a cron expression %s', async (_, lastRunAt, startsAtOnce, expected) => {
  await using jobs = await scheduleAt('0 14 * * * Europe/Berlin', lastRunAt, startsAtOnce)
  await vi.advanceTimersByTimeAsync(2 * 3_600_000)
  expect(jobs.starts).toEqual(expected)
  expect(jobs.dueAt('0')).toBe(Date.parse('2026-01-06T13:00:00Z'))
})

it('waits longer for a cron expression than a timer can, and follows the system clock', async () => {
  await using jobs = await scheduleAt('0 0 1 3 *')
  await vi.advanceTimersByTimeAsync(120_000)
  vi.setSystemTime('2026-02-28T23:58:00Z')
  await vi.advanceTimersByTimeAsync(300_000)
  expect(jobs.starts).toEqual(['03-01T00:00'])
})
