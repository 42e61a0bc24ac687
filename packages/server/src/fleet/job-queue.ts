import { hourMs } from '@restate-preflight/core/host'
import { postgresConnection, postgresSchema } from '@restate-preflight/history'
import { type JobInsert, type JobWithMetadata, PgBoss } from 'pg-boss'
import { rhythmKey, type Task } from '../task.ts'
import { nextTurnAt } from './turns.ts'

/** Tasks as jobs of pg-boss. Each turn queues the next one. Disposing aborts running turns, and other processes repeat them. */
export interface JobQueue extends AsyncDisposable {
  /** Works on these tasks from now on, and queues a job for each that has none. Aborts the turns of tasks that have left their queue. */
  set(tasks: readonly QueuedTask[]): Promise<void>
  /** Deletes these queues with their jobs, unless they are new. `now` is the time of the database. */
  prune(isAbandoned: (queue: string) => boolean, now: number): Promise<void>
  /** Throws the last error of pg-boss since the previous call. */
  throwIfFailed(): void
}

export interface QueuedTask extends Task {
  readonly queue: string
  /** How long it waits if it has no job yet. */
  readonly delayMs: number
}

/** Most of the time of a check is spent waiting, so a process runs many at once. Each of them polls. */
const polling = {
  check: { maxConcurrency: 32, pollingIntervalSeconds: 2 },
  service: { maxConcurrency: 4, pollingIntervalSeconds: 1 },
} as const

const queueOptions = {
  // For each key, one job can run and one can wait.
  policy: 'stately',
  // The job of a process that has died is repeated after this time, which is the minimum of pg-boss.
  heartbeatSeconds: 10,
  retryLimit: 5,
  retryDelay: 1,
  deleteAfterSeconds: 60,
} as const

/** Besides its own timeout, a turn needs time to read and write the history. */
const graceMs = 60_000

/** Connects to the queue in the schema of a history, which has to exist. */
export const openJobQueue = async (url: string): Promise<JobQueue> => {
  const boss = new PgBoss({
    ...postgresConnection(url),
    max: 4,
    schema: postgresSchema,
    createSchema: false,
    schedule: false,
    superviseIntervalSeconds: 2,
    monitorIntervalSeconds: 2,
    maintenanceIntervalSeconds: 60,
  })
  let failure: Error | undefined
  boss.on('error', (error) => (failure = error))
  const stopping = new AbortController()
  const stop = async () => {
    stopping.abort()
    await boss.stop({ timeout: 5_000 })
  }
  await boss.start().catch(async (error: unknown) => {
    await stop()
    throw error
  })

  let known = new Map<string, QueuedTask>()
  const running = new Map<AbortController, QueuedTask>()
  const runTurn = async (job: JobWithMetadata<unknown>): Promise<void> => {
    const task = known.get(job.singletonKey ?? '')
    // The task was removed, or has moved to another queue. If a process still has it here, it may get one of the retries.
    if (task === undefined || task.queue !== job.name) throw new Error('This process does not have the task')
    const moved = new AbortController()
    running.set(moved, task)
    using _ = { [Symbol.dispose]: () => void running.delete(moved) }
    // The time is from the database, so the clocks of the processes do not matter.
    await boss.insert(job.name, [jobOf(task, new Date(nextTurnAt(task, job.startedOn.getTime())))])
    const signal = AbortSignal.any([job.signal, stopping.signal, moved.signal])
    await task.run({ id: job.id, signal })
    signal.throwIfAborted()
  }

  const concurrencies = new Map<string, number>()
  const workOn = async (name: string, tasks: readonly Task[]): Promise<void> => {
    const { maxConcurrency, pollingIntervalSeconds } = polling[tasks[0]?.kind ?? 'check']
    const localConcurrency = Math.min(tasks.length, maxConcurrency)
    if (concurrencies.get(name) === localConcurrency) return
    await boss.createQueue(name, queueOptions)
    await boss.offWork(name, { wait: false })
    await boss.work(
      name,
      { localConcurrency, pollingIntervalSeconds, includeMetadata: true },
      async (jobs) => {
        for (const job of jobs) await runTurn(job)
      },
    )
    concurrencies.set(name, localConcurrency)
  }

  return {
    set: async (tasks) => {
      known = new Map(tasks.map((task) => [keyOf(task), task]))
      for (const [turn, task] of running) if (known.get(keyOf(task))?.queue !== task.queue) turn.abort()
      const queues = Map.groupBy(tasks, ({ queue }) => queue)
      for (const name of concurrencies.keys()) {
        if (queues.has(name)) continue
        await boss.offWork(name, { wait: false })
        concurrencies.delete(name)
      }
      for (const [name, own] of queues) {
        await workOn(name, own)
        // With the same order in all processes, their inserts cannot deadlock.
        const sorted = own.toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
        await boss.insert(
          name,
          sorted.map((task) => jobOf(task, task.delayMs / 1_000)),
        )
      }
    },
    prune: async (isAbandoned, now) => {
      for (const { name, createdOn } of await boss.getQueues())
        if (isAbandoned(name) && now - createdOn.getTime() > hourMs) await boss.deleteQueue(name)
    },
    throwIfFailed: () => {
      const error = failure
      failure = undefined
      if (error !== undefined) throw error
    },
    [Symbol.asyncDispose]: stop,
  }
}

/** With other times, it is a new task, which does not wait for the job of the old one. */
const keyOf = (task: Task): string => `${task.key} ${rhythmKey(task)}`

/** `startAfter` is a time, or a number of seconds from now. */
const jobOf = (task: Task, startAfter: Date | number): JobInsert => ({
  singletonKey: keyOf(task),
  startAfter,
  expireInSeconds: Math.ceil((task.timeoutMs + graceMs) / 1_000),
})
