import { changedAgo, sqlText, thresholds } from '@restate-preflight/core/host'
import type { CallGroup } from '@restate-preflight/core/model'
import { readCallPositions } from './positions.ts'
import type { Query } from './query-budget.ts'

/** The most journals that a read looks up. */
const maxCalls = 300

/** For how long the example of each of these groups has slept or will sleep. A timer next to another wait is its timeout, and no sleep. */
export const readTimers = async (
  groups: readonly CallGroup[],
  query: Query,
  version: string,
): Promise<ReadonlyMap<CallGroup, number>> => {
  const byId = new Map(
    groups
      .filter(({ deployment, error }) => deployment !== null && error === undefined)
      .sort((a, b) => changedAgo(a).newest - changedAgo(b).newest)
      .flatMap((group) => (group.example === undefined ? [] : [[group.example, group] as const]))
      .slice(0, maxCalls),
  )
  if (byId.size === 0) return new Map()
  const startedMs = performance.now()
  const rows = await query<TimerRow>(timersQuery([...byId.keys()]))
  const waiting = rows.filter(({ pending_ms: ms }) => ms > 0)
  const positions = await readCallPositions(
    waiting.map(({ id }) => id),
    query,
    version,
  )
  const passedMs = performance.now() - startedMs
  return new Map(
    rows.flatMap(({ id, fired_ms: firedMs, longest_ms: longestMs, pending_ms: ms, left_ms: leftMs }) => {
      const { kind = 'timer' } = positions.get(id) ?? {}
      // If the timer has fired between the two queries, the position only shows what came after it.
      const pendingMs = leftMs <= passedMs || kind === 'timer' || kind === 'code' ? ms : 0
      const sleptMs = Math.min(firedMs + pendingMs, thresholds.timerRepeats * Math.max(longestMs, pendingMs))
      const group = byId.get(id)
      return group === undefined || sleptMs <= 0 ? [] : [[group, sleptMs / 1_000] as const]
    }),
  )
}

interface TimerRow {
  readonly id: string
  /** The sum and the longest of the timers that have fired, and the timer with which the journal ends. */
  readonly fired_ms: number
  readonly longest_ms: number
  readonly pending_ms: number
  /** The time until that last timer fires. */
  readonly left_ms: number
}

/** A timer has fired if the journal has grown after its time, give or take the difference between the clocks of nodes. */
const timersQuery = (ids: readonly string[]): string => `-- restate-preflight: timers
  SELECT id, sum(CASE WHEN due <= last THEN due - began ELSE 0 END) AS fired_ms,
    max(CASE WHEN due <= last THEN due - began ELSE 0 END) AS longest_ms, max(CASE WHEN is_last THEN due - began ELSE 0 END) AS pending_ms,
    max(CASE WHEN is_last THEN due ELSE 0 END) - CAST(now() AS BIGINT) / 1000000 AS left_ms
  FROM (
    SELECT id, CAST(appended_at AS BIGINT) AS began, CAST(regexp_match(entry_lite_json, '"wake_up_time":(\\d+)')[1] AS DOUBLE) AS due,
      max(CAST(appended_at AS BIGINT)) OVER call + 50 AS last, index = max(index) OVER call AS is_last
    FROM sys_journal WHERE id IN (${ids.map(sqlText).join(', ')}) WINDOW call AS (PARTITION BY id)
  ) WHERE due IS NOT NULL GROUP BY 1`
