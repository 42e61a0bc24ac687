import { compareText } from '@restate-preflight/core'
import { countOf, handlerKey, instantOf, roundedSeconds } from '@restate-preflight/core/host'
import type { InvocationCounts, InvocationStatus, OpenCalls } from '@restate-preflight/core/model'
import { maxIds, results } from './outcome-queries.ts'
import { measureServerSeconds, utcMs } from './queries.ts'

/** The columns that name a handler and its deployment. */
export interface HandlerRow {
  readonly service: string
  readonly handler: string
  readonly deployment?: string
}

/** The columns of both queries for calls. Times are in milliseconds since the epoch. */
export interface GroupRow extends HandlerRow {
  readonly is_sampled: boolean
  readonly count: number
  readonly caller?: string
  /** See `retentionColumn`. */
  readonly retention?: 'result' | 'nothing'
  readonly example?: string
  readonly first_start: number
  readonly last_start: number
  /** The sum of their durations. */
  readonly took_ms: number
  /** When the first attempt of any of them failed. */
  readonly erred?: number
}

/** A row of `countsQuery`. */
export interface CountRow extends GroupRow {
  readonly status: InvocationStatus | 'completed'
  readonly invoked_by: string
  readonly result: number
  readonly period: number
  /** How many of `durationSteps` the calls have reached. */
  readonly steps: number
  /** See `quickColumn`. */
  readonly quick?: string
  readonly in_a_row: boolean
  /** The shortest and the longest time since one of the calls ended or made progress. */
  readonly last_ms: number
  readonly first_ms: number
  readonly reason?: string
  readonly created: string
  readonly last_created?: string
  readonly first_due?: string
  readonly last_due?: string
  /** For ended calls in a sample, the number of calls that they stand for. */
  readonly estimate?: number
  /** Some IDs of successes, separated by spaces. */
  readonly success_ids?: string
  /** Up to `maxIds` IDs of open calls, separated by spaces. */
  readonly open_ids?: string
  readonly now: string
}

/** The open calls by handler, deployment and status, from all callers. */
export const openCallsIn = (rows: readonly CountRow[]): readonly OpenCalls[] =>
  [
    ...Map.groupBy(
      rows.filter(({ status }) => status !== 'completed'),
      (row) => `${handlerKey(row)} ${row.deployment ?? ''} ${row.status}`,
    ),
  ]
    .sort(([a], [b]) => compareText(a, b))
    .flatMap(([, same]): readonly OpenCalls[] => {
      const [first] = same.toSorted((a, b) => compareText(a.example ?? '', b.example ?? ''))
      if (first === undefined || first.status === 'completed') return []
      const { service, handler, deployment = null, status, example = '', now } = first
      const due = same
        .flatMap((row) => [row.first_due, row.last_due])
        .flatMap((time) => (time === undefined ? [] : 0 - measureServerSeconds(time, now)))
      const ids = same.flatMap(({ open_ids: text }) => text?.match(/\S+/g) ?? [])
      return [
        {
          service,
          handler,
          deployment,
          count: countOf(same),
          example,
          ...(ids.length === countOf(same) && ids.length <= maxIds && { ids: ids.toSorted() }),
          status,
          oldestSeconds: Math.max(...same.map(({ created }) => measureServerSeconds(created, now))),
          maxIdleSeconds: secondsOf(Math.max(...same.map(({ first_ms: ms }) => ms))),
          minIdleSeconds: lastOf(same),
          lastDueInSeconds: status === 'scheduled' && due.length > 0 ? Math.max(...due) : null,
          ...(status === 'scheduled' && new Set(due).size > 1 && { firstDueInSeconds: Math.min(...due) }),
        },
      ]
    })

/** The subscriptions that have created these calls. */
export const findDeliveries = (
  rows: readonly CountRow[],
): Pick<InvocationCounts, 'delivering' | 'newestDeliveries'> => {
  const newestMs = new Map<string, number>()
  for (const { invoked_by: source, caller, created, last_created: newest = created } of rows)
    if (source === 'subscription' && caller !== undefined)
      newestMs.set(caller, Math.max(newestMs.get(caller) ?? 0, utcMs(newest)))
  const delivering = [...newestMs.keys()].sort(compareText)
  if (delivering.length === 0) return { delivering }
  const newestDeliveries = delivering.map((subscription) => ({
    subscription,
    createdAt: instantOf(newestMs.get(subscription) ?? 0),
  }))
  return { delivering, newestDeliveries }
}

/** The rows of successful calls, by their key. */
export const successesBy = (
  rows: readonly CountRow[],
  keyOf: (row: HandlerRow) => string,
): ReadonlyMap<string, readonly CountRow[]> => Map.groupBy(rows.filter(isSuccess), keyOf)

/** The time since the last of these calls ended, in seconds; infinite if there are none. */
export const lastOf = (rows: readonly CountRow[] = []): number =>
  secondsOf(rows.reduce((last, { last_ms: ms }) => Math.min(last, ms), Infinity))

export const isSuccess = ({ result }: CountRow): boolean => result === results.succeeded

/** Calls can change while the query runs. */
export const secondsOf = (ms: number): number => Math.max(roundedSeconds(ms), 0)
