import { handlerKey, sqlText } from '@restate-preflight/core/host'
import type { FailedStep } from '@restate-preflight/core/model'
import { type CountRow, isSuccess } from './counts.ts'
import { errorText } from './error-text.ts'
import { unescaped } from './failures.ts'
import type { Query } from './query-budget.ts'

/** The journals that are read for each side of a handler, and for all handlers. */
const [perSide, maxCalls] = [16, 400]

/** The step of each handler whose failures have risen most since `sinceMs`, in calls that have succeeded all the same. */
export const readFailedSteps = async (
  counts: readonly CountRow[],
  sinceMs: number,
  query: Query,
): Promise<readonly FailedStep[]> => {
  const handlers = [...Map.groupBy(counts.filter(isSuccess), handlerKey).values()]
  const size = Math.max(1, Math.min(perSide, Math.floor(maxCalls / handlers.length)))
  const idsOf = (rows: readonly CountRow[], isNew: boolean): readonly string[] => {
    const own = rows
      .filter((row) => row.first_start >= sinceMs === isNew)
      .sort((a, b) => a.last_ms - b.last_ms)
    return [...new Set(own.flatMap((row) => row.success_ids?.match(/\S+/g) ?? []))].slice(0, size)
  }
  const failuresOf = async (ids: readonly string[]) =>
    ids.length === 0 ? [] : query<StepRow>(stepsQuery(ids))
  const later = await failuresOf(handlers.flatMap((rows) => idsOf(rows, true)))
  const affected = handlers.filter((rows) => later.some(({ id }) => idsOf(rows, true).includes(id)))
  const all = [...later, ...(await failuresOf(affected.flatMap((rows) => idsOf(rows, false))))]
  // The name of a step can contain an ID.
  const steps = [
    ...Map.groupBy(all, ({ step = '' }) => step.replaceAll(/[^\s:/_-]*\d[^\s:/_-]*/g, '')).values(),
  ]
  const worst = affected.flatMap((rows) =>
    steps
      .flatMap((same) => {
        const shareIn = (ids: readonly string[]) => ({
          calls: ids.length,
          failed: ids.filter((id) => same.some((row) => row.id === id)).length,
        })
        const [before, after] = [shareIn(idsOf(rows, false)), shareIn(idsOf(rows, true))]
        const [example, [place]] = [same.find(({ id }) => idsOf(rows, true).includes(id)), rows]
        const rise = after.failed / after.calls - before.failed / before.calls
        return example && place && rise > 0 ? { place, example, before, after, rise } : []
      })
      .sort((a, b) => b.rise - a.rise)
      .slice(0, 1),
  )
  const errors =
    worst.length === 0 ? [] : await query<ErrorRow>(errorsQuery(worst.map(({ example }) => example)))
  return worst.map(({ place: { service, handler }, example: { id, step = '' }, before, after }) => {
    const { code = '500', message = '' } = errors.find((row) => row.id === id) ?? {}
    return {
      service,
      handler,
      step,
      reason: errorText(`[${code}] ${unescaped(message)}`),
      status: Number(code),
      before,
      after,
    }
  })
}

interface StepRow {
  readonly id: string
  readonly step?: string
  readonly index: number
}

interface ErrorRow {
  readonly id: string
  readonly code?: string
  readonly message?: string
}

/** The first five steps of each call that have failed. */
const stepsQuery = (ids: readonly string[]): string => `-- restate-preflight: steps
  SELECT id, step, index FROM (
    SELECT id, left(min(name), 100) AS step, max(index) AS index, row_number() OVER (PARTITION BY id ORDER BY max(index)) AS place
    FROM sys_journal WHERE id IN (${ids.map(sqlText).join(', ')}) AND entry_type LIKE '%: Run'
    GROUP BY id, regexp_match(entry_lite_json, '"(?:completion_id|CompletionId)":(\\d+)')[1]
    HAVING bool_or(entry_lite_json LIKE '%"result":"Failure"%')
  ) WHERE place <= 5`

const errorsQuery = (steps: readonly StepRow[]): string => `-- restate-preflight: steps
  SELECT id, regexp_match(entry_json, '"code":(\\d+)')[1] AS code,
    left(regexp_match(entry_json, '"message":"((?:[^"\\\\]|\\\\.)*)')[1], 1000) AS message
  FROM sys_journal WHERE id IN (${steps.map(({ id }) => sqlText(id)).join(', ')})
    AND concat(id, ' ', index) IN (${steps.map(({ id, index }) => sqlText(`${id} ${index}`)).join(', ')})`
