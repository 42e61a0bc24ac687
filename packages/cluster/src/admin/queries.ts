import { roundedSeconds, sqlText } from '@restate-preflight/core/host'
import { waitingColumn } from './ended-waits.ts'

/** The most rows that a query for counts may return. */
export const maxRows = 50_000

/** The most calls between services in which deadlocks are searched, and the most callers whose journals are read. */
const maxWaits = 5_000
export const maxSuspects = 200

/** A time in which the calls of a handler failed. Without a deployment, they were not pinned. */
export interface FailureSpan {
  readonly service: string
  readonly handler: string
  readonly deployment: string | undefined
  readonly fromMs: number
  readonly toMs: number
}

/** The errors of an attempt that only found its stream or a shared connection closed. They do not show the reason. */
export const vagueError = /closed request stream|connection is closed/

/** Puts the call that has failed last at the end, among those with a clear error. An attempt that still runs has not failed. */
const byAttempt = `ORDER BY status <> 'running', coalesce(event, last_failure, '') !~ '${vagueError.source}', attempted NULLS FIRST`

/**
 * The SQL that looks for causes; `outcome-queries.ts` has the counts. The server aggregates, and no query selects keys, state or payloads. Each query returns the clock of
 * the server, so that ages do not depend on the clock of this machine. Its first line identifies it in logs and for simulated clusters.
 */
export const queries = {
  /** Only sent if there are subscriptions. */
  delivering: `-- restate-preflight: delivering
    SELECT DISTINCT invoked_by_subscription_id AS id FROM sys_invocation_status
    WHERE invoked_by_subscription_id IS NOT NULL ORDER BY 1`,

  /**
   * Since Restate 1.8, a call that waits for its next attempt is `ready` and has no `last_failure`, and paused calls never have one. The
   * events of the journal show the errors in all versions. A call that runs again after one error may succeed, so it needs two, except
   * in the first second of the attempt: Restate 1.8 starts attempts on whole seconds, so all failing calls can run at once. Only the
   * stack trace shows that a handler has asked for a retry. `selectionSql` lists the same calls for commands, without that exception.
   */
  failing: `-- restate-preflight: failing
    WITH calls AS (
      SELECT i.id, i.target_service_name AS service, i.target_service_key AS key, i.target_handler_name AS handler,
        i.pinned_deployment_id AS deployment, i.status, i.retry_count, i.last_failure, i.last_failure_error_code,
        coalesce(min(e.appended_at), i.modified_at) AS since, count(e.id) AS errors, min(e.partition_key) AS partition_key,
        last_value(e.event_json ORDER BY e.appended_at) AS event,
        greatest(i.last_start_at, max(e.appended_at)) AS attempted, i.last_attempt_deployment_id AS attempted_on
      FROM (SELECT * FROM sys_invocation WHERE status IN ('ready', 'running', 'backing-off', 'paused')) i
      LEFT JOIN (SELECT * FROM sys_journal_events WHERE event_type IN ('TransientError', 'Paused')) e
        ON e.id = i.id AND e.appended_at >= i.modified_at - INTERVAL '1 millisecond'
      GROUP BY 1, 2, 3, 4, 5, 6, 7, 8, 9, i.modified_at, i.last_start_at, i.last_attempt_deployment_id
    ), queues AS (
      SELECT target_service_name AS service, target_service_key AS key, count(*) AS queued
      FROM sys_invocation_status WHERE status = 'inboxed' GROUP BY 1, 2
    )
    SELECT c.service, handler, deployment, status = 'paused' AS is_paused,
      coalesce(regexp_match(event, '"restate_doc_error_code":"(\\w+)"')[1], last_failure_error_code) AS code,
      count(*) AS count, first_value(id ORDER BY since) AS example, min(since) AS since,
      last_value(attempted ${byAttempt}) AS attempted, last_value(attempted_on ${byAttempt}) AS attempted_on,
      array_slice(array_agg(since ORDER BY since DESC), 1, 20) AS newest,
      array_slice(array_agg(CAST(partition_key AS VARCHAR) ORDER BY since DESC), 1, 20) AS partition_keys,
      count(CASE WHEN since BETWEEN now() - INTERVAL '30 seconds' AND now() - INTERVAL '10 seconds' THEN 1 END) AS lately,
      bool_and(coalesce(event LIKE '%RetryableError%', false)) AS is_requested,
      last_value(left(regexp_match(event, '"error_message":"((?:[^"\\\\]|\\\\.)*)')[1], 1000) ${byAttempt}) AS escaped_message,
      last_value(left(last_failure, 1000) ${byAttempt}) AS last_failure, sum(queued) AS queued, now() AS now
    FROM calls c LEFT JOIN queues q ON q.service = c.service AND q.key = c.key
    WHERE status IN ('paused', 'backing-off') OR (status = 'ready' AND errors > 0)
      OR (status = 'running' AND errors > 0 AND (errors > 1 OR retry_count > 2 OR attempted > now() - INTERVAL '1 second'))
    GROUP BY 1, 2, 3, 4, 5 ORDER BY 1, 2, 3, 4, 5 LIMIT ${maxRows + 1}`,

  /** The successful calls whose handler had thrown an error before. Their journals are retained with them. */
  recovered: `-- restate-preflight: recovered
    SELECT target_service_name AS service, target_handler_name AS handler, count(*) AS count
    FROM (SELECT DISTINCT id FROM sys_journal_events WHERE event_json LIKE '%"RT0007"%') e
    JOIN sys_invocation_status i ON i.id = e.id
    WHERE completion_result = 'success' GROUP BY 1, 2`,

  /** One row, with the number of successes in each span. */
  meanwhile: (spans: readonly FailureSpan[]): string => `-- restate-preflight: meanwhile
    SELECT [${spans.map((span) => `count(CASE WHEN ${within(span)} THEN 1 END)`).join(', ')}] AS counts
    FROM sys_invocation_status WHERE completion_result = 'success'`,

  /** Only sent if calls wait for a slot. */
  stalled: (showsWaits: boolean): string => `-- restate-preflight: stalled
    SELECT target_service_name AS service, target_handler_name AS handler, pinned_deployment_id AS deployment,
      ${showsWaits ? 'last_awaiting_on_future_json IS NOT NULL' : 'false'} AS waits, date_trunc('second', modified_at) AS second,
      count(*) AS count, min(id) AS example, max(modified_at) AS since, now() AS now,
      ${waitingColumn(showsWaits ? 'last_awaiting_on_future_json IS NOT NULL' : 'false')}
    FROM sys_invocation WHERE status = 'running' AND modified_at < now() - INTERVAL '1 second'
    GROUP BY 1, 2, 3, 4, 5 ORDER BY 1, 2, 3, 4, 5 LIMIT ${maxRows + 1}`,

  /** Reads only the memory of the invokers. */
  attempts: `-- restate-preflight: attempts
    SELECT last_attempt_deployment_id AS deployment, count(*) AS count FROM sys_invocation_state
    WHERE in_flight AND last_attempt_deployment_id IS NOT NULL GROUP BY 1`,

  /** For Restate 1.6, which has no scheduler. */
  ready: `-- restate-preflight: ready
    SELECT target_service_name AS service, count(*) AS count, min(modified_at) AS since, now() AS now
    FROM sys_invocation WHERE status = 'ready' GROUP BY 1 ORDER BY 1`,

  /** Partitions move to the scheduler one by one. It also delays calls on purpose, for limits that the user has set. */
  blocked: `-- restate-preflight: blocked
    SELECT target_service_name AS service, count(*) AS count, min(modified_at) AS since, now() AS now
    FROM (SELECT id AS queue FROM sys_scheduler WHERE blocked_on = 'invoker-concurrency') s
    RIGHT JOIN sys_invocation i ON i.vqueue_id = s.queue
    WHERE (vqueue_id IS NULL AND status = 'ready') OR (queue IS NOT NULL AND status IN ('ready', 'pending'))
    GROUP BY 1 ORDER BY 1`,

  /** Open calls whose caller is open too, with the calls that have started on the key that they wait for. */
  waits: `-- restate-preflight: waits
    WITH started AS (
      SELECT id, target_service_name AS service, target_service_key AS key, target_handler_name AS handler,
        pinned_deployment_id AS deployment, modified_at
      FROM sys_invocation_status WHERE status IN ('invoked', 'suspended', 'paused')
    ), queues AS (
      SELECT target_service_name AS service, target_service_key AS key, count(*) AS queued
      FROM sys_invocation_status WHERE status = 'inboxed' GROUP BY 1, 2
    )
    SELECT i.id, i.invoked_by_id AS caller, h.id AS holder, h.service, h.handler, h.deployment,
      h.modified_at AS since, q.queued, now() AS now
    FROM sys_invocation_status i
    JOIN started c ON c.id = i.invoked_by_id
    LEFT JOIN started h ON i.status = 'inboxed' AND h.service = i.target_service_name AND h.key = i.target_service_key
    LEFT JOIN queues q ON q.service = h.service AND q.key = h.key
    WHERE i.status IN ('inboxed', 'invoked', 'suspended', 'paused')
    ORDER BY h.id IS NULL, i.created_at LIMIT ${maxWaits}`,

  /** The calls that these invocations have made and can wait for, unlike one-way calls. */
  callees: (ids: readonly string[]): string => `-- restate-preflight: callees
    SELECT regexp_match(entry_lite_json, '"invocation_id":"(\\w+)"')[1] AS id FROM sys_journal
    WHERE id IN (${ids.map(sqlText).join(', ')}) AND entry_type = 'Command: Call'`,
} as const

const within = ({ service, handler, deployment, fromMs, toMs }: FailureSpan): string =>
  [
    `target_service_name = ${sqlText(service)} AND target_handler_name = ${sqlText(handler)}`,
    ...(deployment === undefined ? [] : [`pinned_deployment_id = ${sqlText(deployment)}`]),
    `CAST(completed_at AS BIGINT) BETWEEN ${fromMs} AND ${toMs}`,
  ].join(' AND ')

/** The seconds from a time of the server until its `now()`, which has no time zone. Negative for a time in the future. */
export const secondsSince = (time: string, now: string): number => roundedSeconds(utcMs(now) - utcMs(time))

/** A time of the server in milliseconds since the epoch. */
export const utcMs = (time: string): number => {
  const ms = Date.parse(/(?:Z|[+-]\d\d:\d\d)$/.test(time) ? time : `${time}Z`)
  if (Number.isNaN(ms)) throw new TypeError('invalid time')
  return ms
}
