import { type CallReader, sqlText } from '@restate-preflight/core/host'
import { errorText } from './error-text.ts'
import { stepOf, unescaped } from './failures.ts'
import { failedStep } from './outcome-queries.ts'
import type { Query } from './query-budget.ts'

/** The steps and the lines of code that threw the last errors of these calls. */
export const originsOf = async (ids: readonly string[], query: Query): ReturnType<CallReader['origins']> => {
  const rows = ids.length === 0 ? [] : await query<OriginRow>(originsQuery(ids))
  return new Map(
    rows.map((row) => [
      row.id,
      { name: stepOf(row).step, thrownAt: ownFrames(unescaped(row.escaped_stack ?? '')) },
    ]),
  )
}

/** The innermost lines of a stack trace that belong neither to an SDK nor to its runtime. Python prints the innermost last. */
export const ownFrames = (stack: string): readonly string[] => {
  const frames = stack.split('\n').filter((line) => frame.test(line) && !foreign.test(line))
  return (stack.startsWith('Traceback') ? frames.toReversed() : frames)
    .slice(0, maxFrames)
    .map((line) => errorText(line.replace(/^\s+at /, '').replace('file://', '')))
}

const maxFrames = 3
const frame = /^\s+(?:at .*:\d+|File ".*", line \d+|\S+\.go:\d+)/
const foreign =
  /restatedev\/|dev\.restate\.sdk|-packages\/restate\/|[ (]node:|\/src\/(?:runtime|reflect|net)\/|java\.base\//

interface OriginRow {
  readonly id: string
  readonly escaped_step?: string
  readonly escaped_stack?: string
}

const originsQuery = (ids: readonly string[]): string => `-- restate-preflight: origins
    SELECT id, ${failedStep} AS escaped_step,
      left(regexp_match(event, '"error_stacktrace":"((?:[^"\\\\]|\\\\.)*)')[1], 8000) AS escaped_stack
    FROM (
      SELECT id, last_value(event_json ORDER BY appended_at) AS event FROM sys_journal_events
      WHERE id IN (${ids.map(sqlText).join(', ')}) AND strpos(event_json, '"error_message"') > 0 GROUP BY 1
    )`
