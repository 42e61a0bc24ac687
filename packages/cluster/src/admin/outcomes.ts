import { compareText } from '@restate-preflight/core'
import { suspendedAfterSeconds } from '@restate-preflight/core/host'
import {
  type Caller,
  type CallOutcomes,
  durationSteps,
  type EndedCalls,
  type FailedInARow,
  type HandlerOutcomes,
  type Service,
  type UnmovedCalls,
} from '@restate-preflight/core/model'
import {
  countOf,
  type CountRow,
  handlerKey,
  type HandlerRow,
  isSuccess,
  lastOf,
  secondsOf,
} from './counts.ts'
import type { Waits } from './ended-waits.ts'
import { errorText } from './error-text.ts'
import type { FailingRow } from './failures.ts'
import { periods, results } from './outcome-queries.ts'
import { secondsSince, utcMs } from './queries.ts'

/** A row of `unmovedQuery`. */
export interface UnmovedRow extends HandlerRow, Waits {
  readonly state: UnmovedCalls['state']
  readonly is_ready: boolean
  readonly count: number
  /** When the first and the last of the calls stopped moving, in milliseconds since the epoch. */
  readonly first_ms: number
  readonly last_ms: number
  readonly example: string
  readonly now: string
}

/** One entry for each handler and deployment that occurs in any of the rows. */
export const outcomesIn = (
  counts: readonly CountRow[],
  failing: readonly FailingRow[],
  unmoved: readonly UnmovedRow[],
): readonly HandlerOutcomes[] => {
  const ended = counts.filter(({ result }) => result !== results.open)
  const keyOf = (row: HandlerRow): string => `${handlerKey(row)} ${row.deployment ?? ''}`
  const [endedBy, failingBy, unmovedBy] = [
    Map.groupBy(ended, keyOf),
    Map.groupBy(failing, keyOf),
    Map.groupBy(unmoved, keyOf),
  ]
  const places = new Map([...ended, ...failing, ...unmoved].map((row) => [keyOf(row), row]))
  return [...places]
    .sort(([a], [b]) => compareText(a, b))
    .map(([key, { service, handler, deployment = null }]) => {
      const rows = endedBy.get(key) ?? []
      const retried = failingBy.get(key) ?? []
      const successes = rows.filter(isSuccess)
      return {
        service,
        handler,
        deployment,
        recent: endedIn(rows.filter(({ period }) => period !== periods.earlier)),
        retained: endedIn(rows),
        lastSuccessSeconds: successes.length === 0 ? null : lastOf(successes),
        failedInARow: failuresIn(rows.filter((row) => row.in_a_row)),
        slowSuccesses: durationSteps.map((_, step) => countOf(successes.filter(({ steps }) => steps > step))),
        retried: countOf(retried),
        lately: {
          succeeded: countOf(successes.filter(({ period }) => period === periods.lately)),
          retried: retried.reduce((sum, { lately }) => sum + lately, 0),
        },
        // A call that waits for its next attempt is ready too.
        unmoved: (unmovedBy.get(key) ?? [])
          .filter((row) => !row.is_ready || retried.length === 0)
          .map(unmovedIn),
        callers: callersIn(rows),
      }
    })
}

/** Who made the open calls. Empty if there are none. */
export const openCallersIn = (counts: readonly CountRow[]): Pick<CallOutcomes, 'openCallers'> => {
  const open = counts
    .filter(({ result }) => result === results.open)
    .map((row) => ({ ...row, last_ms: secondsSince(row.last_created ?? row.created, row.now) * 1_000 }))
  const openCallers = [...Map.groupBy(open, handlerKey)]
    .sort(([a], [b]) => compareText(a, b))
    .flatMap(([, rows]) =>
      rows.slice(0, 1).map(({ service, handler }) => ({ service, handler, callers: callersIn(rows) })),
    )
  return openCallers.length === 0 ? {} : { openCallers }
}

/** Whether the calls may really wait. Those that are still running when Restate would have suspended them do not. */
export const mayOnlyWait = (row: UnmovedRow, services: readonly Service[]): boolean => {
  const service = services.find(({ name }) => name === row.service)
  return row.waits === true && unmovedIn(row).maxIdleSeconds < suspendedAfterSeconds(service, row.handler)
}

const endedIn = (rows: readonly CountRow[]): EndedCalls => {
  const having = (wanted: number) => countOf(rows.filter(({ result }) => result === wanted))
  return {
    succeeded: having(results.succeeded),
    failed: having(results.failed),
    cancelled: having(results.cancelled),
  }
}

const failuresIn = (rows: readonly CountRow[]): FailedInARow | null => {
  const [last] = rows.toSorted((a, b) => a.last_ms - b.last_ms)
  if (last === undefined) return null
  return {
    count: countOf(rows),
    firstSeconds: secondsOf(rows.reduce((first, { first_ms: ms }) => Math.max(first, ms), 0)),
    lastSeconds: lastOf(rows),
    reason: errorText(last.reason ?? ''),
    example: last.example ?? '',
  }
}

const unmovedIn = ({ state, count, first_ms, last_ms, example, now }: UnmovedRow): UnmovedCalls => ({
  state,
  count,
  minIdleSeconds: secondsOf(utcMs(now) - last_ms),
  maxIdleSeconds: secondsOf(utcMs(now) - first_ms),
  example,
})

/** The most frequent caller comes first. */
const callersIn = (rows: readonly CountRow[]): readonly Caller[] =>
  [...Map.groupBy(rows, (row) => `${row.invoked_by} ${row.caller}`).values()]
    .flatMap((own) =>
      own.slice(0, 1).map(({ invoked_by: kind, caller = null }): Caller => ({
        kind: kind === 'ingress' || kind === 'service' || kind === 'subscription' ? kind : 'other',
        name: caller,
        count: countOf(own),
        lastSeconds: lastOf(own),
      })),
    )
    .sort((a, b) => b.count - a.count)
