import type { Config } from '@restate-preflight/core'
import { mergeLevels } from '../merge.ts'

/** When `serve` runs each profile: a duration, a cron expression, or `off`. */
export type ScheduleTable = { readonly [profile: string]: string }

/** How often the profile `default` runs, unless the user sets it. */
export const defaultInterval = '1m'

/** The schedules of a cluster override the common ones by profile, and those override `serve.interval`. */
export const mergeSchedules = ({ clusters, serve }: Config, cluster: string | null): ScheduleTable =>
  mergeLevels<ScheduleTable>(
    ['serve', 'schedules'],
    [
      { default: serve?.interval ?? defaultInterval },
      serve?.schedules,
      cluster === null ? undefined : clusters?.[cluster]?.schedules,
    ],
  )
