import { sqlText } from '@restate-preflight/core/host'
import { durationSteps } from '@restate-preflight/core/model'
import { callStatus, joinCallTables, retentionColumn } from './call-rows.ts'
import { waitingColumn } from './ended-waits.ts'
import { maxRows } from './queries.ts'
import { quickColumn, quickCounters } from './quick-durations.ts'
import { rowsToRead, type CallSample, selectWeightedCalls } from './sample.ts'

/** The period for which reports count calls. */
export const windowSeconds = 900

/** The values of the columns `result` and `period`. Numbers are cheaper to group by than texts. `lately` is a part of the window. */
export const results = { succeeded: 0, failed: 1, cancelled: 2, open: 3 } as const
export const periods = { recent: 0, lately: 1, earlier: 2 } as const

/** The errors of an attempt that only found its stream or a shared connection closed. They do not show the reason. */
export const vagueError = /closed request stream|connection is closed/

/** Which calls the queries read. */
export interface CallScope {
  readonly sample: CallSample | undefined
  /** As in `CollectOptions`. */
  readonly services?: readonly string[] | undefined
  /** No row has calls from both sides of one of these times, which are in milliseconds since the epoch. */
  readonly splits: readonly number[]
  /** Whether the server has a scheduler, and shows what a running call waits for. */
  readonly hasScheduler: boolean
  /** Whether the open calls are known to be few enough for the server to hold their IDs in memory. */
  readonly listsIds: boolean
  /** Whether a few IDs of successes are wanted, to look at their steps. */
  readonly listsSuccesses?: boolean
}

/**
 * Counts the calls in one pass, by state, age and duration. Failures are first grouped by the tenth of a second, or by the minute outside of
 * the window, to count those since the last success. Errors are grouped by their code and their first letter, because texts can be unique.
 */
export const countsQuery = (scope: CallScope): string => `-- restate-preflight: counts
    WITH calls AS (
      SELECT *, ${nowMs} - changed AS age, coalesce(ended, ${nowMs}) - started AS took,
        CASE WHEN ended IS NULL THEN ${results.open} WHEN failure IS NULL THEN ${results.succeeded}
          WHEN failure IN (${cancellations}) THEN ${results.cancelled} ELSE ${results.failed} END AS result
      FROM ${selectWeightedCalls(callsIn(scope, false), scope.sample)} WHERE ${countsEnded(scope)} OR ended IS NULL
    ), bins AS (
      SELECT service, handler, deployment, status, invoked_by, caller, result, is_sampled, retention,
        CASE WHEN result = ${results.open} THEN ${periods.recent} WHEN age >= ${windowSeconds * 1_000} THEN ${periods.earlier}
          WHEN age BETWEEN 10000 AND 30000 THEN ${periods.lately} ELSE ${periods.recent} END AS period,
        CASE ${durationSteps.map((seconds, step) => `WHEN took < ${seconds * 1_000} THEN ${step}`).join(' ')}
          ELSE ${durationSteps.length} END AS steps,
        ${binOf('age', 2)} AS age_bin, ${binOf('took', 2)} AS took_bin, ${eraOf(scope, 'changed')} AS era,
        left(regexp_replace(left(failure, 80), ' \\S*\\d\\S*', '', 'g'), 7) AS kind,
        CASE WHEN result <> ${results.failed} THEN 0 WHEN age < ${windowSeconds * 1_000} THEN age / 100 ELSE age / 60000 END AS moment,
        count(*) AS count, sum(weight) AS estimate, min(age) AS last, max(age) AS first, min(left(failure, 300)) AS reason,
        min(CASE WHEN result <> ${results.succeeded} OR took >= 1000 THEN id END) AS example, min(erred) AS erred,
        min(started) AS first_start, max(started) AS last_start, sum(took) AS took_ms, ${quickCounters},
        min(created_at) AS created, max(created_at) AS last_created, max(scheduled_start_at) AS last_due,
        min(scheduled_start_at) AS first_due, ${successIds(scope)} AS success_ids,
        ${scope.listsIds ? openIds : "''"} AS open_ids
      FROM calls GROUP BY ${columns(16)}
    ), compared AS (
      SELECT *, result = ${results.failed} AND first < coalesce(CASE WHEN deployment IS NULL
        THEN min(CASE WHEN result = ${results.succeeded} THEN last END) OVER (PARTITION BY service, handler)
        ELSE min(CASE WHEN result = ${results.succeeded} THEN last END) OVER (PARTITION BY service, handler, deployment)
        END, first + 1) AS in_a_row
      FROM bins
    )
    SELECT service, handler, deployment, status, invoked_by, caller, result, is_sampled, retention, period, steps, in_a_row, sum(count) AS count,
      sum(estimate) AS estimate, min(first_due) AS first_due, min(success_ids) AS success_ids,
      min(last) AS last_ms, max(first) AS first_ms, min(reason) AS reason, min(example) AS example, min(erred) AS erred,
      min(first_start) AS first_start, max(last_start) AS last_start, sum(took_ms) AS took_ms,
      ${quickColumn(`result = ${results.succeeded} AND period <> ${periods.earlier} AND steps = 0 AND sum(count) > 1`)},
      min(created) AS created, max(last_created) AS last_created, max(last_due) AS last_due, min(open_ids) AS open_ids, now() AS now
    FROM compared GROUP BY ${columns(12)}, age_bin, took_bin, era, kind LIMIT ${maxRows + 1}`

/**
 * The table `states`, which shows for each call that is queued, running or paused why it has not ended.
 *
 * Since Restate 1.8, a call that waits for its next attempt is `ready` and has no `last_failure`, and paused calls never have one. The
 * events of the journal show the errors in all versions. An error stands until the journal grows, also after a pause or a move, which
 * renew `changed`. A call that runs again after one error may succeed, so it needs two, except in the first second of the attempt:
 * Restate 1.8 starts attempts on whole seconds, so all failing calls can run at once. An attempt that lasts has got past an error
 * of connecting.
 *
 * A queue moves when a call at its head starts, and when a call ends that has waited in it. While the key passes to the next call,
 * no running call holds it. So calls also wait behind a call if their queue has just moved, or if only the scheduler shows the lock.
 */
export const openStates = (scope: CallScope): string => `
    WITH open AS (
      SELECT * FROM ${callsIn(scope, true)} WHERE status <> 'scheduled'
        AND (ended IS NULL OR (ended > ${nowMs} - 30000 AND running - started > 1000))
    ), errors AS (
      SELECT ${carried}, min(${msOf('appended_at')}) AS failing_since, count(owner) AS errors,
        count(owner) FILTER (WHERE ${msOf('appended_at')} >= changed - 1) AS new_errors,
        last_value(event_json ORDER BY appended_at) AS event, greatest(last_start_at, max(appended_at)) AS attempted
      FROM open LEFT JOIN (SELECT id AS owner, appended_at, event_json, after_journal_entry_index AS entry FROM ${errorEventsIn(scope, true)})
        ON owner = id AND entry + 1 >= journal_size
      GROUP BY ${carried}
    ), queues AS (
      SELECT *, max(ended) OVER queue AS last_end, bool_or(status IN ('running', 'suspended')) OVER queue AS head_works,
        min(CASE WHEN key IS NULL OR status IN ('pending', 'completed') THEN NULL
          WHEN status IN ('running', 'suspended') THEN running ELSE changed END) OVER queue AS head_since,
        count(CASE WHEN status = 'pending' THEN key END) OVER queue AS queued
      FROM errors WINDOW queue AS (PARTITION BY service, key)
    ), states AS (
      SELECT *, CASE WHEN status = 'paused' THEN 'paused'
        WHEN status = 'backing-off' OR (errors > 0 AND (status = 'ready' OR (status = 'running'
          AND (attempted > now() - INTERVAL '1 second'
            OR ((new_errors > 1 OR (new_errors > 0 AND retry_count > 2)) AND NOT (${hasConnected})))))) THEN 'retrying'
        WHEN status = 'running' THEN 'running' WHEN status = 'ready' OR key IS NULL THEN 'unstarted'
        WHEN head_works OR greatest(head_since, last_end) > ${nowMs} - 1000 THEN 'behind-call'
        WHEN head_since IS NOT NULL THEN 'behind-failure' WHEN blocked_on = 'lock' THEN 'behind-call' ELSE 'unstarted' END AS state,
        CASE WHEN status = 'paused' OR errors = new_errors THEN NULL WHEN new_errors = 0 THEN 'waiting' ELSE 'failed' END AS resumed,
        coalesce(failing_since, CASE WHEN status IN ('pending', 'ready') THEN greatest(changed, started, head_since, last_end) END, changed) AS since
      FROM ${scope.hasScheduler ? '(SELECT id AS blocked, blocked_on FROM sys_scheduler) RIGHT JOIN queues ON blocked = vqueue_id' : '(SELECT *, CAST(NULL AS VARCHAR) AS blocked_on FROM queues)'}
      WHERE status NOT IN ('completed', 'suspended')
    )`

/** Groups the rows of `openStates` by state, error and age. */
export const openQuery = (scope: CallScope): string => `-- restate-preflight: open${openStates(scope)}
    SELECT service, handler, deployment, caller, is_sampled, retention, state, state = 'running' AND waits AS waits,
      coalesce(regexp_match(event, '"restate_doc_error_code":"(\\w+)"')[1], last_failure_error_code) AS code,
      CAST(regexp_match(event, '"error_code":(\\d+)')[1] AS INT) AS error_status, resumed,
      count(*) AS count, first_value(id ORDER BY since) AS example, min(since) AS first_since, min(erred) AS erred,
      min(started) AS first_start, max(started) AS last_start, sum(${nowMs} - started) AS took_ms,
      array_slice(array_agg(since ORDER BY since DESC), 1, 20) AS newest, array_slice(array_agg(id), 1, ${maxIds}) AS ids,
      array_slice(array_agg(CAST(partition_key AS VARCHAR) ORDER BY since DESC), 1, 20) AS partition_keys,
      last_value(attempted ${byAttempt}) AS attempted, last_value(attempted_on ${byAttempt}) AS attempted_on,
      last_value(left(regexp_match(event, '"error_message":"((?:[^"\\\\]|\\\\.)*)')[1], 1000) ${byAttempt}) AS escaped_message,
      last_value(${failedStep} ${byAttempt}) AS escaped_step,
      last_value(left(last_failure, 1000) ${byAttempt}) AS last_failure, sum(queued) AS queued,
      last_value(CASE WHEN state LIKE 'behind%' THEN left(key, 100) END ORDER BY queued) AS lock,
      min(nullif(blocked_on, 'lock')) AS blocked_on, ${waitingColumn("state = 'running' AND waits")}
    FROM states
    GROUP BY ${columns(11)}, ${binOf(`${nowMs} - since`, 2)}, ${binOf(`${nowMs} - started + 1`, 4)}, ${eraOf(scope, 'since')}, least(journal_size, 8)
    LIMIT ${maxRows + 1}`

/** A connection is refused at once. A vague error can also stand for one that timed out, which takes 10 s by default. */
const hasConnected = `event ~ '(unable to reach|h2 pool connection error).*Connection refused'
  OR (event ~ '${vagueError.source}' AND deployment IS NOT NULL AND attempted < now() - INTERVAL '11 seconds')`

/** The name of the step in which the error of the column `event` was thrown, as the beginning of a JSON string. */
export const failedStep = `left(regexp_match(event, '"related_command_name":"((?:[^"\\\\]|\\\\.)+)","related_command_type":"Run"')[1], 100)`

/** Advice names up to this many calls by their IDs. */
export const maxIds = 10

const openIds = `array_to_string(array_slice(array_agg(id) FILTER (WHERE ended IS NULL), 1, ${maxIds}), ' ')`

const countsEnded = ({ services }: CallScope): string =>
  services === undefined ? 'is_sampled' : `(is_sampled AND service IN (${services.map(sqlText).join(', ')}))`

/** A sample of four calls that needs no memory. IDs are random. */
const successIds = ({ listsSuccesses = false }: CallScope): string =>
  listsSuccesses
    ? "concat_ws(' ', min(id), max(id), first_value(id ORDER BY started), last_value(id ORDER BY started))"
    : "''"

/** The failures of calls that an operator or a caller has ended. */
export const cancellations = "'[409] Cancelled', '[409] cancelled', '[409] canceled', '[409] killed'"

const carried = `id, partition_key, vqueue_id, service, key, handler, deployment, caller, is_sampled, retention, status, started, running,
  changed, ended, erred, journal_size, waits, retry_count, last_start_at, last_failure, last_failure_error_code, attempted_on`

/** Puts the call that has failed last at the end, among those with a clear error. An attempt that still runs has not failed. */
const byAttempt = `ORDER BY status <> 'running', coalesce(event, last_failure, '') !~ '${vagueError.source}', attempted NULLS FIRST`

const msOf = (time: string): string => `CAST(${time} AS BIGINT)`
const nowMs = `${msOf('now()')} / 1000000`

const columns = (count: number): string => Array.from({ length: count }, (_, index) => index + 1).join(', ')

/** Times below half a second share a bin. */
const binOf = (ms: string, perDoubling: number): string =>
  `floor(${perDoubling} * log2(CAST(greatest(${ms}, 500) AS DOUBLE)))`

/** A number that differs between the sides of each split, and between calls with and without a failed attempt. */
const eraOf = ({ splits }: CallScope, changed: string): string =>
  [
    'CAST(erred IS NULL AS INT)',
    ...['started', changed, 'coalesce(erred, 0)'].flatMap((time, place) =>
      splits.map((ms) => `CAST(${time} >= ${ms} AS INT) * ${100 ** (place + 1)}`),
    ),
  ].join(' + ')

const errorEventsIn = ({ sample }: CallScope, onlyOpen: boolean): string =>
  `${rowsToRead('sys_journal_events', sample, onlyOpen)} WHERE event_type IN ('TransientError', 'Paused')
    AND strpos(event_json, '"error_message"') > 0`

/**
 * One row for each call, with its times in milliseconds.
 * Restate keeps the left side of a join in memory, and fills `scheduled_start_at` only if a query also reads `scheduled_at`.
 */
const callsIn = (scope: CallScope, onlyOpen: boolean): string => `(
    SELECT c.id, c.partition_key, target_service_name AS service, target_service_key AS key, target_handler_name AS handler,
      pinned_deployment_id AS deployment, invoked_by, coalesce(invoked_by_service_name, invoked_by_subscription_id) AS caller, is_sampled,
      ${callStatus} AS status, ${retentionColumn},
      ${msOf('CASE WHEN scheduled_at IS NULL THEN created_at ELSE coalesce(scheduled_start_at, running_at, modified_at) END')} AS started,
      ${msOf('running_at')} AS running, ${msOf('coalesce(completed_at, modified_at)')} AS changed, ${msOf('completed_at')} AS ended, erred,
      completion_failure AS failure, created_at, scheduled_start_at, journal_size, retry_count, last_start_at, last_failure,
      last_failure_error_code, last_attempt_deployment_id AS attempted_on,
      ${scope.hasScheduler ? 'vqueue_id, last_awaiting_on_future_json IS NOT NULL' : "'' AS vqueue_id, false"} AS waits
    FROM (SELECT id AS erring, min(${msOf('appended_at')}) AS erred FROM ${errorEventsIn(scope, onlyOpen)} GROUP BY 1)
    RIGHT JOIN (${joinCallTables(scope.sample, onlyOpen)}) ON erring = c.id
  )`
