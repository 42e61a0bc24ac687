import { type Answer, type ErrorRecord, list } from '@restate-preflight/core'
import type { CanIReport } from '@restate-preflight/engine'
import type { Change } from './change.ts'
import { annotations, type GuardSettings } from './guard.ts'
import type { Question } from './question.ts'

/** What a rule decides. */
export interface Judged {
  /**
   * - `exempt`: allowed, and there is nothing to protect or remember.
   * - `anyway`: allowed whatever other pods do, and remembered if possible.
   * - `safe`: allowed, if no other pod was approved since the reads began.
   * - `denied`
   */
  readonly outcome: 'exempt' | 'anyway' | 'safe' | 'denied'
  /** Whole sentences. */
  readonly message: string
}

/** A decision, with the name of the rule that made it. */
export interface Verdict extends Judged {
  readonly rule: string
}

type Refusal = Exclude<Answer, 'yes'>

export const allowed = (outcome: Exclude<Judged['outcome'], 'denied'>, because: string): Judged => ({
  outcome,
  message: `Yes: ${sentence(because)}`,
})

export const denied = (answer: Refusal, because: string, ...more: readonly string[]): Judged => ({
  outcome: 'denied',
  message: [`${headings[answer]}: ${sentence(because)}`, ...more].join(' '),
})

/** The denial for an answer of `can-i`. */
export const deniedBy = (
  { answer, rule, because, waitFor, notes }: CanIReport & { readonly answer: Refusal },
  { step, nodes, alreadyDown }: Question,
  change: Change,
  { namespace }: GuardSettings,
): Judged => {
  if (step === 'remove') {
    const details = `For the next steps, run \`restate-preflight can-i remove ${nodes.join(' ')} -n ${namespace}\`.`
    return denied(answer, because, details, wayOut('scale-down'))
  }
  const lacksOthers = rule === 'component-stops'
  // `can-i` cannot know that these nodes are about to come back.
  if (lacksOthers && alreadyDown.length > 0)
    return denied('not-now', because, `Waiting for ${list(alreadyDown)} to restart and serve again.`)
  if (answer === 'not-now') return denied(answer, because, ...waitFor.map((what) => `Waiting for ${what}.`))
  return denied(answer, because, ...(lacksOthers ? notes : []), wayOut(change.operation))
}

/** The denial if a read or write has failed. */
export const deniedByError = ({ code, message }: ErrorRecord, operation: Change['operation']): Judged =>
  denied('unknown', `${message.replace(/\.$/, '')} (${code})`, wayOut(operation))

/** How to override a denial that may last. */
export const wayOut = (operation: Change['operation']): string =>
  operation === 'scale-down'
    ? `To scale down anyway, annotate the StatefulSet with ${annotations.allowReplicas}=REPLICAS.`
    : `To stop it anyway, annotate the pod with ${annotations.allowStop}=true.`

const headings = { no: 'No', 'not-now': 'Not now', unknown: 'Unknown' } as const

const sentence = (text: string): string => `${text.replace(/\.$/, '')}.`
