import { setTimeout } from 'node:timers/promises'

/** Notifies waiting tasks about changes. */
export interface ChangeNotifier {
  notify(): void
  /** Number of changes so far. */
  count(): number
  /** Resolves as soon as `read` returns a value other than undefined. `read` is called immediately and after each change. */
  until<T>(read: () => T | undefined): Promise<T>
}

export const createChanges = (): ChangeNotifier => {
  let waiting: (() => void)[] = []
  let count = 0
  return {
    count: () => count,
    notify: () => {
      count += 1
      const woken = waiting
      waiting = []
      for (const wake of woken) wake()
    },
    until: async (read) => {
      for (;;) {
        const value = read()
        if (value !== undefined) return value
        await new Promise<void>((resolve) => waiting.push(resolve))
      }
    },
  }
}

/** Promises that can add further promises. `settled` waits for all of them. */
export interface TaskGroup {
  add(task: Promise<unknown>): void
  settled(): Promise<void>
}

export const createTaskGroup = (): TaskGroup => {
  const tasks = new Set<Promise<unknown>>()
  return {
    add: (task) => {
      const tracked = task.finally(() => tasks.delete(tracked))
      tasks.add(tracked)
    },
    settled: async () => {
      while (tasks.size > 0) await Promise.all(tasks)
    },
  }
}

/** Resolves after `ms`, or immediately when aborted. The timer does not keep the process alive. */
export const sleep = (ms: number, signal: AbortSignal): Promise<void> =>
  setTimeout(ms, undefined, { signal, ref: false }).catch(() => undefined)
