import { compareText } from '@restate-preflight/core'
import { type AbortCause, isBuiltinServiceCheck } from '@restate-preflight/core/host'
import type { Plan } from '../select/plan.ts'
import { blameServices } from './blame-services.ts'
import type { PartitionEvidence } from './evidence.ts'
import { type GateEvidence, gateOf } from './gate.ts'
import { withGrades } from './plugin-grades.ts'
import type { Report } from './report.ts'
import { isUnreached } from './required-results.ts'
import type { GatePolicy } from './verdict.ts'

/** All that a run has seen, before anything is decided. */
export type ReportDraft = Omit<Report, 'verdict' | 'gate'>

/** The evidence that a report does not hold. */
export interface GateContext extends Pick<GateEvidence, 'nowMs' | 'wanted' | 'wantedBanChecks'> {
  /** Default: no check is required by the configuration, and none declares `facts.step`. */
  readonly plan?:
    Partial<Pick<Plan, 'planned' | 'left' | 'skippedBanChecks' | 'required' | 'ofStep'>> | undefined
  /** Default: the deadline if the run is incomplete. */
  readonly abortedBy?: AbortCause | null
}

/** Decides the verdict, the exit code and the grades. Nothing else sets them: later evidence, such as a signal, is passed to this function again. */
export const concludeReport = (draft: ReportDraft, policy: GatePolicy, context: GateContext): Report => {
  const { nowMs, plan: { planned, left = [], skippedBanChecks = [], required = [], ofStep = [] } = {} } =
    context
  const {
    grade,
    coverage,
    waivers,
    checks,
    findings: found,
    errors,
    requiredWithoutResult: _,
    ...head
  } = draft
  const findings = blameServices(found, planned ?? [], policy)
  const isOfStep = (id: string): boolean => ofStep.some(({ check }) => check.id === id)
  const needed = checks.filter(({ id, waiver }) => required.includes(id) && waiver === undefined)
  const unreached = needed.filter((check) => isUnreached(check, draft.scope))
  const unknown = needed.filter((check) => check.unknown.length > 0 && check.targets.judged === 0)
  const withoutResult = [...new Set([...unreached, ...unknown].map(({ id }) => id))].sort(compareText)
  const { verdict, gate } = gateOf(
    {
      ...context,
      ...head,
      findings: findings.filter(({ check }) => !isOfStep(check)),
      checks: checks.filter(({ id }) => !isOfStep(id)),
      step:
        ofStep.length === 0
          ? undefined
          : {
              findings: findings.filter(({ check }) => isOfStep(check)),
              checks: checks.filter(({ id }) => isOfStep(id)),
            },
      isOnlyAboutStep: planned?.length === 0,
      unreached: unreached.map(({ id }) => id),
      skipped: [...left.filter(({ reason }) => reason === 'skipped'), ...skippedBanChecks].map(
        ({ check }) => check.id,
      ),
      coverage,
      partitions: draft.evidence ?? inferEvidence(draft),
      state: draft.cluster.lifecycle.state,
      abortedBy: context.abortedBy ?? (draft.run.aborted ? 'deadline' : null),
      ageMs: nowMs - Date.parse(draft.run.endedAt),
    },
    policy,
  )
  return withGrades({
    ...head,
    ...(withoutResult.length > 0 && { requiredWithoutResult: withoutResult }),
    verdict,
    grade,
    coverage,
    gate,
    waivers,
    checks,
    findings,
    errors,
  })
}

/** Earlier versions did not store it. Their checks of nodes were required, so only a run without nodes could pass on nothing. */
const inferEvidence = ({ cluster, checks }: ReportDraft): PartitionEvidence => ({
  source: cluster.services === undefined ? null : 'query',
  isNeeded:
    cluster.nodes.length === 0 &&
    checks.some(({ id, outcome }) => isBuiltinServiceCheck(id) && outcome === 'unknown'),
})
