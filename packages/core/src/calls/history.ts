import { thresholds } from './judge/thresholds.ts'
import { durationSteps, type FailingCalls, type HandlerOutcomes } from '../model/index.ts'

/** How a handler did before, on all deployments, as far as Restate retains its calls. */
export interface HandlerHistory {
  readonly succeeded: number
  /** The calls that failed for good and were followed by a success, so that their errors are probably intended. */
  readonly failed: number
  /** How many successes took at least each of `durationSteps`. */
  readonly slow: readonly number[]
  /** A time within which most successes ended, and one within which all did; 0 if there are none. */
  readonly usualSeconds: number
  readonly longestSeconds: number
  /** Whether most successes took at most 10 s. */
  readonly isUsuallyQuick: boolean
}

/** The history of one handler, from its outcomes. */
export const handlerHistory = (all: readonly HandlerOutcomes[]): HandlerHistory => {
  const sum = (countIn: (outcomes: HandlerOutcomes) => number): number =>
    all.reduce((total, outcomes) => total + countIn(outcomes), 0)
  const succeeded = sum(({ retained }) => retained.succeeded)
  const slow = durationSteps.map((_, step) => sum(({ slowSuccesses }) => slowSuccesses[step] ?? 0))
  const firstStep = (holds: (count: number) => boolean): number =>
    succeeded === 0 ? 0 : (durationSteps[slow.findIndex(holds)] ?? Infinity)
  const usualSeconds = firstStep((count) => 2 * count < succeeded)
  return {
    succeeded,
    failed: sum(({ retained, failedInARow }) => retained.failed - (failedInARow?.count ?? 0)),
    slow,
    usualSeconds,
    longestSeconds: firstStep((count) => count === 0),
    isUsuallyQuick: succeeded > 0 && usualSeconds <= 10,
  }
}

/** Whether calls poll by retries, and have not done so for more than twice as long as any success took. */
export const isUsualPolling = (
  { isPolling, oldestSeconds }: FailingCalls,
  { succeeded, longestSeconds }: HandlerHistory,
): boolean =>
  isPolling === true && oldestSeconds < (succeeded === 0 ? thresholds.firstCallSeconds : 2 * longestSeconds)
