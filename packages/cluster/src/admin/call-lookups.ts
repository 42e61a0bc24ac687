/** Looks up calls by their IDs, so the memory of these queries does not grow with the number of stored calls. */
import { PreflightError } from '@restate-preflight/core'
import { type DescribedCall, handlerKey, maskTexts, sqlText } from '@restate-preflight/core/host'
import type { FailingCalls } from '@restate-preflight/core/model'
import { errorText } from './error-text.ts'
import { type FailingRow, isFailing, unescaped } from './failures.ts'
import type { Query } from './query-budget.ts'

/** Those of the calls whose journals were read, and have only their input and reads of state. */
export const callsWithoutSteps = async (ids: readonly string[], query: Query): Promise<readonly string[]> => {
  const rows = await query<{ readonly id: string }>(`-- restate-preflight: without-steps
    SELECT id FROM sys_journal WHERE id IN (${listOf(ids)}) GROUP BY 1
    HAVING count(*) = count(CASE WHEN entry_type IN (${listOf(harmlessEntries)}) THEN 1 END)`)
  return rows.map(({ id }) => id)
}

/**
 * A read has no effect, and SDKs compare its key. They compare neither what a run does nor how long a sleep takes, and can be told not to
 * compare the payloads of calls and writes.
 */
const harmlessEntries = [
  'Command: Input',
  'Command: GetEagerState',
  'Command: GetEagerStateKeys',
  'Command: GetLazyState',
  'Command: GetLazyStateKeys',
  'Notification: GetLazyState',
  'Notification: GetLazyStateKeys',
]

/** Those of the calls whose journals have not grown after this time, in milliseconds since the epoch. */
export const callsIdleSince = async (
  ms: number,
  ids: readonly string[],
  query: Query,
): Promise<readonly string[]> => {
  const rows = await query<{ readonly id: string }>(`-- restate-preflight: idle
    SELECT id FROM sys_journal WHERE id IN (${listOf(ids)}) GROUP BY 1 HAVING max(CAST(appended_at AS BIGINT)) <= ${ms}`)
  return rows.map(({ id }) => id)
}

/** The most journals that each read looks at. */
const maxJournals = 300

/** Marks the failing calls that have all taken steps. Rows differ in the sizes of their journals, so each is sampled. Without an answer, none is marked. */
export const withKnownSteps = async (
  failing: readonly FailingCalls[],
  rows: readonly FailingRow[],
  query: Query,
): Promise<readonly FailingCalls[]> => {
  const pinned = rows.filter((row) => isFailing(row) && row.deployment !== undefined)
  if (pinned.length === 0 || pinned.length > maxJournals) return failing
  const sampleOf = ({ example, ids = [example] }: FailingRow): readonly string[] =>
    ids.slice(0, Math.floor(maxJournals / pinned.length))
  const placeOf = (calls: FailingRow | FailingCalls): string => `${handlerKey(calls)} ${calls.deployment}`
  try {
    const found = new Set(await callsWithoutSteps(pinned.flatMap(sampleOf), query))
    const places = new Set(pinned.filter((row) => sampleOf(row).some((id) => found.has(id))).map(placeOf))
    return failing.map((calls) =>
      calls.deployment === null || places.has(placeOf(calls)) ? calls : { ...calls, haveSteps: true },
    )
  } catch (error) {
    if (PreflightError.is(error)) return failing
    throw error
  }
}

/** The handlers, keys and last errors of those of the calls that are still open. */
export const describedCalls = async (
  ids: readonly string[],
  query: Query,
): Promise<readonly DescribedCall[]> => {
  const rows = await query<DescribedCall>(`-- restate-preflight: descriptions
    SELECT target_service_name AS service, target_handler_name AS handler,
      CASE WHEN status NOT IN ('inboxed', 'scheduled') THEN left(target_service_key, 100) END AS key, code, reason
    FROM (SELECT * FROM sys_invocation_status WHERE id IN (${listOf(ids)}) AND status <> 'completed') LEFT JOIN (
      SELECT id AS owner, max(after_journal_entry_index) AS entry,
        last_value(regexp_match(event_json, '"restate_doc_error_code":"(\\w+)"')[1] ORDER BY appended_at) AS code,
        last_value(left(regexp_match(event_json, '"error_message":"((?:[^"\\\\]|\\\\.)*)')[1], 1000) ORDER BY appended_at) AS reason
      FROM sys_journal_events WHERE id IN (${listOf(ids)}) AND strpos(event_json, '"error_message"') > 0 GROUP BY 1
    ) ON owner = id AND entry + 1 >= journal_size`)
  return rows.map((row) => ({ ...maskTexts(row), reason: row.reason && errorText(unescaped(row.reason)) }))
}

const listOf = (texts: readonly string[]): string => texts.map(sqlText).join(', ')
