import { roundedSeconds, sqlText } from '@restate-preflight/core/host'
import { placeColumns, selectCalls, waitsColumn } from './call-rows.ts'
import { waitingColumn } from './ended-waits.ts'
import { amongOpen, type CallSample } from './sample.ts'

/** The most rows that a query for counts may return. */
export const maxRows = 50_000

/**
 * The SQL that looks for causes; `outcome-queries.ts` has the counts. The server aggregates, and no query selects keys, state or payloads. Each query returns the clock of
 * the server, so that ages do not depend on the clock of this machine. Its first line identifies it in logs and for simulated clusters.
 */
export const adminQueries = {
  /** Only sent if calls wait for a slot. */
  stalled: (showsWaits: boolean, sample?: CallSample): string => `-- restate-preflight: stalled
    SELECT service, handler, deployment, waits, date_trunc('second', modified_at) AS second,
      count(*) AS count, min(id) AS example, max(modified_at) AS since, now() AS now, ${waitingColumn('waits')}
    FROM ${selectCalls(`${placeColumns}, modified_at, ${waitsColumn(showsWaits)}`, sample)}
    WHERE status = 'running' AND modified_at < now() - INTERVAL '1 second'
    GROUP BY 1, 2, 3, 4, 5 ORDER BY 1, 2, 3, 4, 5 LIMIT ${maxRows + 1}`,

  /** Reads only the memory of the invokers. */
  attempts: `-- restate-preflight: attempts
    SELECT last_attempt_deployment_id AS deployment, count(*) AS count FROM sys_invocation_state
    WHERE in_flight AND last_attempt_deployment_id IS NOT NULL GROUP BY 1`,

  /** Needs every partition, but reads no stored call. */
  partitions: `-- restate-preflight: partitions
    SELECT count(id) AS count FROM sys_invocation_state`,

  /** For Restate 1.6, which has no scheduler. */
  ready: `-- restate-preflight: ready
    SELECT target_service_name AS service, count(*) AS count, min(modified_at) AS since, now() AS now
    FROM ${selectCalls('target_service_name, modified_at')} WHERE status = 'ready' GROUP BY 1 ORDER BY 1`,

  /** Partitions move to the scheduler one by one. It also delays calls on purpose, for limits that the user has set. */
  blocked: (sample?: CallSample): string => `-- restate-preflight: blocked
    SELECT target_service_name AS service, count(*) AS count, min(modified_at) AS since, now() AS now
    FROM (SELECT id AS queue FROM sys_scheduler WHERE blocked_on = 'invoker-concurrency') s
    RIGHT JOIN ${selectCalls('target_service_name, modified_at, vqueue_id', sample)} i ON i.vqueue_id = s.queue
    WHERE (vqueue_id IS NULL AND status = 'ready') OR (queue IS NOT NULL AND status IN ('ready', 'pending'))
    GROUP BY 1 ORDER BY 1`,

  /** Open calls whose caller is open too, with the calls that have started on the key that they wait for. */
  waits: (limit: number, sample?: CallSample): string => `-- restate-preflight: waits
    WITH open AS (SELECT * FROM sys_invocation_status WHERE ${amongOpen(sample)}), started AS (
      SELECT id, target_service_name AS service, target_service_key AS key, target_handler_name AS handler,
        pinned_deployment_id AS deployment
      FROM open WHERE status IN ('invoked', 'suspended', 'paused')
    ), queues AS (
      SELECT target_service_name AS service, target_service_key AS key, count(*) AS queued
      FROM open WHERE status = 'inboxed' GROUP BY 1, 2
    )
    SELECT i.id, i.invoked_by_id AS caller, h.id AS holder, h.service, h.handler, h.deployment, q.queued
    FROM open i
    JOIN started c ON c.id = i.invoked_by_id
    LEFT JOIN started h ON i.status = 'inboxed' AND h.service = i.target_service_name AND h.key = i.target_service_key
    LEFT JOIN queues q ON q.service = h.service AND q.key = h.key
    WHERE i.status IN ('inboxed', 'invoked', 'suspended', 'paused')
    ORDER BY h.id IS NULL, i.created_at ${limit === Infinity ? '' : `LIMIT ${limit}`}`,

  /**
   * The calls that these invocations have made and can wait for, unlike one-way calls, and their last progress. Only the journal shows
   * that time, because a suspension renews `modified_at`.
   */
  callees: (ids: readonly string[]): string => `-- restate-preflight: callees
    SELECT id AS caller, max(appended_at) AS since, now() AS now,
      array_agg(regexp_match(entry_lite_json, '"invocation_id":"(\\w+)"')[1]) FILTER (WHERE entry_type = 'Command: Call') AS callees
    FROM sys_journal WHERE id IN (${ids.map(sqlText).join(', ')}) GROUP BY 1`,
} as const

/** The seconds from a time of the server until its `now()`, which has no time zone. Negative for a time in the future. */
export const measureServerSeconds = (time: string, now: string): number =>
  roundedSeconds(utcMs(now) - utcMs(time))

/** A time of the server in milliseconds since the epoch. */
export const utcMs = (time: string): number => {
  const ms = Date.parse(/(?:Z|[+-]\d\d:\d\d)$/.test(time) ? time : `${time}Z`)
  if (Number.isNaN(ms)) throw new TypeError('invalid time')
  return ms
}
