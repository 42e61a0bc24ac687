import { compareText, type Snapshot } from '@restate-preflight/core'
import { instantOf, lifecycleOf, snapshotFormat, snapshotSchemaVersion } from '@restate-preflight/core/host'
import { askAbout } from './steps/step-checks.ts'
import type { JudgedPlan } from '../judge/judge.ts'
import type { PlannedCheck } from '../select/plan.ts'
import { draftReport } from './build-report.ts'
import type { ReportDraft } from './conclude.ts'
import { compareFindings } from './findings.ts'
import type { JudgedCheck } from '../judge/judged-check.ts'
import type { GatePolicy } from './verdict.ts'

/**
 * Adds what the checks with `facts.step` have against the deployment or the restart that the gate lets through. A saved report has no
 * snapshot, so a check that reads another fact is then unknown.
 */
export const askAboutStep = (
  draft: ReportDraft,
  checks: readonly PlannedCheck[],
  { gate, nowMs }: { readonly gate: GatePolicy['gate']; readonly nowMs: number },
  snapshot: Snapshot = withoutFacts(draft),
): ReportDraft => {
  if (checks.length === 0) return draft
  const kind = gate === 'maintenance' ? 'restart' : 'register'
  const step = { kind, nodes: [], services: [], version: null, at: instantOf(nowMs) } as const
  const asked = draftReport({
    tool: draft.tool,
    run: { ...draft.run, abortedBy: null },
    snapshot,
    lifecycle: lifecycleOf(snapshot),
    checks: askAbout(step, checks, snapshot).map(withoutRecheck),
  })
  const isOther = (id: string): boolean => checks.every(({ check }) => check.id !== id)
  const isWorse = (asked.grade.score ?? Infinity) < (draft.grade.score ?? 0)
  return {
    ...draft,
    grade: isWorse ? asked.grade : draft.grade,
    checks: [...draft.checks.filter(({ id }) => isOther(id)), ...asked.checks].sort((a, b) =>
      compareText(a.id, b.id),
    ),
    findings: [...draft.findings.filter(({ check }) => isOther(check)), ...asked.findings].sort(
      compareFindings,
    ),
  }
}

const withoutRecheck = ({ planned, judgements, durationMs }: JudgedPlan): JudgedCheck => ({
  ...planned,
  durationMs,
  judgements: judgements.map(({ target, outcome }) => ({
    target,
    outcome:
      outcome.kind === 'finding'
        ? { ...outcome, drafts: outcome.drafts.map((draft) => ({ draft, confirmation: 'not-needed' })) }
        : outcome,
  })),
})

const withoutFacts = ({ run }: ReportDraft): Snapshot => ({
  format: snapshotFormat,
  schemaVersion: snapshotSchemaVersion,
  takenAt: run.startedAt,
  endedAt: run.endedAt,
  addresses: [],
  nodes: [],
  facts: {},
  cost: { rpcs: 0, bytesReceived: 0, durationMs: 0, effects: [] },
})
