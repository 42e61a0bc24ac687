import type { StoppedLoops } from '@restate-preflight/core/model'
import { type CountRow, secondsOf } from './counts.ts'
import { errorText } from './error-text.ts'
import { cancellations, results } from './outcome-queries.ts'
import type { CallRead } from './read-calls.ts'
import { rowsToRead, type CallSample } from './sample.ts'

/** The loops of delayed calls that have ended with an error. The query is only sent if the counts show such a call. */
export const readStoppedLoops = async ({
  source,
  sample,
  counts,
  nowMs,
}: CallRead): Promise<readonly StoppedLoops[]> => {
  if (!counts.some(mayEndLoop)) return []
  const rows = await source.query<LoopRow>(loopsQuery(sample))
  return rows.map(({ service, handler, key, count, example, status = 500, reason, ended }) => ({
    service,
    handler,
    ...(key !== undefined && { objectKey: key }),
    count,
    example,
    status,
    reason: errorText(reason),
    seconds: secondsOf(nowMs - ended),
  }))
}

/** Finds the delayed calls that a target has sent to itself and that have failed, if that target has no later or open call. */
export const loopsQuery = (sample: CallSample | undefined): string => {
  const calls = rowsToRead('sys_invocation_status', sample, false)
  return `-- restate-preflight: loops
    WITH failed AS (
      SELECT id, target, target_service_name AS service, target_handler_name AS handler, left(target_service_key, 100) AS key,
        left(completion_failure, 300) AS reason, created_at, CAST(completed_at AS BIGINT) AS ended
      FROM ${calls} WHERE invoked_by_target = target AND scheduled_at IS NOT NULL AND completion_failure NOT IN (${cancellations})
      ORDER BY ended DESC LIMIT ${maxFailures}
    ), targets AS (
      SELECT c.target, max(c.created_at) AS latest FROM (SELECT DISTINCT target FROM failed) f JOIN ${calls} c ON c.target = f.target
      GROUP BY 1 HAVING bool_and(c.status = 'completed')
    )
    SELECT service, handler, CAST(regexp_match(reason, '^.(\\d+)')[1] AS INT) AS status, count(*) AS count, max(ended) AS ended,
      max(id) AS example, last_value(key ORDER BY id) AS key, last_value(reason ORDER BY id) AS reason
    FROM failed f JOIN targets t ON t.target = f.target AND latest = created_at GROUP BY 1, 2, 3`
}

/** The server keeps this many of the newest failures in memory. */
const maxFailures = 10_000

interface LoopRow extends Pick<StoppedLoops, 'service' | 'handler' | 'count' | 'example' | 'reason'> {
  readonly key?: string
  readonly status?: number
  readonly ended: number
}

const mayEndLoop = ({ result, caller, service, last_due: due }: CountRow): boolean =>
  result === results.failed && caller === service && due !== undefined
