import {
  type Check,
  type ErrorRecord,
  facts,
  type FindingDraft,
  nodeNames,
  type Severity,
  type Snapshot,
} from '@restate-preflight/core'
import {
  compareSeverity,
  type FindingText,
  isAboutStep,
  lifecycleOf,
  renderMessage,
} from '@restate-preflight/core/host'
import type { PlannedCheck, Waiver } from '@restate-preflight/engine'
import {
  coverOf,
  listFoundDrafts,
  findResultWaiver,
  holdingIn,
  type JudgedPlan,
  judgeSnapshot,
  severityOf,
  usualSeverityOf,
  type StepResults,
} from '@restate-preflight/engine/parts'
import { registryWithout } from './registry-after.ts'
import type { DeploymentRule } from './ruling.ts'

export interface CustomChecks {
  /** Those that read the registry run on it as it would be afterwards. */
  readonly checks?: readonly PlannedCheck[] | undefined
  readonly waivers?: readonly Waiver[] | undefined
}

/** What custom checks find in the registry as it would be after a registration. */
export interface CheckResults {
  /** The findings that the registration causes, and that prevent a yes. */
  readonly caused: readonly Found[]
  readonly unknown: readonly { readonly check: string; readonly error: ErrorRecord }[]
  readonly notes: readonly string[]
}

interface Found {
  readonly check: string
  readonly draft: FindingDraft
  readonly text: FindingText
  readonly severity: Severity
  readonly usualSeverity: Severity
  readonly confirmation: 'not-needed'
}

/** The checks whose result a registration can change. */
export const checksOfRegistry = (checks: readonly PlannedCheck[] = []): readonly PlannedCheck[] =>
  checks.filter(
    ({ check }) =>
      check.phase !== 'compared' &&
      !isAboutStep(check) &&
      (reads(check, facts.services) || reads(check, facts.deployments)),
  )

const reads = (check: Check, { id }: { readonly id: string }): boolean =>
  Object.values(check.facts).some((fact) => fact.id === id)

/** Runs the checks before and after, so that a problem that exists today does not block a deployment. `after` is undefined if nothing changes. */
export const runCustomChecks = (
  question: CustomChecks & { readonly address: string | null },
  before: Snapshot,
  after: Snapshot | undefined,
  ownServices: ReadonlySet<string>,
): CheckResults => {
  const all = after === undefined ? [] : checksOfRegistry(question.checks)
  if (after === undefined || all.length === 0) return { caused: [], unknown: [], notes: [] }
  const left = all.filter(({ check }) => question.address === null && reads(check, facts.deployments))
  const plan = all.filter((planned) => !left.includes(planned))
  const judged = judgeSnapshot(plan, after, lifecycleOf(after))
  const today = foundIn(judgeSnapshot(plan, before, lifecycleOf(before)), before)
  const known = Map.groupBy(today, identityOf)
  const found = foundIn(judged, after)
  const waivers = holdingIn(question.waivers ?? [], after)
  const cover = coverOf(found, () => [], waivers)
  const isOld = (one: Found) =>
    known
      .get(identityOf(one))
      ?.some(
        (old) =>
          old.draft.magnitude >= one.draft.magnitude && compareSeverity(old.severity, one.severity) >= 0,
      ) === true
  const counts = (one: Found) => !isOld(one) && compareSeverity(one.severity, 'medium') >= 0
  const open = found.filter((one) => cover.waiverOf(one) === null)
  // A finding need not name its service. It is about other services if it remains without those of this deployment.
  const rest = registryWithout(after, ownServices)
  const foreign = new Set(
    open.some(isOld) ? foundIn(judgeSnapshot(plan, rest, lifecycleOf(rest)), rest).map(identityOf) : [],
  )
  const outcomes = judged.flatMap(({ planned, judgements }) =>
    judgements.map(({ outcome }) => ({ ...planned, outcome })),
  )
  const missing = outcomes.flatMap(({ outcome, ...planned }) =>
    planned.required && (outcome.kind === 'unknown' || outcome.kind === 'error')
      ? { check: planned.check.id, error: outcome.error, waiver: findResultWaiver(planned, waivers) }
      : [],
  )
  return {
    caused: open.filter(counts),
    unknown: missing.flatMap(({ waiver, ...one }) => (waiver === undefined ? one : [])),
    notes: [
      ...new Set(
        missing.flatMap(({ check, waiver }) =>
          waiver ? `${check} has no result, which the waiver ${waiver.id} accepts.` : [],
        ),
      ),
      ...left.map(
        ({ check }) => `${check.id} did not run: it reads deployments, and a manifest has no address.`,
      ),
      ...open
        .filter((one) => (isOld(one) ? !foreign.has(identityOf(one)) : !counts(one)))
        .map((one) =>
          isOld(one)
            ? `${one.check} already reports: ${findingSummaryOf(known.get(identityOf(one))?.[0] ?? one)}.`
            : `${one.check} would report, as ${one.severity}: ${findingSummaryOf(one)}.`,
        ),
    ],
  }
}

/** The refusals of checks with `facts.step` that give this answer. */
export const refusalsOfStep =
  (
    answer: StepResults['refusals'][number]['answer'],
  ): DeploymentRule<{ readonly custom: StepResults }>['objections'] =>
  ({ custom }) =>
    custom.refusals.filter((one) => one.answer === answer)

const foundIn = (judged: readonly JudgedPlan[], { nodes }: Snapshot): readonly Found[] =>
  listFoundDrafts(judged).map(({ planned, draft }) => ({
    check: planned.check.id,
    draft,
    text: renderMessage(draft.texts, [draft.data], nodeNames(nodes)),
    severity: severityOf(planned, draft),
    usualSeverity: usualSeverityOf(planned, draft),
    confirmation: 'not-needed',
  }))

/** Without a key, only the text shows what a finding is about. */
const identityOf = ({ check, draft, text }: Found): string =>
  JSON.stringify([check, draft.message, draft.key ?? text.summary, draft.targets])

export const findingSummaryOf = ({ text }: Found): string => text.summary.replace(/\.$/, '')
