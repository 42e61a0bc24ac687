import type { Report } from '@restate-preflight/engine'
import { shortAnswerOf } from '@restate-preflight/reporters'
import type { WatchedCluster } from '../setup.ts'
import { checkKey } from '../task.ts'
import type { TaskContext } from './task-context.ts'

/** Makes a report the latest result of a schedule. */
export const show = (
  { live, log }: Pick<TaskContext, 'live' | 'log'>,
  cluster: WatchedCluster,
  profile: string,
  report: Report,
  ageMs = 0,
): void => {
  const { name, schedules } = cluster
  const isFirst = profile === schedules[0].profile
  const { report: first = null, others = [] } = live.get(name) ?? {}
  const before = isFirst ? first : others.find(({ run }) => run.profile === profile)
  if (report.verdict !== before?.verdict)
    log(`${name}${isFirst ? '' : ` (${profile})`}: ${report.verdict}, ${shortAnswerOf(report)}`)
  live.update(
    name,
    isFirst ? { status: report, report } : { others: [...others.filter((one) => one !== before), report] },
    ageMs,
  )
}

/**
 * Shows the recorded results of the schedules with a cron expression, whose next run can be days away. Returns their times by the key of
 * their task. If the history cannot be read, the next check reports that.
 */
export const showLastCronRuns = async (
  context: TaskContext,
  clusters: readonly WatchedCluster[],
): Promise<ReadonlyMap<string, number>> => {
  const { history, clock } = context
  const times = new Map<string, number>()
  if (!clusters.some(({ schedules }) => schedules.some(({ cron }) => cron !== undefined))) return times
  for (const { cluster: key, schedule, run, at } of await history.watch.latestRuns().catch(() => [])) {
    const cluster = clusters.find((one) => one.key === key)
    if (cluster?.schedules.find(({ profile }) => profile === schedule)?.cron === undefined) continue
    const report = await history.report(run).catch(() => null)
    if (report === null) continue
    show(context, cluster, schedule, cluster.complete(report), Math.max(clock.now() - at, 0))
    times.set(checkKey(key, schedule), at)
  }
  return times
}
