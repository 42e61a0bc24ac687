import { compareText } from '@restate-preflight/core'
import { countOf, freshSeconds, handlerKey } from '@restate-preflight/core/host'
import {
  type Caller,
  type CallOutcomes,
  durationSteps,
  type EndedCalls,
  type FailedInARow,
  type HandlerOutcomes,
  type UnmovedCalls,
} from '@restate-preflight/core/model'
import type { OpenRow } from './call-groups.ts'
import { type CountRow, type HandlerRow, isSuccess, lastOf, secondsOf, successesBy } from './counts.ts'
import { errorText } from './error-text.ts'
import { isFailing } from './failures.ts'
import { periods, results } from './outcome-queries.ts'
import { measureServerSeconds } from './queries.ts'

/** The sums for each handler and deployment whose calls have ended, fail or do not move. Custom checks read them, and the judge does not. */
export const outcomesIn = (
  counts: readonly CountRow[],
  open: readonly OpenRow[],
  nowMs: number,
): readonly HandlerOutcomes[] => {
  const ofHandlers = successesBy(counts, handlerKey)
  const failing = open.filter(isFailing)
  const unmoved = open.filter(
    (row) => unmovedIn(row, nowMs).length > 0 && lastOf(ofHandlers.get(handlerKey(row))) >= freshSeconds,
  )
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
          retried: countOf(
            retried.filter(({ first_since: ms }) => nowMs - ms >= 10_000 && nowMs - ms <= 30_000),
          ),
        },
        unmoved: (unmovedBy.get(key) ?? []).flatMap((row) => unmovedIn(row, nowMs)),
        callers: callersIn(rows),
      }
    })
}

/** Who made the open calls. Empty if there are none. */
export const openCallersIn = (counts: readonly CountRow[]): Pick<CallOutcomes, 'openCallers'> => {
  const open = counts
    .filter(({ result }) => result === results.open)
    .map((row) => ({
      ...row,
      last_ms: measureServerSeconds(row.last_created ?? row.created, row.now) * 1_000,
    }))
  const openCallers = [...Map.groupBy(open, handlerKey)]
    .sort(([a], [b]) => compareText(a, b))
    .flatMap(([, rows]) =>
      rows.slice(0, 1).map(({ service, handler }) => ({ service, handler, callers: callersIn(rows) })),
    )
  return openCallers.length === 0 ? {} : { openCallers }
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

const unmovedIn = (
  { state, count, first_since, newest, example }: OpenRow,
  nowMs: number,
): readonly UnmovedCalls[] => {
  if (state === 'retrying' || state === 'paused' || state === 'waiting' || state === 'in-step') return []
  const [minIdleSeconds, maxIdleSeconds] = [
    secondsOf(nowMs - Math.max(...newest)),
    secondsOf(nowMs - first_since),
  ]
  return maxIdleSeconds < freshSeconds ? [] : [{ state, count, minIdleSeconds, maxIdleSeconds, example }]
}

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
