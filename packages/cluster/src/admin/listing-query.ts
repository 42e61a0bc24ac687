import { type CallQuery, invokedStatuses } from '@restate-preflight/core/helpers'
import { sqlText } from '@restate-preflight/core/host'
import { clockToleranceSeconds } from '@restate-preflight/core/model'
import { placeColumns, selectCalls, waitsColumn } from './call-rows.ts'
import { openStates } from './outcome-queries.ts'

/** Lists the selected calls with their ages. Failing calls come from the table that the counts of findings come from. */
export const listingQuery = (selection: CallQuery, hasScheduler: boolean): string => {
  const {
    places,
    failing = false,
    asOf,
    after,
    idleSince,
    idleSeconds,
    withoutWaiting,
    withEndedWaits,
    maxProtocol,
  } = selection
  const where = [
    `(${places.map(placeSql).join(' OR ') || 'false'})`,
    statusSql(selection),
    ...(failing ? failingSql(selection) : []),
    ...(asOf == null ? [] : [`since <= ${Date.parse(asOf)}`]),
    ...(after === undefined ? [] : [`since > ${Date.parse(after)}`]),
    ...(selection.fromFuture === true ? [`since > ${nowMs} + ${clockToleranceSeconds * 1_000}`] : []),
    ...(idleSince === undefined ? [] : [`(changed <= ${Date.parse(idleSince)} OR ${suspendedSince(asOf)})`]),
    ...(idleSeconds === undefined ? [] : [`changed <= ${nowMs} - ${idleSeconds * 1_000}`]),
    ...(withoutWaiting === true && withEndedWaits !== true ? ['NOT waits'] : []),
    ...(maxProtocol === undefined
      ? []
      : [
          `id IN (SELECT id FROM sys_invocation_status WHERE status <> 'completed' AND (pinned_service_protocol_version <= ${maxProtocol}${selection.movable === true ? ' OR pinned_deployment_id IS NULL' : ''}))`,
        ]),
  ]
  const states = failing
    ? openStates({ sample: undefined, splits: [], hasScheduler, listsIds: false })
    : allStates(hasScheduler)
  return `-- restate-preflight: listing${states}
    SELECT id, ${nowMs} - started AS age_ms, changed FROM states WHERE ${where.join(' AND ')}`
}

const nowMs = 'CAST(now() AS BIGINT) / 1000000'

/**
 * A report counts calls by the status that they have at its time, `asOf`. Restate later suspends those that still wait, and pauses those
 * that still fail. Neither is progress, so they stay selected.
 */
const statusSql = ({ statuses, failing, asOf, idleSince, withoutWaiting }: CallQuery): string => {
  if (statuses === undefined) return "status <> 'completed'"
  const conditions = [among('status', statuses)]
  if (statuses.includes('running') && idleSince !== undefined && withoutWaiting !== true)
    conditions.push(suspendedSince(asOf))
  if (statuses.includes('backing-off') && failing === true && asOf != null)
    conditions.push(`status = 'paused' AND changed > ${Date.parse(asOf)}`)
  return `(${conditions.join(' OR ')})`
}

/** Restate renews the time of a call when it suspends it. Only the journal shows whether such a call has also made progress. */
const suspendedSince = (asOf: CallQuery['asOf']): string =>
  asOf == null ? 'false' : `status = 'suspended' AND changed > ${Date.parse(asOf)}`

/** Unlike `openStates`, it has suspended and scheduled calls, and no errors. */
const allStates = (hasScheduler: boolean): string => `
    WITH states AS ${selectCalls(`${placeColumns}, ${timeColumns}, ${waitsColumn(hasScheduler)}`)}`

const timeColumns = `CAST(created_at AS BIGINT) AS since, CAST(modified_at AS BIGINT) AS changed,
        CAST(CASE WHEN scheduled_at IS NULL THEN created_at ELSE coalesce(scheduled_start_at, modified_at) END AS BIGINT) AS started`

const failingSql = ({ statuses = invokedStatuses, withError, codes, asOf }: CallQuery): readonly string[] => [
  withError === true
    ? `(state = 'retrying' OR state = 'paused' AND (event LIKE '%"error_message"%' OR last_failure IS NOT NULL))`
    : "state IN ('retrying', 'paused')",
  // A call that was still retried at the time of the count was not counted as paused.
  ...(asOf != null && statuses.every((status) => status === 'paused')
    ? [`changed <= ${Date.parse(asOf)}`]
    : []),
  ...(codes === undefined
    ? []
    : [
        among(
          errorCode,
          codes.map((code) => code ?? ''),
        ),
      ]),
]

const errorCode = `coalesce(regexp_match(event, '"restate_doc_error_code":"(\\w+)"')[1], last_failure_error_code, '')`

const placeSql = ({ service, handler, deployment, call: id }: CallQuery['places'][number]): string =>
  Object.entries({ service, handler, deployment, id })
    .flatMap(([column, value]) =>
      value === undefined ? [] : value === null ? `${column} IS NULL` : `${column} = ${sqlText(value)}`,
    )
    .join(' AND ') || 'true'

const among = (column: string, values: readonly string[]): string =>
  values.length === 0 ? 'false' : `${column} IN (${values.map(sqlText).join(', ')})`
