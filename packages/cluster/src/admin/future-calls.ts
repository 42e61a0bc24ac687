import { instantOf } from '@restate-preflight/core/host'
import { clockToleranceSeconds, type FutureCalls } from '@restate-preflight/core/model'
import { placeColumns, retentionColumn } from './call-rows.ts'
import type { CountRow, HandlerRow } from './counts.ts'
import { results } from './outcome-queries.ts'
import { measureServerSeconds, utcMs } from './queries.ts'
import type { CallRead } from './read-calls.ts'
import { amongOpen, type CallSample } from './sample.ts'

interface FutureRow extends HandlerRow {
  readonly has_started: boolean
  readonly count: number
  readonly example: string
  readonly queued: number
  readonly lacks_journal: boolean
  readonly due: string
  readonly now: string
}

/** The calls that the scheduler holds back until the time of their creation. The query is only sent if the counts show such a time. */
export const readFutureCalls = async ({
  source,
  sample,
  counts,
}: CallRead): Promise<readonly FutureCalls[]> => {
  if (!source.scopeOf(sample).hasScheduler || !counts.some(isFromFuture)) return []
  const rows = await source.query<FutureRow>(futureQuery(sample))
  return rows.map((row) => ({
    service: row.service,
    handler: row.handler,
    deployment: row.deployment ?? null,
    count: row.count,
    example: row.example,
    dueAt: instantOf(utcMs(row.due)),
    dueInSeconds: -measureServerSeconds(row.due, row.now),
    haveStarted: row.has_started,
    queued: row.queued,
    ...(row.lacks_journal && { lacksJournal: true }),
  }))
}

/** Whether some of these open calls were created at a time that has not come yet. */
export const isFromFuture = ({
  result,
  status,
  created,
  last_created: last = created,
  now,
}: CountRow): boolean =>
  result === results.open &&
  status !== 'scheduled' &&
  measureServerSeconds(last, now) < -clockToleranceSeconds

const soon = `now() + INTERVAL '${clockToleranceSeconds} seconds'`

/** While the clock of a leader is still ahead, its calls look the same, but run. Only the scheduler shows that a queue waits for a time. */
export const futureQuery = (sample: CallSample | undefined): string => `-- restate-preflight: future
  WITH held AS (
    SELECT c.id, ${placeColumns}, c.status = 'invoked' AS has_started, ${retentionColumn}, created_at > ${soon} AS is_future,
      greatest(created_at, due) AS due, count(CASE WHEN created_at <= ${soon} AND c.status = 'inboxed' THEN target_service_key END)
        OVER (PARTITION BY queue) AS queued
    FROM (SELECT id AS queue, scheduled_at AS due FROM sys_scheduler WHERE status = 'scheduled' AND scheduled_at > ${soon})
    JOIN (SELECT * FROM sys_invocation_status WHERE ${amongOpen(sample)} AND status IN ('invoked', 'inboxed')) c ON vqueue_id = queue
  )
  SELECT service, handler, deployment, has_started, count(*) AS count, min(id) AS example, max(due) AS due, now() AS now,
    sum(CASE WHEN has_started THEN queued ELSE 0 END) AS queued, count(retention) > 0 AS lacks_journal
  FROM held WHERE is_future GROUP BY 1, 2, 3, 4 ORDER BY 1, 2, 3, 4`
