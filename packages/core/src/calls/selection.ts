/**
 * Sets of calls, and the SQL that lists them. Restate's CLI only selects by ID or by target, and a target includes healthy calls.
 * @packageDocumentation
 */

import type { Calls, Instant, InvocationStatus } from '../model/index.ts'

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
  /** Only calls whose status has changed since this time. */
  readonly changedSince?: Instant | undefined
}

/** Where calls are. A field that is missing matches all calls. */
export interface CallPlace {
  readonly service?: string
  readonly handler?: string
  /** The deployment that the calls are pinned to; null for those without a pin. */
  readonly deployment?: string | null
}

/** The statuses of calls that Restate is executing or retrying. They can be paused, and must be before they can move. */
export const invokedStatuses: readonly InvocationStatus[] = ['ready', 'running', 'backing-off']

/** The calls of these groups, which `query` must describe. A single call is selected by its ID. */
export const selectionOf = (groups: readonly Calls[], query: CallQuery): CallSelection => {
  const [first, ...others] = groups
  if (first?.count !== 1 || others.length > 0) return query
  return { ids: [first.example], ...(query.statuses && { statuses: query.statuses }) }
}

/** The query for the IDs of these calls. */
export const selectionSql = (query: CallQuery): string => {
  const { places, failing = false, codes, asOf, idleSince, changedSince } = query
  const statuses = query.statuses ?? (failing ? [...invokedStatuses, 'paused'] : undefined)
  const needsErrors = failing && (codes !== undefined || statuses?.some((one) => one !== 'paused') === true)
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
    ...(query.withoutWaiting === true ? ['last_awaiting_on_future_json IS NULL'] : []),
    ...(changedSince === undefined ? [] : [`modified_at > ${sqlText(changedSince)}`]),
  ].join(' AND ')
  if (!needsErrors) return `SELECT id FROM sys_invocation WHERE ${where}`
  const having = [
    // A call that runs again after one error may succeed.
    "(bool_or(status <> 'running' OR retry_count > 2) OR count(*) > 1)",
    ...(codes === undefined
      ? []
      : [
          among(
            lastCode,
            codes.map((code) => code ?? ''),
          ),
        ]),
  ].join(' AND ')
  return `SELECT id FROM sys_invocation JOIN sys_journal_events USING (id) WHERE ${where} GROUP BY id HAVING ${having}`
}

/** A text as a literal of SQL. */
export const sqlText = (text: string): string => `'${text.replaceAll("'", "''")}'`

const lastCode =
  "coalesce(regexp_match(last_value(event_json ORDER BY appended_at), 'doc_error_code.:.(RT[0-9]+)')[1], '')"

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
