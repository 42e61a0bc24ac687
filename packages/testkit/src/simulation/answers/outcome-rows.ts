import type { CallOutcomes, HandlerOutcomes, InvocationCounts, Service } from '@restate-preflight/core/model'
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
      first_ms: lastMs,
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
        row(succeeded, inWindow, count - (slowSuccesses[step + 1] ?? 0), { steps: step + 1 }),
      ),
      row(succeeded, ofLate, lately.succeeded),
      row(succeeded, earlier, retained.succeeded - recent.succeeded),
      row(failed, inWindow, failedInARow?.count ?? 0, inARow ?? {}),
      row(failed, inWindow, recent.failed - (failedInARow?.count ?? 0)),
      row(failed, earlier, retained.failed - recent.failed),
      row(cancelled, inWindow, recent.cancelled),
      row(cancelled, earlier, retained.cancelled - recent.cancelled),
    ].filter(({ count }) => count > 0)
  })

/** The rows of the query `unmoved`. */
export const unmovedRows = (shown: Shown, now: string): readonly object[] =>
  handlersIn(shown).flatMap((outcomes) =>
    outcomes.unmoved.map(({ state, count, minIdleSeconds, maxIdleSeconds, example }) => ({
      ...placeOf(outcomes),
      state,
      is_ready: false,
      count,
      first_ms: Date.parse(now) - maxIdleSeconds * 1_000,
      last_ms: Date.parse(now) - minIdleSeconds * 1_000,
      now,
      example,
    })),
  )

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
