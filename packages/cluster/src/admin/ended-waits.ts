import { sqlText } from '@restate-preflight/core/host'
import type { Query } from './query-budget.ts'

/** What a row of running calls says about their waits. */
export interface WaitColumns {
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

/** The rows whose calls do not really wait: their wait has ended, or it is for a step of their own. Earlier rows are looked at first. */
export const falseWaitsIn = async <Row extends WaitColumns>(
  rows: readonly Row[],
  query: Query,
): Promise<ReadonlyMap<Row, 'running' | 'in-step'>> => {
  const ids = rows.flatMap(({ waiting = [] }) => waiting).slice(0, maxCalls)
  const found =
    ids.length === 0
      ? []
      : await query<{ readonly id: string; readonly state?: 'running' | 'in-step' }>(arrivedQuery(ids))
  const states = new Map(found.map(({ id, state }) => [id, state]))
  return new Map(
    rows.flatMap((row) => {
      const [state, ...others] = new Set(row.waiting?.map((id) => states.get(id)))
      return state === undefined || others.length > 0 ? [] : [[row, state] as const]
    }),
  )
}

/**
 * Whether the journal of a call has the result that it last waited for, or ends with a step. An SDK that waits on reports the rest anew.
 * Named signals and the cancellation, which is signal 1, can arrive more than once, so they show nothing.
 */
const arrivedQuery = (ids: readonly string[]): string => `-- restate-preflight: arrived
    SELECT s.id, CASE WHEN last_value(entry_type ORDER BY index) = 'Command: Run' THEN 'in-step'
      WHEN bool_or(entry_type LIKE 'Notification%' AND arrived <> '{"SignalIndex":1}' AND strpos(last_awaiting_on_future_json, arrived) > 0)
      THEN 'running' END AS state
    FROM sys_invocation_state s JOIN (
      SELECT id, index, entry_type, regexp_match(entry_lite_json, '"id":(\\{"(?:CompletionId|SignalIndex)":\\d+\\})')[1] AS arrived
      FROM sys_journal WHERE id IN (${ids.map(sqlText).join(', ')})
    ) j ON j.id = s.id GROUP BY 1`
