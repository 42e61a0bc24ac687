import { formatDuration } from '@restate-preflight/core/host'
import type { Schedule, WatchedCluster } from './setup.ts'

/** What is checked, and when. Clusters with the same schedules share a line. */
export const describeSchedules = (clusters: readonly WatchedCluster[]): readonly string[] =>
  [...Map.groupBy(clusters, ({ schedules }) => schedules.map(describeSchedule).join(', '))].map(
    ([schedules, group]) => `schedules of ${group.map(({ name }) => name).join(', ')}: ${schedules}`,
  )

const describeSchedule = ({ profile, intervalMs, cron }: Schedule): string =>
  cron === undefined
    ? `${profile} every ${formatDuration(intervalMs)}`
    : `${profile} at "${cron.expression} ${cron.timeZone}"`
