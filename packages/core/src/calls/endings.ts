/**
 * What Restate's commands do to the work that a call has begun. All warnings about these commands come from this table, and
 * e2e/test/services/endings.e2e.test.ts compares it with Restate 1.7 and 1.8.
 * @packageDocumentation
 */

import { list } from '../words/words.ts'

/** A command that ends a call, or starts an ended call again. */
export type CallEnding = keyof typeof endingEffects

/** `ignores`: Restate accepts the completion of the awakeable, and drops it. `replaces`: the new call has other IDs for them. */
export const endingEffects = {
  cancel: { delayedSends: 'keeps', oneWayCalls: 'keeps', callees: 'cancels', awakeables: 'ignores' },
  kill: { delayedSends: 'deletes', oneWayCalls: 'kills', callees: 'kills', awakeables: 'ignores' },
  'restart-as-new': {
    delayedSends: 'repeats',
    oneWayCalls: 'repeats',
    callees: 'repeats',
    awakeables: 'replaces',
  },
} as const

/** The words for each kind of work in a warning. A kind without words is left out. */
export type WorkNames = Partial<
  Readonly<Record<keyof (typeof endingEffects)[CallEnding], string | undefined>>
>

const allWork: WorkNames = {
  delayedSends: 'delayed sends',
  oneWayCalls: 'one-way calls',
  callees: 'awaited calls',
  awakeables: 'awakeables',
}

/** What a command does to the work of its calls, after the subject: `keeps delayed sends and one-way calls, and cancels awaited calls`. */
export const describeEnding = (ending: CallEnding, names: WorkNames = allWork): string => {
  const namesByVerb = new Map<string, string[]>()
  for (const [work, verb] of Object.entries(endingEffects[ending])) {
    const name = names[work as keyof WorkNames]
    if (name !== undefined && verb !== 'ignores') namesByVerb.getOrInsert(verb, []).push(name)
  }
  return [...namesByVerb].map(([verb, own]) => `${verb} ${list(own)}`).join(', and ')
}
