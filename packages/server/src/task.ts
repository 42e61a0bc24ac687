import type { Rhythm } from '@restate-preflight/config'

/** Work that `serve` repeats. If several processes share a history, any one of them runs it, so it keeps its state there. */
export interface Task extends Rhythm {
  /** The same in all processes, and unique. It is stored, so it must not contain secrets. */
  readonly key: string
  /** Checks can take long, so they never keep services, such as the delivery of alerts, waiting. */
  readonly kind: 'check' | 'service'
  /** Whether its first turn does not wait for the time of its cron expression, because its cluster has no health until then. */
  readonly startsAtOnce?: boolean
  /** The longest time that one turn can take. */
  readonly timeoutMs: number
  /** Only processes with this label run it; null for any process. */
  readonly label: string | null
  /** Differs between processes whose turns could have different results. It is stored. */
  readonly variant: string
  /** Rejects if the turn has to be repeated, for example because its run was not recorded. */
  run(turn: Turn): Promise<void>
}

/** The key of the task that checks a cluster with a profile. */
export const checkKey = (cluster: string, profile: string): string => `check ${cluster} ${profile}`

/** The same for tasks that are due at the same times. It is stored. */
export const rhythmKey = ({ intervalMs, cron }: Rhythm): string =>
  cron === undefined ? String(intervalMs) : `${cron.expression} ${cron.timeZone}`

/** When a task with a cron expression is due after a start. Null without one, or if it is due now, for example after a missed time. */
export const firstCronTime = (
  { cron, startsAtOnce }: Task,
  lastRunAt: number | undefined,
  now: number,
): number | null => {
  if (cron === undefined || (lastRunAt === undefined && startsAtOnce === true)) return null
  const dueAt = cron.next(Math.min(lastRunAt ?? now, now))
  return dueAt > now ? dueAt : null
}

/** One execution of a task. */
export interface Turn {
  /** A UUID. If the turn is repeated, it stays the same. */
  readonly id: string
  readonly signal: AbortSignal
}

/** Runs tasks regularly. A task never runs twice at the same time. Disposing waits until running turns have ended. */
export interface Scheduler extends AsyncDisposable {
  /** Replaces the tasks. Those with the same key and interval keep their rhythm. */
  set(tasks: readonly Task[]): void
  /** When a task is due next, in milliseconds since the epoch; null for an unknown task. */
  dueAt(key: string): number | null
}
