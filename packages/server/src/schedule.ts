import { randomUUID } from 'node:crypto'
import { messageOf } from '@restate-preflight/core/host'
import type { Scheduler, Task } from './task.ts'

/** The time between the first starts of two checks, unless there are too many for the interval. */
const maxDistanceMs = 1_000

interface SchedulerInput {
  /** Passed to each turn. */
  readonly signal: AbortSignal
  readonly log: (line: string) => void
  readonly random?: () => number
}

/**
 * Runs tasks in this process. New checks are spread over their interval with some randomness, so that they need little memory and that
 * several servers do not read a cluster at the same moment. A task that takes longer than its interval skips turns. Changes of the
 * system clock have no effect.
 */
export const localScheduler = ({ signal, log, random = Math.random }: SchedulerInput): Scheduler => {
  let tasks = new Map<string, Task>()
  const timers = new Map<string, NodeJS.Timeout>()
  const running = new Map<string, Promise<void>>()
  const plan = (key: string, delayMs: number) => {
    clearTimeout(timers.get(key))
    timers.set(
      key,
      setTimeout(() => running.set(key, turn(key)), delayMs),
    )
  }
  const turn = async (key: string) => {
    const startedAt = performance.now()
    await tasks
      .get(key)
      ?.run({ id: randomUUID(), signal })
      .catch((error: unknown) => log(`${key}: ${messageOf(error)}`))
    running.delete(key)
    const intervalMs = tasks.get(key)?.intervalMs
    if (intervalMs !== undefined) plan(key, intervalMs - ((performance.now() - startedAt) % intervalMs))
  }
  const set = (next: readonly Task[]) => {
    const added = next.filter(
      ({ key, intervalMs }) => tasks.get(key)?.intervalMs !== intervalMs && !running.has(key),
    )
    tasks = new Map(next.map((task) => [task.key, task]))
    for (const [key, timer] of timers) {
      if (tasks.has(key)) continue
      clearTimeout(timer)
      timers.delete(key)
    }
    const checks = added.filter(({ kind }) => kind === 'check')
    for (const task of added) {
      const distanceMs = Math.min(task.intervalMs / checks.length, maxDistanceMs)
      plan(task.key, 1_000 + (task.kind === 'check' ? (checks.indexOf(task) + random()) * distanceMs : 0))
    }
  }
  return {
    set,
    [Symbol.asyncDispose]: async () => {
      set([])
      await Promise.all(running.values())
    },
  }
}
