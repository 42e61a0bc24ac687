import { sqlText } from '@restate-preflight/core/host'

/** What a row of running calls says about their waits. */
export interface Waits {
  /** Whether the SDK has reported a wait. Restate keeps that report after the wait has ended, until the next step. */
  readonly waits?: boolean
  /** Some of the calls with such a report. */
  readonly waiting?: readonly string[]
}

/** The number of calls whose journals are looked up, for one row and for all rows. */
const perRow = 3
const maxCalls = 600

/** The column `waiting`, for rows that are grouped by `waits`. */
export const waitingColumn = (waits: string): string =>
  `array_slice(array_agg(id) FILTER (WHERE ${waits}), 1, ${perRow}) AS waiting`

/** The rows whose calls hang after their wait has ended. Earlier rows are looked at first. */
export const withEndedWaits = async <Row extends Waits>(
  rows: readonly Row[],
  query: (sql: string) => Promise<readonly { readonly id: string }[]>,
): Promise<ReadonlySet<Row>> => {
  const ids = rows.flatMap(({ waiting = [] }) => waiting).slice(0, maxCalls)
  if (ids.length === 0) return new Set()
  const ended = new Set((await query(arrivedQuery(ids))).map(({ id }) => id))
  return new Set(rows.filter(({ waiting }) => waiting?.every((id) => ended.has(id)) === true))
}

/**
 * The calls whose journal has the result that they last waited for. An SDK that waits on reports the rest anew. Named signals and the
 * cancellation, which is signal 1, can arrive more than once, so they show nothing.
 */
const arrivedQuery = (ids: readonly string[]): string => `-- restate-preflight: arrived
    SELECT DISTINCT s.id FROM sys_invocation_state s JOIN (
      SELECT id, regexp_match(entry_lite_json, '"id":(\\{"(?:CompletionId|SignalIndex)":\\d+\\})')[1] AS arrived FROM sys_journal
      WHERE id IN (${ids.map(sqlText).join(', ')}) AND entry_type LIKE 'Notification%'
    ) j ON j.id = s.id
    WHERE arrived <> '{"SignalIndex":1}' AND strpos(last_awaiting_on_future_json, arrived) > 0`
