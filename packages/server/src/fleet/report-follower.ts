import { setTimeout } from 'node:timers/promises'
import { PreflightError } from '@restate-preflight/core'
import { errorCodes } from '@restate-preflight/core/host'
import { checkKey } from '../task.ts'
import type { SchedulerHost } from './scheduler-host.ts'

/** Shows the reports that any serve worker has recorded. */
interface ReportFollower {
  /**
   * Loads the new reports, and returns the end of the last run of each check. After `maxWaitMs`, the loading continues in the background,
   * and the next call throws its error.
   */
  follow(maxWaitMs?: number): Promise<ReadonlyMap<string, number>>
  showAllAgain(): void
}

type Host = Pick<SchedulerHost, 'history' | 'clock' | 'showRecorded'>
type LatestRuns = Awaited<ReturnType<Host['history']['watch']['latestRuns']>>

export const reportFollower = (
  { history, clock, showRecorded }: Host,
  signal: AbortSignal,
): ReportFollower => {
  let shown = new Set<string>()
  let loading: Promise<void> | undefined

  const load = async (latest: LatestRuns): Promise<void> => {
    const before = shown
    for (const { cluster, schedule, run, at } of latest.filter(({ run }) => !before.has(run))) {
      if (signal.aborted) return
      const report = await history.report(run).catch((error: unknown) => {
        // The next run replaces a damaged report.
        if (PreflightError.is(error) && error.code === errorCodes.damagedValueInHistory) return null
        throw error
      })
      if (report !== null) showRecorded(cluster, schedule, report, Math.max(clock.now() - at, 0))
    }
    if (shown === before) shown = new Set(latest.map(({ run }) => run))
  }

  return {
    follow: async (maxWaitMs) => {
      const latest = await history.watch.latestRuns()
      loading ??= load(latest).then(() => (loading = undefined))
      try {
        await Promise.race([loading, ...(maxWaitMs === undefined ? [] : [setTimeout(maxWaitMs)])])
      } catch (error) {
        loading = undefined
        throw error
      }
      return new Map(latest.map(({ cluster, schedule, at }) => [checkKey(cluster, schedule), at]))
    },
    showAllAgain: () => {
      shown = new Set()
    },
  }
}
