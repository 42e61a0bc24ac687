import { setImmediate } from 'node:timers/promises'
import type { Judgement } from '@restate-preflight/core/host'
import type { PlannedCheck } from '../select/plan.ts'

/** A check that is in doubt keeps its findings, but does not pass. */
export const withDoubt = (
  { doubt }: PlannedCheck,
  judgements: readonly Judgement[],
): readonly Judgement[] => {
  const error = doubt?.() ?? null
  if (error === null) return judgements
  return judgements.map((one) =>
    one.outcome.kind === 'pass' ? { ...one, outcome: { kind: 'error', error } } : one,
  )
}

/** Asks a second time if a check came into doubt during the first, because it may already have passed. */
export const againIfInDoubt = async <Result>(
  checks: readonly PlannedCheck[],
  ask: () => Promise<Result>,
): Promise<Result> => {
  const isInDoubt = () => checks.some(({ doubt }) => doubt?.() != null)
  const wasInDoubt = isInDoubt()
  const result = await ask()
  // Node.js reports unhandled rejections after all microtasks. A check that reports a finding too late must not pass before that.
  await setImmediate()
  return !wasInDoubt && isInDoubt() ? ask() : result
}
