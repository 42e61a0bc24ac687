import { randomUUID } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import { PreflightError } from '@restate-preflight/core'
import { historyName } from '@restate-preflight/history'
import type { Scheduler, Task } from '../task.ts'
import type { JobQueue, QueuedTask } from './job-queue.ts'
import { isAbandoned, queuesFor } from './queues.ts'
import { reportFollower } from './report-follower.ts'
import { afterLeaving, configurationOf, type FleetMember, rankFleetMembers, withPresence } from './roster.ts'
import type { SchedulerHost } from './scheduler-host.ts'
import { firstDelayMs, nextTurnAt, resumedDelayMs } from './turns.ts'

export interface ServeWorker {
  /** The PostgreSQL database of the history. */
  readonly url: string
  /** This process runs the tasks with one of these labels, and those without a label. */
  readonly labels: readonly string[]
}

const pollMs = 2_000
/** A single failure can be a connection that the server has closed. */
const maxFailures = 2
/** How often to queue the tasks that have lost their job, for example because all its retries failed. */
const repairMs = 60_000
/** Within this time, the worker that has run a task so far learns that it has moved. */
const handoverMs = pollMs + 1_000
const maxLoadingMs = 250

/** Shares the tasks with all processes that use the same database, and follows their results. While it is not available, no task runs. */
export const sharedScheduler = ({ url, labels }: ServeWorker, host: SchedulerHost): Scheduler => {
  const { history, clock, name } = host
  const id = randomUUID()
  const stopping = new AbortController()
  const reports = reportFollower(host, stopping.signal)
  let tasks: readonly Task[] = []
  let configuration = configurationOf(host.outline(), tasks)
  let queuedFor = ''
  let queue: JobQueue | undefined
  let queuedAt = -Infinity

  const poll = async () => {
    // This also creates the schema that the queue needs.
    await clock.follow(() => history.watch.now())
    // A worker that runs tasks must soon learn that they have moved, however many reports there are to load.
    const lastRuns = await reports.follow(queue === undefined ? undefined : maxLoadingMs)
    queue ??= await (await import('./job-queue.ts')).openJobQueue(url)
    queue.throwIfFailed()
    if (stopping.signal.aborted) return
    // A reload can replace both at any time.
    const [queued, reported] = [tasks, configuration]
    const presence = { id, name, labels, clockAheadMs: clock.aheadMs() }
    const members = rankFleetMembers(
      await history.watch.changeFleet((fleet) => withPresence(fleet, presence, reported, clock.now())),
    )
    await host.onMembers(members)
    if (lineupOf(members) === queuedFor && performance.now() - queuedAt < repairMs) return
    const minDelayMs = members.some(({ rank }) => rank !== members[0]?.rank) ? handoverMs : 0
    const delayOf = (task: Task, firstMs: number) =>
      Math.max(resumedDelayMs(task, lastRuns.get(task.key), clock.now()) ?? firstMs, minDelayMs)
    await queue.set(queuedTasks(queued, queuesFor(id, members, queued), delayOf))
    await queue.prune((one) => isAbandoned(one, members), clock.now())
    queuedFor = lineupOf(members)
    if (queued === tasks) queuedAt = performance.now()
  }
  const leave = async () => {
    // Stopping writes to the database, which may be gone.
    await Promise.allSettled([queue?.[Symbol.asyncDispose]()])
    queue = undefined
    queuedAt = -Infinity
  }
  const run = async () => {
    let failures = 0
    while (!stopping.signal.aborted) {
      try {
        await poll()
        host.onDatabase(null)
        failures = 0
      } catch (error) {
        if (++failures === maxFailures) host.onDatabase(problemOf(url, error))
        if (failures >= maxFailures) await leave()
      }
      await setTimeout(pollMs, undefined, stopping).catch(() => undefined)
    }
    await Promise.allSettled([leave(), history.watch.changeFleet((fleet) => afterLeaving(fleet, id))])
  }
  const running = run()
  return {
    set: (all) => {
      tasks = all
      configuration = configurationOf(host.outline(), all)
      queuedAt = -Infinity
      // The history can have results of the clusters that are new here.
      reports.showAllAgain()
    },
    dueAt: (key) => {
      const task = tasks.find((one) => one.key === key)
      return task === undefined ? null : nextTurnAt(task, clock.now())
    },
    [Symbol.asyncDispose]: async () => {
      stopping.abort()
      await running
    },
  }
}

/** The tasks of a worker, in their queues. */
const queuedTasks = (
  tasks: readonly Task[],
  queues: ReadonlyMap<string, string>,
  delayOf: (task: Task, firstDelayMs: number) => number,
): readonly QueuedTask[] =>
  [...Map.groupBy(tasks, ({ key }) => queues.get(key))].flatMap(([queue, own]) =>
    queue === undefined
      ? []
      : own.map((task, index) => ({
          ...task,
          queue,
          delayMs: delayOf(task, firstDelayMs(task, index, own.length)),
        })),
  )

/** Changes whenever tasks may have to move. */
const lineupOf = (members: readonly FleetMember[]): string =>
  members.map(({ id, rank, isActive }) => `${id} ${rank} ${isActive}`).join()

/** pg-boss adds the names of its queue and worker to some errors, and passes others on as plain objects. */
const problemOf = (url: string, error: unknown): string => {
  const reason = String((error as Partial<Error>).message)
  return PreflightError.is(error) ? reason : `${historyName(url)}: ${reason.replace(/ \(Queue: .*/s, '')}`
}
