/**
 * Sets of calls, and the SQL that lists them. Restate's CLI only selects by ID or by target, and a target includes healthy calls.
 * @packageDocumentation
 */

import type { CallPosition, Calls, Instant, InvocationStatus } from '../model/index.ts'

/** The calls that a step is about. */
export type CallSelection = CallList | CallQuery

/** Calls by their IDs. */
export interface CallList {
  readonly ids: readonly string[]
  /** The statuses that they have, if known. Steps that no such call needs are left out. */
  readonly statuses?: readonly InvocationStatus[]
}

/** Calls by conditions, for any number of them. The query runs when the user runs the command. */
export interface CallQuery {
  /** A call must be in one of them. Entries of `facts.invocations` and `facts.failingCalls` can be passed as they are. */
  readonly places: readonly CallPlace[]
  /** Default: all open calls, or with `failing`, those that are retried or paused. */
  readonly statuses?: readonly InvocationStatus[]
  /** Only calls that have failed since their last progress, as `facts.failingCalls` counts them. */
  readonly failing?: boolean
  /** With `failing`: the codes that their last error may have. Null stands for no code, and for a pause by an operator. */
  readonly codes?: readonly (string | null)[]
  /** The time of the server when the calls were counted. Calls that were created or began to fail later are left out. */
  readonly asOf?: Instant | null | undefined
  /** Only calls that have made no progress since this time. */
  readonly idleSince?: Instant | undefined
  /** Only calls that have made no progress for this long when the query runs. */
  readonly idleSeconds?: number
  /** Leaves out running calls that only wait, for example for a sleep. Needs Restate 1.7. */
  readonly withoutWaiting?: boolean
  /** With `withoutWaiting`: keeps calls that still show a wait, although its result has arrived. */
  readonly withEndedWaits?: boolean
  /** With `failing`: leaves out paused calls that show no error, as after a pause by an operator. */
  readonly withError?: boolean
  /** The time of the count, if calls that arrive later are wanted too, so that there is no `asOf`. */
  readonly seenAt?: Instant | undefined
  /** Finds the calls again after a pause: those that failed, those that hung, or else all open calls. */
  readonly afterPause?: boolean
}

/** Where calls are. A field that is missing matches all calls. */
export interface CallPlace {
  readonly service?: string
  readonly handler?: string
  /** The deployment that the calls are pinned to; null for those without a pin. */
  readonly deployment?: string | null
}

/** Reads single calls from a cluster. Its methods reject with a `PreflightError`. */
export interface CallReader extends Disposable {
  /** All selected calls, the oldest first. */
  readonly list: (
    selection: CallQuery,
  ) => Promise<readonly { readonly id: string; readonly ageSeconds: number }[]>
  /** Where these calls are, unless they have ended. */
  readonly positions: (ids: readonly string[]) => Promise<ReadonlyMap<string, CallPosition>>
}

/** The statuses of calls that Restate is executing or retrying. They can be paused, and must be before they can move. */
export const invokedStatuses: readonly InvocationStatus[] = ['ready', 'running', 'backing-off']

/** The calls of these groups, which `query` must describe. A few calls are selected by their IDs, if all of these are known. */
export const selectionOf = (
  groups: readonly (Calls & { readonly ids?: readonly string[] })[],
  query: CallQuery,
  purpose: 'move' | 'end' = 'move',
): CallSelection => {
  // A list of IDs does not show which of its calls must be paused before they move.
  const areAlike = new Set(query.statuses?.map((status) => invokedStatuses.includes(status))).size === 1
  const ids = groups.flatMap(({ example, ids: own = [example] }) => own)
  const areFew = ids.length > 0 && ids.length <= (areAlike || purpose === 'end' ? maxIds : 1)
  if (!areFew || groups.some(({ count, ids: own }) => count !== (own?.length ?? 1))) return query
  return { ids, ...(query.statuses && { statuses: query.statuses }) }
}

const maxIds = 10

/** The query for the IDs of these calls. */
export const selectionSql = (query: CallQuery): string => {
  if (query.afterPause === true) return afterPauseSql(query)
  const { places, failing = false, codes, withError = false, asOf, idleSince } = query
  const statuses = query.statuses ?? (failing ? [...invokedStatuses, 'paused'] : undefined)
  const needsErrors =
    failing && (withError || codes !== undefined || statuses?.some((one) => one !== 'paused') === true)
  const time = needsErrors ? 'appended_at' : failing ? 'modified_at' : 'created_at'
  const where = [
    placesSql(places),
    statuses === undefined ? "status <> 'completed'" : among('status', statuses),
    ...(needsErrors ? ["appended_at >= modified_at - INTERVAL '1 ms'"] : []),
    ...(asOf == null ? [] : [`${time} <= ${sqlText(asOf)}`]),
    ...(idleSince === undefined ? [] : [`modified_at <= ${sqlText(idleSince)}`]),
    ...(query.idleSeconds === undefined
      ? []
      : [`modified_at <= now() - INTERVAL '${query.idleSeconds} seconds'`]),
  ]
  if (query.withoutWaiting === true && query.withEndedWaits === true) return notWaitingSql(where)
  if (query.withoutWaiting === true) where.push(`${awaited} IS NULL`)
  if (!needsErrors) return `SELECT id FROM sys_invocation WHERE ${where.join(' AND ')}`
  return byEventsSql(where, [
    // A call that runs again after one error may succeed.
    "(bool_or(status <> 'running' OR retry_count > 2) OR count(*) > 1)",
    ...(withError ? [endsWithError] : []),
    ...codesSql(codes, lastOf('event_json')),
  ])
}

/** A text as a literal of SQL. */
export const sqlText = (text: string): string => `'${text.replaceAll("'", "''")}'`

const awaited = 'last_awaiting_on_future_json'

/**
 * The calls that report no wait, or whose journal has the result of it. Small signals, such as the cancellation, belong to every wait.
 * Restate cannot run this as a subquery after `IN`.
 */
const notWaitingSql = (where: readonly string[]): string =>
  `SELECT id FROM sys_invocation LEFT JOIN (SELECT id AS owner, regexp_match(entry_lite_json, '(CompletionId.:[0-9]+[}]|SignalIndex.:[0-9]{2,}[}])')[1] AS arrived FROM sys_journal WHERE entry_type LIKE 'Notification%') ON owner = id WHERE ${where.join(' AND ')} GROUP BY id HAVING bool_or(${awaited} IS NULL OR strpos(${awaited}, arrived) > 0)`

/** A pause overwrites the status and the time of the last progress, and can hide the error. The journal and its events still show them. */
const afterPauseSql = (query: CallQuery): string => {
  const { places, asOf, idleSince, idleSeconds } = query
  const where = [placesSql(places), "status = 'paused'"]
  const since = asOf ?? query.seenAt
  const isPausedSince = since === undefined ? 'true' : `max(appended_at) > ${sqlText(since)}`
  if (query.failing === true) return byEventsSql(where, failedBeforePause(query, isPausedSince))
  if (idleSince === undefined && idleSeconds === undefined)
    return selectionSql({ places, asOf, statuses: ['paused', 'suspended'] })
  // Before Restate 1.8, the result of a slow step is still written after a pause, so only commands count as progress.
  const stepBy =
    idleSince === undefined ? `modified_at - INTERVAL '${idleSeconds} seconds'` : sqlText(idleSince)
  return byEventsSql(
    [...where, `step <= ${stepBy}`],
    [isPausedSince, `coalesce(${entryOf("event_type = 'Suspended'")} < ${entryOf()}, true)`],
    " JOIN (SELECT id AS owner, max(appended_at) AS step FROM sys_journal WHERE entry_type LIKE 'Command%' GROUP BY 1) ON owner = id",
  )
}

/** The calls had an error at the time of the count. Since then, at most the step that was running has ended. */
const failedBeforePause = (
  { statuses, codes, asOf }: CallQuery,
  isPausedSince: string,
): readonly string[] => {
  const counted = asOf == null ? `event_json ${hasError}` : `appended_at <= ${sqlText(asOf)}`
  const types = statuses?.includes('paused') === false ? ['TransientError'] : ['TransientError', 'Paused']
  return [
    `${entryOf()} <= ${entryOf(counted)} + 1`,
    asOf == null
      ? anyOf([isPausedSince, ...(types.includes('Paused') ? [endsWithError] : [])])
      : among(lastOf('event_type', counted), types),
    ...codesSql(codes, lastOf('event_json', counted)),
  ]
}

const byEventsSql = (where: readonly string[], having: readonly string[], join = ''): string =>
  `SELECT id FROM sys_invocation${join} JOIN sys_journal_events USING (id) WHERE ${where.join(' AND ')} GROUP BY id HAVING ${having.join(' AND ')}`

const filtered = (aggregate: string, condition: string | undefined): string =>
  condition === undefined ? aggregate : `${aggregate} FILTER (WHERE ${condition})`

/** A column of the last event of a call that meets the condition. */
const lastOf = (column: string, condition?: string): string =>
  filtered(`last_value(${column} ORDER BY appended_at)`, condition)

/** The position of that event in the journal. */
const entryOf = (condition?: string): string => filtered('max(after_journal_entry_index)', condition)

const hasError = "LIKE '%error_message%'"
const endsWithError = `${lastOf('event_json')} ${hasError}`

const codesSql = (codes: CallQuery['codes'], event: string): readonly string[] =>
  codes === undefined
    ? []
    : [
        among(
          `coalesce(regexp_match(${event}, 'doc_error_code.:.(RT[0-9]+)')[1], '')`,
          codes.map((code) => code ?? ''),
        ),
      ]

/** Handlers of one service share a condition if they have the same deployments. */
const placesSql = (places: readonly CallPlace[]): string => {
  const handlers = [...Map.groupBy(places, ({ service, handler }) => `${service}/${handler}`).values()].map(
    (same) => ({ ...same[0], pins: pinsSql(same) }),
  )
  const groups = Map.groupBy(handlers, ({ service, pins }) => `${service} ${pins.join()}`)
  const conditions = [...groups.values()].map((same) => {
    const names = same.flatMap(({ handler }) => handler ?? [])
    const [{ service, pins } = { pins: [] }] = same
    return [
      ...(service === undefined ? [] : [among('target_service_name', [service])]),
      ...(names.length < same.length ? [] : [among('target_handler_name', names)]),
      ...pins,
    ].join(' AND ')
  })
  return anyOf(conditions.map((condition) => condition || 'true'))
}

/** No condition if one of the places has all deployments. */
const pinsSql = (places: readonly CallPlace[]): readonly string[] => {
  if (places.some(({ deployment }) => deployment === undefined)) return []
  const ids = places.flatMap(({ deployment }) => deployment ?? [])
  return [
    anyOf([
      ...(ids.length === 0 ? [] : [among('pinned_deployment_id', ids.toSorted())]),
      ...(ids.length === places.length ? [] : ['pinned_deployment_id IS NULL']),
    ]),
  ]
}

const among = (column: string, values: readonly string[]): string => {
  const texts = [...new Set(values)].map(sqlText)
  if (texts.length === 0) return 'false'
  return texts.length === 1 ? `${column} = ${texts.join()}` : `${column} IN (${texts.join(', ')})`
}

const anyOf = (conditions: readonly string[]): string =>
  conditions.length > 1 ? `(${conditions.join(' OR ')})` : (conditions[0] ?? 'false')
