import type { ActionText, Answer, ErrorRecord } from '@restate-preflight/core'
import { actionsFor, timeSettings, toAction } from '@restate-preflight/core/host'
import type { CanIDeploymentReport, DeploymentBlocker } from './deployment-report.ts'

/** The kinds of consequences that `--accept KIND:SUBJECT` can name. */
export const consequenceKinds = [
  'stuck-calls',
  'subscription',
  'removed',
  'input',
  'output',
  'type',
  'private',
  'kill',
  'public',
  ...timeSettings,
  'changed-code',
  'no-effect',
  'size',
  'takes-back',
  'check',
] as const

/** Accepts the short calls that are pinned to a known address. It has no subject, so that a pipeline can always pass it. */
export const shortCalls = 'short-calls'

/** Accepts what the return to earlier code undoes. */
export const rollback = 'rollback'

/** Accepts that the cluster may not work, for a release that is meant to repair it. */
export const outage = 'outage'

/** The values for `--accept` that have no subject. */
export const generalConsequences: readonly string[] = [shortCalls, rollback, outage]

/** A value for `--accept`. */
export type Consequence =
  `${(typeof consequenceKinds)[number]}:${string}` | typeof shortCalls | typeof rollback | typeof outage

/** What a rule has against a step. */
export interface Objection {
  readonly reason: string
  readonly details?: readonly string[]
  readonly consequence?: Consequence
  readonly callers?: DeploymentBlocker['callers']
  readonly error?: ErrorRecord
  readonly steps?: readonly ActionText[]
}

export interface DeploymentRule<Situation> {
  readonly name: string
  /** The answer if this is the first rule with an objection that is not accepted. */
  readonly answer: Exclude<Answer, 'yes'>
  readonly objections: (situation: Situation) => readonly Objection[]
}

/** The answer if no rule objects. */
export interface Consent {
  readonly rule: string
  readonly because: string
  readonly steps?: readonly ActionText[]
}

export type DeploymentRuling = Pick<
  CanIDeploymentReport,
  'answer' | 'rule' | 'because' | 'blockers' | 'accepted' | 'nextSteps'
>

/** Applies all rules, so that one run shows everything that has to be fixed or accepted. The first objection gives the answer. */
export const applyAllRules = <Situation>(
  rules: readonly DeploymentRule<Situation>[],
  situation: Situation,
  consent: Consent,
  accept: readonly string[] = [],
): DeploymentRuling => {
  const all = rules.flatMap((rule) => rule.objections(situation).map((objection) => ({ ...objection, rule })))
  const isAccepted = ({ consequence }: Objection) => consequence !== undefined && accept.includes(consequence)
  const open = all.filter((objection) => !isAccepted(objection))
  const accepted = all.filter(isAccepted)
  const [first] = open
  const steps =
    first === undefined
      ? [...(consent.steps ?? [])]
      : [...open.flatMap((objection) => objection.steps ?? []), ...acceptStep(open)]
  return {
    answer: first?.rule.answer ?? 'yes',
    rule: first?.rule.name ?? consent.rule,
    because:
      first?.reason ??
      (accepted.every(({ consequence }) => consequence === shortCalls)
        ? consent.because
        : 'all consequences are accepted'),
    blockers: open.map(blockerOf),
    accepted: accepted.map(blockerOf),
    nextSteps: [...new Map(steps.map(toAction).map((step) => [JSON.stringify(step), step])).values()],
  }
}

const blockerOf = (
  objection: Objection & { readonly rule: { readonly name: string } },
): DeploymentBlocker => ({
  rule: objection.rule.name,
  consequence: objection.consequence ?? null,
  reason: objection.reason,
  details: objection.details ?? [],
  callers: objection.callers ?? [],
  error: objection.error ?? null,
})

/** The question is not repeated as a command, because its headers can be secrets. */
const acceptStep = (open: readonly Objection[]): readonly string[] => {
  const names = new Set(open.map(({ consequence }) => consequence))
  return names.has(undefined) ? [] : [`If this is intended, ask again with --accept ${[...names].join(',')}`]
}

/** An objection because something could not be read. */
export const unreadObjection = (what: string, error: ErrorRecord): Objection => ({
  reason: `${what} could not be read`,
  details: [`${error.code}: ${error.message}`],
  error,
  steps: actionsFor(error),
})

/** The answer to a question about a deployment. */
export interface DeploymentAnswer
  extends DeploymentRuling, Pick<CanIDeploymentReport, 'deployment' | 'notes' | 'unused'> {
  /** Set if the answer needs another read after this many milliseconds. */
  readonly recheckMs?: number | undefined
}
