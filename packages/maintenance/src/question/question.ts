import { type Action, type Command, nodeKey, preflight } from '@restate-preflight/core'
import { formatDuration } from '@restate-preflight/core/host'
import type { NodesConfiguration } from '@restate-preflight/core/model'
import type { CanIReport, Step } from './can-i-report.ts'

/** What is asked. */
export interface Question {
  readonly step: Step
  /** Plain node IDs. */
  readonly nodes: ReadonlySet<number>
  /** The Kubernetes node that was asked about. It may run none of the nodes. */
  readonly kubeNode?: string | undefined
  /** Other nodes that count as down even if they answer. Default: none. */
  readonly alreadyDown?: ReadonlySet<number>
  /** Warnings about words that could also mean other nodes. Default: none. */
  readonly ambiguities?: readonly string[]
  /** Whether `plan` asks, so that advice names its flags. Default false. */
  readonly isForPlan?: boolean
  /** The new version, for an upgrade. */
  readonly to?: string | undefined
  /** The settings that the step turns on. Default: none. */
  readonly turnsOn?: readonly string[] | undefined
  /** How long calls may wait until nodes that restart are back, in milliseconds. Default: not at all. */
  readonly downtimeMs?: number | undefined
  /** The refusals that the operator overrides, as in `--accept`. Default: none. */
  readonly accepted?: readonly string[] | undefined
  /** Whether to search for the largest sets of nodes that can stop together. Default false. */
  readonly withLargest?: boolean | undefined
}

/** The command that asks it again, with further flags. */
export const sameQuestion = (
  { nodes: all }: NodesConfiguration,
  question: Question,
  ...flags: readonly string[]
): Command => {
  const { step, nodes } = question
  const names = [...nodes].map((id) => all.find((node) => node.id === id)?.name ?? nodeKey(id))
  return preflight(
    'can-i',
    step,
    ...(names.length === 0 ? ['--max'] : names),
    ...listQuestionFlags(question),
    ...flags,
  )
}

/** The flags that `can-i` and `plan` have in common. */
export const listQuestionFlags = ({ to, downtimeMs, accepted = [] }: Question): readonly string[] => [
  ...(to === undefined ? [] : ['--to', to]),
  ...(downtimeMs === undefined ? [] : ['--downtime', formatDuration(downtimeMs)]),
  ...(accepted.length === 0 ? [] : ['--accept', accepted.join()]),
]

/** The answer of a rule. */
export interface RuleAnswer extends Pick<
  CanIReport,
  | 'answer'
  | 'because'
  | 'blockers'
  | 'alreadyBroken'
  | 'waitFor'
  | 'pause'
  | 'wouldNotStart'
  | 'notes'
  | 'nextSteps'
  | 'consequences'
> {
  /** Set if another read after this many milliseconds may give a better answer, even without `--wait`. */
  readonly recheckMs?: number | undefined
  /** Whether waiting cannot change the answer, so that `--wait` ends at once. Default false. */
  readonly isFinal?: boolean
}

/** How to override a refusal, if that is possible. */
export const stepToAccept = ({ consequences }: RuleAnswer, { accepted = [] }: Question): readonly Action[] =>
  consequences === undefined
    ? []
    : [{ text: `To go ahead anyway, add --accept ${[...new Set([...accepted, ...consequences])].join()}` }]

/** Null if the operator has accepted the consequences of this refusal. */
export const unlessAccepted = (
  refusal: RuleAnswer | null,
  { accepted = [] }: Pick<Question, 'accepted'>,
): RuleAnswer | null =>
  refusal?.consequences?.every((one) => accepted.includes(one)) === true ? null : refusal

/** An answer without details. */
export const noDetails = {
  blockers: [],
  alreadyBroken: [],
  waitFor: [],
  pause: null,
  notes: [],
  nextSteps: [],
} as const
