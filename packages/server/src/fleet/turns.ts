import { hash } from 'node:crypto'
import { firstCronTime, type Task } from '../task.ts'

/** The time between the first turns of two tasks, unless there are too many for the interval. */
const maxDistanceMs = 1_000

/** How long a new task waits. All new tasks start within their interval, but not at the same moment. */
export const firstDelayMs = ({ intervalMs }: Task, index: number, count: number): number =>
  index * Math.min(intervalMs / count, maxDistanceMs)

/** A turn that is later than this was not missed during a handover, but during an outage. */
const maxLateMs = 30_000

/** The clock of the database is only known approximately. A turn that starts just before its time would queue that time again. */
const cronMarginMs = 1_000

/** How long a task without a job waits. If another worker has run it until now, it keeps its rhythm; null if none has. */
export const resumedDelayMs = (task: Task, lastRunAt: number | undefined, now: number): number | null => {
  if (task.cron !== undefined) {
    const dueAt = firstCronTime(task, lastRunAt, now)
    return dueAt === null ? null : dueAt - now + cronMarginMs
  }
  if (lastRunAt === undefined) return null
  const delayMs = nextTurnAt(task, Math.min(lastRunAt, now)) - now
  return delayMs < -maxLateMs ? null : Math.max(delayMs, 0)
}

/**
 * When a task is due next. Each task has a fixed place in its interval, so that late turns cause no drift, and so that the tasks are spread
 * again after an outage.
 */
export const nextTurnAt = ({ key, intervalMs, cron }: Task, now: number): number => {
  if (cron !== undefined) return cron.next(now)
  const place = hash('sha256', key, 'buffer').readUInt32BE() % intervalMs
  return now + intervalMs - ((now - place) % intervalMs)
}
