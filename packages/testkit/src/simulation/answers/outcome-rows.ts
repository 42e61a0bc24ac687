import {
  type CallOutcomes,
  durationSteps,
  type HandlerOutcomes,
  type InvocationCounts,
  type Service,
} from '@restate-preflight/core/model'
import { handlerOutcomes } from '../../service-builders.ts'

interface Shown {
  readonly outcomes?: CallOutcomes
  readonly invocations?: InvocationCounts
  readonly services?: readonly Service[]
}

/** The values of the column `result`. */
export const openResult = 3
const [succeeded, failed, cancelled] = [0, 1, 2]
const [inWindow, ofLate, earlier] = [0, 1, 2]

/** The rows for ended calls in the query `counts`. All calls of a handler come from its first caller, and slow successes are recent ones. */
export const outcomeRows = (shown: Shown, now: string): readonly object[] =>
  handlersIn(shown).flatMap((outcomes) => {
    const { recent, retained, slowSuccesses, lately, failedInARow, lastSuccessSeconds, callers } = outcomes
    const lastMs = (lastSuccessSeconds ?? 0) * 1_000
    const row = (result: number, period: number, count: number, fields: object = {}) => ({
      ...placeOf(outcomes),
      invoked_by: callers[0]?.kind ?? 'ingress',
      caller: callers[0]?.name ?? undefined,
      status: 'completed',
      result,
      period,
      steps: 0,
      in_a_row: false,
      count,
      last_ms: lastMs,
      first_ms: count === 1 ? lastMs : lastMs + 600_000,
      took_ms: 0,
      now,
      ...fields,
    })
    const inARow = failedInARow && {
      in_a_row: true,
      last_ms: failedInARow.lastSeconds * 1_000,
      first_ms: failedInARow.firstSeconds * 1_000,
      reason: failedInARow.reason,
      example: failedInARow.example,
    }
    return [
      row(succeeded, inWindow, recent.succeeded - lately.succeeded - (slowSuccesses[0] ?? 0)),
      ...slowSuccesses.map((count, step) =>
        row(succeeded, inWindow, count - (slowSuccesses[step + 1] ?? 0), {
          steps: step + 1,
          took_ms: (count - (slowSuccesses[step + 1] ?? 0)) * (durationSteps[step] ?? 0) * 1_000,
        }),
      ),
      row(succeeded, ofLate, lately.succeeded),
      row(succeeded, earlier, retained.succeeded - recent.succeeded),
      row(failed, inWindow, failedInARow?.count ?? 0, inARow ?? {}),
      row(failed, inWindow, recent.failed - (failedInARow?.count ?? 0)),
      row(failed, earlier, retained.failed - recent.failed),
      row(cancelled, inWindow, recent.cancelled),
      row(cancelled, earlier, retained.cancelled - recent.cancelled),
    ]
      .filter(({ count }) => count > 0)
      .map((one) => ({ ...startColumns(one.count, one.first_ms / 1_000, one.last_ms / 1_000, now), ...one }))
  })

/** The rows for calls without progress in the query `open`. */
export const unmovedRows = (shown: Shown, now: string): readonly object[] =>
  handlersIn(shown).flatMap((outcomes) =>
    outcomes.unmoved.map(({ state, count, minIdleSeconds, maxIdleSeconds, example }) => ({
      ...placeOf(outcomes),
      state,
      count,
      ...startColumns(count, maxIdleSeconds, minIdleSeconds, now),
      example,
    })),
  )

/** The times of calls that began within these ages, and have made no progress since. */
export const startColumns = (
  count: number,
  oldestSeconds: number,
  newestSeconds: number,
  now: string,
): object => {
  const [first, last] = [oldestSeconds, newestSeconds].map((seconds) => Date.parse(now) - seconds * 1_000)
  return {
    is_sampled: true,
    first_start: first,
    last_start: last,
    first_since: first,
    newest: [last],
    took_ms: count * (oldestSeconds + newestSeconds) * 500,
  }
}

const placeOf = ({ service, handler, deployment }: HandlerOutcomes) => ({
  service,
  handler,
  deployment: deployment ?? undefined,
})

const handlersIn = ({ outcomes, invocations, services = [] }: Shown): readonly HandlerOutcomes[] =>
  outcomes?.handlers ??
  (invocations?.succeeded ?? []).map(({ service, lastSeconds }) => {
    const registered = services.find(({ name }) => name === service)
    return handlerOutcomes({
      service,
      handler: registered?.handlers[0]?.name ?? 'run',
      deployment: registered?.deployment ?? null,
      retained: { succeeded: 1, failed: 0, cancelled: 0 },
      lastSuccessSeconds: lastSeconds,
    })
  })
