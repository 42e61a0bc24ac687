import { setTimeout } from 'node:timers/promises'
import { PreflightError } from '@restate-preflight/core'
import { historyName } from '@restate-preflight/history'
import type { SchedulerHost } from '../serve.ts'
import type { Scheduler, Task } from '../task.ts'
import type { JobQueue } from './job-queue.ts'

export interface Worker {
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

/** Shares the tasks with all processes that use the same database, and follows their results. While it is not available, no task runs. */
export const sharedScheduler = ({ url, labels }: Worker, host: SchedulerHost): Scheduler => {
  const stopping = new AbortController()
  let showReports = reportFollower(host)
  let tasks: readonly Task[] = []
  let queue: JobQueue | undefined
  let queuedAt = -Infinity

  const poll = async () => {
    // This also creates the schema that the queue needs.
    await showReports()
    queue ??= await (await import('./job-queue.ts')).openJobQueue(url)
    queue.throwIfFailed()
    if (performance.now() - queuedAt < repairMs) return
    const queued = tasks
    await queue.set(queued)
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
    await leave()
  }
  const running = run()
  return {
    set: (all) => {
      tasks = all.filter(({ label }) => label === null || labels.includes(label))
      queuedAt = -Infinity
      // The history can have results of the clusters that are new here.
      showReports = reportFollower(host)
    },
    [Symbol.asyncDispose]: async () => {
      stopping.abort()
      await running
    },
  }
}

/** Returns a function that passes on the reports that are new since its last call. */
const reportFollower = ({ history, showRecorded }: SchedulerHost): (() => Promise<void>) => {
  let shown = new Set<string>()
  return async () => {
    const latest = await history.watch.latestRuns()
    for (const { cluster, schedule, run } of latest.filter(({ run }) => !shown.has(run))) {
      const report = await history.report(run).catch((error: unknown) => {
        // The next run replaces a damaged report.
        if (PreflightError.is(error) && error.code === 'RP1240') return null
        throw error
      })
      if (report !== null) showRecorded(cluster, schedule, report)
    }
    shown = new Set(latest.map(({ run }) => run))
  }
}

/** pg-boss adds the names of its queue and worker to some errors, and passes others on as plain objects. */
const problemOf = (url: string, error: unknown): string => {
  const reason = String((error as Partial<Error>).message)
  return PreflightError.is(error) ? reason : `${historyName(url)}: ${reason.replace(/ \(Queue: .*/s, '')}`
}
