import { rowsToRead, type CallSample } from './sample.ts'

/**
 * The status of a row of `joinCallTables`. The view `sys_invocation` has one too, but no query may use it: during an upgrade to
 * Restate 1.8.2, it fails for each partition whose leader is older, and from then on it has other values for calls that are retried.
 */
export const callStatus = `CASE WHEN status = 'inboxed' THEN 'pending' WHEN status <> 'invoked' THEN status
        WHEN in_flight THEN 'running' WHEN retry_count > 0 THEN 'backing-off' ELSE 'ready' END`

/** The stored calls as `c`, each with what the invoker knows about it as `s`. Restate keeps the left side of a join in memory. */
export const joinCallTables = (sample: CallSample | undefined, onlyOpen: boolean): string =>
  `sys_invocation_state s RIGHT JOIN ${rowsToRead('sys_invocation_status', sample, onlyOpen)} c ON c.id = s.id`

/** A table of calls with their ID, their status and these columns. With a sample, it has only the open calls. */
export const selectCalls = (columns: string, sample?: CallSample): string =>
  `(SELECT c.id, ${callStatus} AS status, ${columns} FROM ${joinCallTables(sample, true)})`

/** The columns `service`, `handler` and `deployment`. */
export const placeColumns =
  'target_service_name AS service, target_handler_name AS handler, pinned_deployment_id AS deployment'

/** The column `waits`: whether the SDK has reported a wait. Restate 1.6 does not show that. */
export const waitsColumn = (showsWaits: boolean): string =>
  `${showsWaits ? 'last_awaiting_on_future_json IS NOT NULL' : 'false'} AS waits`

/** The column `retention`: what Restate keeps of an open call after its end. It is null if that is the whole journal, as by default. */
export const retentionColumn = `CASE WHEN c.status = 'completed' OR CAST(journal_retention AS BIGINT) > 0 THEN NULL
        WHEN CAST(completion_retention AS BIGINT) > 0 THEN 'result' ELSE 'nothing' END AS retention`
