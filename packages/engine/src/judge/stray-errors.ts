/**
 * A stray error is one that no code has caught, such as a rejected promise of a plugin. It may be the finding that a custom check has
 * reported too late, so no custom check can pass for a while.
 * @packageDocumentation
 */

import { setImmediate } from 'node:timers/promises'
import type { Judgement } from '@restate-preflight/core/host'
import type { PlannedCheck } from '../select/plan.ts'

/** After a stray error, a check keeps its findings, and has that error wherever it would pass. */
export const withholdPasses = (
  { findStrayError }: PlannedCheck,
  judgements: readonly Judgement[],
): readonly Judgement[] => {
  const error = findStrayError?.() ?? null
  if (error === null) return judgements
  return judgements.map((one) =>
    one.outcome.kind === 'pass' ? { ...one, outcome: { kind: 'error', error } } : one,
  )
}

/** Asks a second time if a stray error came during the first, because a check may have passed before it. */
export const repeatAfterStrayError = async <Result>(
  checks: readonly PlannedCheck[],
  ask: () => Promise<Result>,
): Promise<Result> => {
  const hasStrayError = (): boolean => checks.some(({ findStrayError }) => findStrayError?.() != null)
  const hadStrayError = hasStrayError()
  const result = await ask()
  // Node.js reports unhandled rejections only after all microtasks.
  await setImmediate()
  return !hadStrayError && hasStrayError() ? ask() : result
}
