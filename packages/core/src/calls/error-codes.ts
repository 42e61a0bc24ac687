/**
 * The setting `callErrors`. The errors of calls can contain their payload, such as the input that a parser has refused.
 * @packageDocumentation
 */

import { deploymentCalls } from '../facts/deployment-calls.ts'
import type { FactDefinition } from '../facts/fact.ts'
import { facts } from '../facts/facts.ts'
import { factOf, type Snapshot } from '../snapshot/snapshot.ts'
import { ofCluster, withFacts } from '../snapshot/with-facts.ts'

/** What is kept of the error of a call. */
export const callErrorModes = ['text', 'code'] as const

/** `text`: the code and the first line. `code`: only the code. */
export type CallErrorMode = (typeof callErrorModes)[number]

/** A snapshot whose facts contain no error text of a call. */
export const withOnlyErrorCodes = (snapshot: Snapshot): Snapshot => {
  const changed = <T>(definition: FactDefinition<T, 'cluster'>, change: (value: T) => T) => {
    const fact = factOf(snapshot, definition)
    return fact.status === 'collected' ? ofCluster(definition, { ...fact, value: change(fact.value) }) : {}
  }
  return withFacts(snapshot, {
    ...changed(facts.failingCalls, (all) =>
      all.map((calls) => ({ ...calls, reason: calls.reason === null ? null : onlyErrorCode(calls.reason) })),
    ),
    ...changed(deploymentCalls, (calls) => ({
      ...calls,
      ended: calls.ended.map((ended) => ({ ...ended, errors: ended.errors.map(onlyErrorCode) })),
    })),
    ...changed(facts.outcomes, (outcomes) => ({
      ...outcomes,
      handlers: outcomes.handlers.map(({ failedInARow: row, ...rest }) => ({
        ...rest,
        failedInARow: row && { ...row, reason: onlyErrorCode(row.reason) },
      })),
    })),
  })
}

/** An error without its text. A status code at its beginning is kept: `[400] text hidden`. */
const onlyErrorCode = (text: string): string => `${/^\[\d{1,5}\] /.exec(text)?.[0] ?? ''}text hidden`
