import type { Journal, ReplayAnswer } from '@restate-preflight/core/host'
import { doesNotFit, fits, leftReplay, type ReplayedCall, unknown } from './outcome.ts'
import { changedStepText, stepText } from './step-text.ts'

/** Whether the code can continue a journal. A result that depends on a guess of the random seed is unknown. */
export const judgeJournal = async (journal: Journal): Promise<ReplayedCall> => {
  const { likely, unlikely, isComplete } = journal.seeds
  const misfits: ReplayedCall[] = []
  for (const seed of [...likely, ...unlikely]) {
    const outcome = await judgeWithSeed(journal, seed)
    if (outcome.verdict === 'unknown') return outcome
    if (outcome.verdict === 'does-not-fit') misfits.push(outcome)
    else return likely.includes(seed) ? fits : judgeAgain(journal, misfits)
  }
  // A wrong seed makes the code differ earlier.
  const [furthest] = misfits.slice(0, likely.length).sort((a, b) => (b.step ?? 0) - (a.step ?? 0))
  return isComplete && furthest !== undefined
    ? furthest
    : unknown(
        'seed',
        'the call does not fit, but its random seed may come from a call that is no longer stored',
      )
}

/** The code has fitted with an unlikely seed. The cause can also be a temporary error in the attempts before, which Restate would retry. */
const judgeAgain = async (journal: Journal, misfits: readonly ReplayedCall[]): Promise<ReplayedCall> => {
  for (const [index, seed] of journal.seeds.likely.entries()) {
    const outcome = await judgeWithSeed(journal, seed)
    if (outcome.verdict === 'unknown') return outcome
    if (outcome.verdict !== 'fits') continue
    const { cause = null } = misfits[index] ?? {}
    return cause === 'throws'
      ? fits
      : unknown(cause, 'the call only fits in some attempts with the same journal')
  }
  return unknown('seed', 'the call only fits with a random seed that it is unlikely to have')
}

const judgeWithSeed = async (journal: Journal, seed: bigint): Promise<ReplayedCall> => {
  const { steps, hasFailure, hasFiredTimer } = journal
  const answer = await journal.replay(steps.length, seed)
  if (isUnknown(answer)) return unknownOutcome(answer)
  if (answer.kind === 'differs') {
    const recorded = steps[answer.index]
    if (recorded !== undefined) return doesNotFit('differs', changedStepText(recorded, answer), answer.index)
    // A call that has just been canceled, or whose step has just failed or timed out, is expected to end with an error.
    if (!answer.isFailure || hasFailure || (hasFiredTimer && answer.isTimeout === true)) return fits
    const reason = `the code ends the call with a terminal error ${after(journal, steps.length)}`
    return hasFiredTimer
      ? unknown('fails', `${reason}, which may be its response to a timer that has just fired`)
      : doesNotFit('fails', reason, steps.length)
  }
  if (answer.kind === 'reads-state' && answer.isAtEnd) return fits
  const step = await firstUnreached(journal, seed)
  if (typeof step !== 'number') return step
  const [replaced = { kind: 'input', name: null } as const, unreached] = steps.slice(step - 1)
  if (answer.kind === 'reads-state')
    return doesNotFit(
      'differs',
      `step ${step - 1} was ${stepText(replaced)}, and is now a state read`,
      step - 1,
    )
  if (answer.kind === 'waits')
    return unreached === undefined
      ? fits
      : doesNotFit(
          'waits',
          `step ${step} was ${stepText(unreached)}, and now the code waits for something else first`,
          step,
        )
  if (unreached === undefined && answer.asksForRetry) return fits
  return doesNotFit(
    'throws',
    `the code throws ${answer.errorName ?? 'an error'} ${after(journal, step)}`,
    step,
  )
}

const after = ({ steps }: Journal, next: number): string => {
  const last = steps[next - 1]
  return next === 1 || last === undefined ? 'before step 1' : `after step ${next - 1}, ${stepText(last)}`
}

/**
 * The SDK does not say where the code waits or throws. If the journal is cut before a step that the code reaches, it differs there. Most
 * calls wait after their last step, so that one is tried first.
 */
const firstUnreached = async (journal: Journal, seed: bigint): Promise<number | ReplayedCall> => {
  let [reached, unreached] = [0, journal.steps.length]
  for (let step = unreached - 1; step > reached; step = Math.floor((reached + unreached) / 2)) {
    const answer = await journal.replay(step, seed)
    if (isUnknown(answer)) return unknownOutcome(answer)
    if (answer.kind === 'reads-state' ? answer.isAtEnd : answer.kind === 'differs' && answer.index >= step)
      reached = step
    else unreached = step
  }
  return unreached
}

type UnknownAnswer = Extract<ReplayAnswer, { readonly kind: 'unusable' | 'left-replay' }>

const isUnknown = (answer: ReplayAnswer): answer is UnknownAnswer =>
  answer.kind === 'unusable' || answer.kind === 'left-replay'

const unknownOutcome = (answer: UnknownAnswer): ReplayedCall =>
  answer.kind === 'unusable' ? unknown('no-answer', answer.reason) : leftReplay
