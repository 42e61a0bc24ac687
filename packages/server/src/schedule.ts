import { randomUUID } from 'node:crypto'
import { messageOf } from '@restate-preflight/core/host'
import { firstCronTime, rhythmKey, type Scheduler, type Task } from './task.ts'

/** The time between the first starts of two checks, unless there are too many for the interval. */
const maxDistanceMs = 1_000
/** A timer neither follows the system clock nor can wait for a month, so it waits for a time of day in steps. */
const maxStepMs = 60_000

interface SchedulerInput {
  /** Passed to each turn. */
  readonly signal: AbortSignal
  readonly log: (line: string) => void
  /** The end of the last recorded run of a task. */
  readonly lastRunOf?: (key: string) => number | undefined
  readonly random?: () => number
}

/**
 * Runs tasks in this process. New checks are spread over their interval with some randomness, so that they need little memory and that
 * several servers do not read a cluster at the same moment. A task that takes longer than its interval skips turns. Changes of the
 * system clock only affect cron expressions.
 */
export const localScheduler = ({
  signal,
  log,
  lastRunOf,
  random = Math.random,
}: SchedulerInput): Scheduler => {
  let tasks = new Map<string, Task>()
  /** `dueAt` is a function, because the system clock can change. */
  const timers = new Map<string, { readonly timer: NodeJS.Timeout; readonly dueAt: () => number }>()
  const running = new Map<string, Promise<void>>()
  const wait = (key: string, delayMs: number, dueAt: () => number, then: () => void) => {
    clearTimeout(timers.get(key)?.timer)
    timers.set(key, { timer: setTimeout(then, delayMs), dueAt })
  }
  const start = (key: string) => void running.set(key, turn(key))
  const plan = (key: string, delayMs: number) => {
    const end = performance.now() + delayMs
    wait(
      key,
      delayMs,
      () => Math.round(Date.now() + end - performance.now()),
      () => start(key),
    )
  }
  const planAt = (task: Task, dueAt: number) =>
    wait(
      task.key,
      Math.min(dueAt - Date.now(), maxStepMs),
      () => dueAt,
      () => {
        const now = Date.now()
        if (now >= dueAt) start(task.key)
        else planAt(task, Math.min(task.cron?.next(now) ?? dueAt, dueAt))
      },
    )
  const turn = async (key: string) => {
    const startedAt = performance.now()
    await tasks
      .get(key)
      ?.run({ id: randomUUID(), signal })
      .catch((error: unknown) => log(`${key}: ${messageOf(error)}`))
    running.delete(key)
    const task = tasks.get(key)
    if (task?.cron !== undefined) planAt(task, task.cron.next(Date.now()))
    else if (task !== undefined)
      plan(key, task.intervalMs - ((performance.now() - startedAt) % task.intervalMs))
  }
  const set = (next: readonly Task[]) => {
    const added = next.filter((task) => {
      const known = tasks.get(task.key)
      return (known === undefined || rhythmKey(known) !== rhythmKey(task)) && !running.has(task.key)
    })
    tasks = new Map(next.map((task) => [task.key, task]))
    for (const [key, { timer }] of timers) {
      if (tasks.has(key)) continue
      clearTimeout(timer)
      timers.delete(key)
    }
    const checks = added.filter(({ kind }) => kind === 'check')
    for (const task of added) {
      const distanceMs = Math.min(task.intervalMs / checks.length, maxDistanceMs)
      const dueAt = firstCronTime(task, lastRunOf?.(task.key), Date.now())
      if (dueAt !== null) planAt(task, dueAt)
      else
        plan(task.key, 1_000 + (task.kind === 'check' ? (checks.indexOf(task) + random()) * distanceMs : 0))
    }
  }
  return {
    set,
    dueAt: (key) => timers.get(key)?.dueAt() ?? null,
    [Symbol.asyncDispose]: async () => {
      set([])
      await Promise.all(running.values())
    },
  }
}
