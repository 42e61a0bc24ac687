/**
 * The warnings for all advice that lets other code continue an open call, or read its state.
 * @packageDocumentation
 */

import { list } from '../words/words.ts'

/** The risk for a call that continues on other code. A journal that fits does not prove that its steps mean the same. */
export const noteOnChangedSteps =
  'Other code must keep the steps of open calls, and understand their input and promises. Otherwise they can end with wrong results, or fail if an SDK option ends them after a mismatch.'

/** What a replay cannot show. */
export const noteOnAlikeSteps = `A replay cannot tell steps apart that have no name, or the same name. ${noteOnChangedSteps}`

/** The condition for a rollback; nothing if the way leads to a fix. Restate retries calls without a pin on that code, also if none is moved. */
export const noteOnPreviousCode = (rollback: {
  readonly hasWorked: boolean
  readonly stateful?: readonly string[]
}): readonly string[] => {
  const { hasWorked, stateful = [] } = rollback
  const state = stateful.length === 0 ? '' : `, and read the new state of ${list(stateful)}`
  return hasWorked ? [`The previous code must understand the input and promises of each call${state}.`] : []
}
