import { type FactDefinition, facts, type Snapshot } from '@restate-preflight/core'
import { factOf, ofCluster, withFacts } from '@restate-preflight/core/host'
import type { CallPosition } from '@restate-preflight/core/model'

/** A snapshot whose facts contain no error text and no key of a call. */
export const withOnlyErrorCodes = (snapshot: Snapshot): Snapshot => {
  const changed = <T>(definition: FactDefinition<T, 'cluster'>, change: (value: T) => T) => {
    const fact = factOf(snapshot, definition)
    return fact.status === 'collected' ? ofCluster(definition, { ...fact, value: change(fact.value) }) : {}
  }
  return withFacts(snapshot, {
    ...changed(facts.failingCalls, (all) =>
      all.map(({ step: _, ...calls }) => ({
        ...calls,
        reason: calls.reason === null ? null : onlyErrorCode(calls.reason),
      })),
    ),
    ...changed(facts.outcomes, (outcomes) => ({
      ...outcomes,
      ...(outcomes.groups && {
        groups: outcomes.groups.map(({ error, position, lock: _, ...rest }) => ({
          ...rest,
          ...(position && { position: withoutPayload(position) }),
          ...(error && { error: { ...error, step: undefined, reason: onlyErrorCode(error.reason) } }),
        })),
      }),
      ...(outcomes.failedSteps && {
        failedSteps: outcomes.failedSteps.map((step) => ({
          ...step,
          step: '',
          reason: onlyErrorCode(step.reason),
        })),
      }),
      ...(outcomes.stoppedLoops && {
        stoppedLoops: outcomes.stoppedLoops.map(({ objectKey: _, reason, ...rest }) => ({
          ...rest,
          reason: onlyErrorCode(reason),
        })),
      }),
      handlers: outcomes.handlers.map(({ failedInARow: row, ...rest }) => ({
        ...rest,
        failedInARow: row && { ...row, reason: onlyErrorCode(row.reason) },
      })),
    })),
  })
}

/** Keys, and the names of steps and signals, can be built from the input of a call. */
export const withoutPayload = ({ name, holder, ...rest }: CallPosition): CallPosition => ({
  ...rest,
  ...(name !== undefined && (rest.kind === 'call' || rest.kind === 'limit') && { name }),
  ...(holder && { holder: { handler: holder.handler, ...withoutPayload(holder) } }),
})

/** An error without its text. A status code at its beginning is kept: `[400] text hidden`. */
const onlyErrorCode = (text: string): string => `${/^\[\d{1,5}\] /.exec(text)?.[0] ?? ''}text hidden`
