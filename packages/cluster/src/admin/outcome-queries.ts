import { durationSteps } from '@restate-preflight/core/model'
import { waitingColumn } from './ended-waits.ts'
import { maxRows } from './queries.ts'

/** The period for which reports count calls. Restate has no index on time, so the query scans all calls for any period. */
export const windowSeconds = 900

/** Calls that made progress within this time are not stuck, so no further query is sent for them. */
export const freshSeconds = 2

/** The values of the columns `result` and `period`. Numbers are cheaper to group by than texts. `lately` is a part of the window. */
export const results = { succeeded: 0, failed: 1, cancelled: 2, open: 3 } as const
export const periods = { recent: 0, lately: 1, earlier: 2 } as const

/** The failures of calls that an operator or a caller has ended, as a list in SQL. */
export const cancellations = "'[409] Cancelled', '[409] cancelled', '[409] canceled', '[409] killed'"

const msOf = (time: string): string => `CAST(${time} AS BIGINT)`
const nowMs = `${msOf('now()')} / 1000000`

/**
 * Counts all calls in one scan, which is most of the cost. Open calls are grouped by status. Successes are grouped by period and duration,
 * and failures by the tenth of a second, or by the minute outside of the window. That is enough to count the failures since the last
 * success. Calls that were not pinned are compared with the last success on any deployment. Restate fills `scheduled_start_at` only if a
 * query also reads `scheduled_at`.
 */
export const countsQuery = `-- restate-preflight: counts
    WITH calls AS (
      SELECT target_service_name AS service, target_handler_name AS handler, pinned_deployment_id AS deployment, status,
        invoked_by, coalesce(invoked_by_service_name, invoked_by_subscription_id) AS caller,
        CASE WHEN completed_at IS NULL THEN ${results.open} WHEN completion_failure IS NULL THEN ${results.succeeded}
          WHEN completion_failure IN (${cancellations})
          THEN ${results.cancelled} ELSE ${results.failed} END AS result,
        ${nowMs} - ${msOf('coalesce(completed_at, modified_at)')} AS age,
        ${msOf('completed_at')} - ${msOf('CASE WHEN scheduled_at IS NULL THEN created_at ELSE running_at END')} AS took,
        completion_failure AS failure, id, created_at, scheduled_start_at
      FROM sys_invocation
    ), bins AS (
      SELECT service, handler, deployment, status, invoked_by, caller, result,
        CASE WHEN result = ${results.open} THEN ${periods.recent} WHEN age >= ${windowSeconds * 1_000} THEN ${periods.earlier}
          WHEN age BETWEEN 10000 AND 30000 THEN ${periods.lately} ELSE ${periods.recent} END AS period,
        CASE WHEN result <> ${results.failed} THEN 0 WHEN age < ${windowSeconds * 1_000} THEN age / 100 ELSE age / 60000 END AS bin,
        CASE ${durationSteps.map((seconds, step) => `WHEN took < ${seconds * 1_000} THEN ${step}`).join(' ')}
          ELSE ${durationSteps.length} END AS steps,
        count(*) AS count, min(age) AS last, max(age) AS first, min(left(failure, 300)) AS reason,
        min(CASE WHEN result <> ${results.succeeded} THEN id END) AS example,
        min(created_at) AS created, max(created_at) AS last_created, max(scheduled_start_at) AS last_due
      FROM calls GROUP BY 1, 2, 3, 4, 5, 6, 7, 8, 9, 10
    ), compared AS (
      SELECT *, result = ${results.failed} AND first < coalesce(CASE WHEN deployment IS NULL
        THEN min(CASE WHEN result = ${results.succeeded} THEN last END) OVER (PARTITION BY service, handler)
        ELSE min(CASE WHEN result = ${results.succeeded} THEN last END) OVER (PARTITION BY service, handler, deployment)
        END, first + 1) AS in_a_row
      FROM bins
    )
    SELECT service, handler, deployment, status, invoked_by, caller, result, period, steps, in_a_row, sum(count) AS count,
      min(last) AS last_ms, max(first) AS first_ms, min(CASE WHEN in_a_row THEN reason END) AS reason,
      min(example) AS example, min(created) AS created, max(last_created) AS last_created,
      max(last_due) AS last_due, now() AS now
    FROM compared GROUP BY 1, 2, 3, 4, 5, 6, 7, 8, 9, 10 LIMIT ${maxRows + 1}`

/**
 * The open calls that have not moved, in groups whose ages differ by a fifth. A queue moves when a call at its head starts, and when one
 * ends that has waited in it; between two calls, none holds the key. With service protocol 7, SDKs report that a running call only waits, for
 * example for a sleep.
 */
export const unmovedQuery = (showsWaits: boolean): string => `-- restate-preflight: unmoved
    WITH open AS (
      SELECT id, target_service_name AS service, target_handler_name AS handler, status,
        coalesce(pinned_deployment_id, CASE WHEN status = 'running' THEN last_attempt_deployment_id END) AS deployment,
        ${showsWaits ? 'last_awaiting_on_future_json IS NOT NULL' : 'false'} AS waits,
        greatest(${msOf('modified_at')}, ${msOf('CASE WHEN scheduled_at IS NOT NULL THEN scheduled_start_at END')}) AS changed,
        min(CASE WHEN target_service_key IS NULL OR status IN ('pending', 'completed') THEN NULL
          WHEN status IN ('running', 'suspended') THEN ${msOf('running_at')} ELSE ${msOf('modified_at')} END) OVER queue AS head_since,
        max(${msOf('completed_at')}) OVER queue AS last_end,
        bool_or(status IN ('running', 'suspended')) OVER queue AS head_works
      FROM sys_invocation WHERE status <> 'scheduled' AND (completed_at IS NULL
        OR (completed_at > now() - INTERVAL '30 seconds' AND ${msOf('running_at')} - ${msOf('created_at')} > 1000))
      WINDOW queue AS (PARTITION BY target_service_name, target_service_key)
    ), states AS (
      SELECT *, CASE WHEN status = 'running' THEN 'running'
        WHEN status = 'ready' OR head_since IS NULL THEN 'unstarted'
        WHEN head_works THEN 'behind-call' ELSE 'behind-failure' END AS state,
        CASE WHEN status = 'running' THEN changed ELSE greatest(changed, head_since, last_end) END AS since
      FROM open WHERE status IN ('pending', 'ready', 'running')
    )
    SELECT service, handler, deployment, state, status = 'ready' AS is_ready,
      floor(4 * log2(CAST(${nowMs} - since AS DOUBLE))) AS age, status = 'running' AND waits AS waits,
      count(*) AS count, min(since) AS first_ms, max(since) AS last_ms, min(id) AS example, now() AS now,
      ${waitingColumn("status = 'running' AND waits")}
    FROM states WHERE ${nowMs} - since >= ${freshSeconds * 1_000}
    GROUP BY 1, 2, 3, 4, 5, 6, 7 ORDER BY 1, 2, 3, 4, 5, 6, 7 LIMIT ${maxRows + 1}`
