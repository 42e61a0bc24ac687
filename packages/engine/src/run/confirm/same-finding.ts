import type { Check, FindingDraft, MessageValue } from '@restate-preflight/core'

/** Whether a finding still exists in a later snapshot: values that would change if the cluster made progress have not changed. */
export const isSameFinding = (
  { unchanged, lag, isOneProblem }: Pick<Check, 'unchanged' | 'lag' | 'isOneProblem'>,
  earlier: FindingDraft,
  later: FindingDraft,
): boolean => {
  const [goal, at] = lag === undefined ? [] : [earlier.data[lag.goal], later.data[lag.at]]
  return (
    (isOneProblem || earlier.message === later.message) &&
    earlier.key === later.key &&
    unchanged.every((name) => textOf(earlier.data[name]) === textOf(later.data[name])) &&
    (goal === undefined || at === undefined || !hasReached(textOf(at), textOf(goal)))
  )
}

/** Values that are not numbers do not show progress. */
const hasReached = (at: string, goal: string): boolean =>
  [at, goal].every((value) => /^\d+$/.test(value)) && BigInt(at) >= BigInt(goal)

const textOf = (value: MessageValue | undefined): string =>
  typeof value === 'object' ? value.join('\t') : String(value)
