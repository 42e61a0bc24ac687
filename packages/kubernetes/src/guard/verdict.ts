import { type Answer, type ErrorRecord, list } from '@restate-preflight/core'
import { actionText } from '@restate-preflight/core/host'
import { describeComparison } from '@restate-preflight/engine'
import type { CanIReport } from '@restate-preflight/maintenance'
import { annotations, type GuardSettings } from './guard.ts'
import type { GuardQuestion } from './question.ts'

/** What a rule decides. */
export interface RuleResult {
  /**
   * - `exempt`: allowed, and there is nothing to protect or remember.
   * - `anyway`: allowed whatever other pods do, and remembered if possible.
   * - `safe`: allowed, if no other pod was approved since the reads began.
   * - `denied`
   */
  readonly outcome: 'exempt' | 'anyway' | 'safe' | 'denied'
  /** Whole sentences. */
  readonly message: string
  /** Whether the caller has to see the message of a yes. */
  readonly isWarning?: boolean
  /** Whether a denial ends by itself. */
  readonly isTemporary?: boolean
  /** How to get past a denial, if the annotation of the pod is not the way. */
  readonly override?: string
}

/** A decision, with the name of the rule that made it. */
export interface GuardVerdict extends RuleResult {
  readonly rule: string
}

type Refusal = Exclude<Answer, 'yes'>

export const allowed = (
  outcome: Exclude<RuleResult['outcome'], 'denied'>,
  because: string,
  ...more: readonly string[]
): RuleResult => ({
  outcome,
  message: [`Yes: ${sentence(because)}`, ...more].join(' '),
})

export const denied = (answer: Refusal, because: string, ...more: readonly string[]): RuleResult => ({
  outcome: 'denied',
  isTemporary: answer === 'not-now',
  message: [`${headings[answer]}: ${sentence(because)}`, ...more].join(' '),
})

/** The denial for an answer of `can-i`. */
export const deniedBy = (
  {
    answer,
    rule,
    because,
    waitFor,
    notes,
    nextSteps,
    comparedWith,
  }: CanIReport & { readonly answer: Refusal },
  { step, nodes, alreadyDown }: GuardQuestion,
  { namespace }: GuardSettings,
): RuleResult => {
  if (step === 'remove') {
    const details = `For the next steps, run \`restate-preflight can-i remove ${nodes.join(' ')} -n ${namespace}\`.`
    return denied(answer, because, details)
  }
  // The last step names `--accept`, for which the guard has an annotation.
  if (rule === 'custom-check' || rule === 'delayed-sends' || rule === 'sends-unread')
    return denied(answer, because, ...nextSteps.slice(0, -1).map(actionText))
  if (rule === 'check-without-result' && comparedWith?.error)
    return denied(answer, because, describeComparison(comparedWith))
  const lacksOthers = rule === 'component-stops'
  // `can-i` cannot know that these nodes are about to come back.
  if (lacksOthers && alreadyDown.length > 0)
    return denied('not-now', because, `Waiting for ${list(alreadyDown)} to restart and serve again.`)
  if (answer === 'not-now') return denied(answer, because, ...waitFor.map((what) => `Waiting for ${what}.`))
  return denied(answer, because, ...(lacksOthers ? notes : []))
}

/** The denial if a read or write has failed. */
export const deniedByError = ({ code, message }: ErrorRecord): GuardVerdict => ({
  ...denied('unknown', `${message.replace(/\.$/, '')} (${code})`),
  rule: 'error',
})

/** What a denial holds up: a pod, or a scale-down to a number of replicas, which may be unknown. */
export type Held = 'pod' | { readonly replicas: number | undefined; readonly isOperated: boolean }

/** Ends a denial with the ways to override it. All denials pass through here. */
export const withOverrides = (verdict: GuardVerdict, held: Held, settings: GuardSettings): GuardVerdict => {
  if (verdict.outcome !== 'denied') return verdict
  const annotate =
    held === 'pod'
      ? `To stop it anyway, annotate the pod with ${annotations.allowStop}=true.`
      : `To scale down anyway, annotate the StatefulSet with ${annotations.allowReplicas}=${held.replicas ?? 'REPLICAS'}.`
  const forAll =
    verdict.isTemporary === true || settings.mode === 'warn'
      ? []
      : [`To turn all denials into warnings, ${choose('mode', 'warn', settings)}.`]
  const wayBack = held !== 'pod' && held.isOperated && settings.mode === 'enforce' ? [blockedReleases] : []
  return {
    ...verdict,
    message: [verdict.message, ...wayBack, verdict.override ?? annotate, ...forAll].join(' '),
  }
}

/** The user's change of the RestateCluster has succeeded. Only the operator gets the denial, and copies it to the condition `Ready`. */
const blockedReleases =
  'Meanwhile, the RestateCluster is not Ready, and the operator registers no new service versions. To go back, restore its `spec.compute.replicas`.'

const flags = { mode: '--mode', singleNode: '--single-node' } as const

/** How the user changes a setting. */
export const choose = (name: keyof typeof flags, value: string, { usesChart }: GuardSettings): string =>
  usesChart ? `set the chart value guard.${name}=${value}` : `start the guard with ${flags[name]} ${value}`

const headings = { no: 'No', 'not-now': 'Not now', unknown: 'Unknown' } as const

const sentence = (text: string): string => `${text.replace(/\.$/, '')}.`
