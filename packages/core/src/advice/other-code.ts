/**
 * The warnings for all advice that lets other code continue an open call, or read its state.
 * @packageDocumentation
 */

import { list } from '../words/words.ts'

/** The risk for a call that continues on other code. A journal that fits does not prove that its steps mean the same. */
export const noteOnChangedSteps =
  'If steps have changed, open calls can end with wrong results, and not only with errors.'

/** What a replay cannot show. */
export const noteOnAlikeSteps = `A replay cannot tell steps apart that have no name, or the same name. ${noteOnChangedSteps}`

/** What a rollback of virtual objects and workflows demands of the previous code. */
export const mustReadState = 'must be able to read the new state'

/** The condition for a rollback of these virtual objects and workflows; nothing if there are none. */
export const noteOnState = (services: readonly string[] = []): readonly string[] =>
  services.length === 0 ? [] : [`The previous code ${mustReadState} of ${list(services)}.`]
