import { type ClusterState, derived, type Finding } from '@restate-preflight/core'
import {
  type AbortCause,
  compareSeverity,
  type FailOnUnknown,
  isCounted,
  isCustomCheck,
  isHiddenByWaiver,
  minuteOf,
  pluginOf,
  worstSeverity,
} from '@restate-preflight/core/host'
import { noEvidence, type PartitionEvidence } from './evidence.ts'
import {
  type CheckEvidence,
  exitCodeOf,
  fails,
  matters,
  verdictOf,
  type GatePolicy,
  type Verdict,
} from './verdict.ts'
import { firstNames } from './first-names.ts'
import {
  brokenReasons,
  checksInReport,
  type PolicyRule,
  policyRules,
  waiversInForce,
} from './policy-rules.ts'
import type { CheckReport, GateReason, GateReport, GateRule, Report } from './report.ts'

/** The input for the result of the gate. */
export interface GateEvidence {
  readonly findings: readonly Finding[]
  readonly checks: readonly CheckReport[]
  readonly coverage: number
  readonly partitions: PartitionEvidence
  readonly state: ClusterState
  readonly abortedBy: AbortCause | null
  /** The current time in milliseconds since the epoch. */
  readonly nowMs: number
  /** The age of the snapshot or report. */
  readonly ageMs: number
  /** IDs of the checks that an earlier run must have included; undefined for a new run. */
  readonly wanted?: readonly string[] | undefined
}

/** The verdict, the exit code and all rules that were applied, for a new run or a saved report. */
export const gateOf = (
  evidence: GateEvidence,
  policy: GatePolicy,
): { readonly verdict: Verdict; readonly gate: GateReport } => {
  const { findings, checks, abortedBy } = evidence
  const gated = findings.filter(isCounted)
  const byPolicy = [
    ...partitionsWork(evidence, policy),
    ...callsAreKnown(gated, policy),
    ...policyRules(
      { ...evidence, findings: gated, coveredTargets: (check) => coveredTargets(check, findings) },
      policy.policy ?? {},
    ),
    ...checksInReport(evidence),
    ...(policy.waiversInForce === true ? [waiversInForce(evidence)] : []),
  ]
  const verdict = worstVerdict(
    verdictOf(
      findings,
      checks.map((check) => checkEvidence(check, evidence)),
      policy,
    ),
    byPolicy.map((rule) => (rule.held ? null : rule.breaks)),
    abortedBy,
  )
  const exitCode = exitCodeOf(verdict, abortedBy)
  return {
    verdict,
    gate: {
      passed: exitCode === 0,
      exitCode,
      reasons: [
        ...failureReasons(gated, policy),
        ...brokenReasons(byPolicy, 'failing'),
        ...gapReasons(evidence, policy, verdict === 'failing'),
        ...brokenReasons(byPolicy, 'inconclusive'),
        ...remarks(evidence),
        ...advisories(evidence),
      ],
      rules: [...ownRules(evidence, gated, policy), ...byPolicy.map(published)],
    },
  }
}

/** A report whose gate has one more rule, about these checks. */
export const withRule = (report: Report, rule: PolicyRule, checks: readonly string[]): Report => {
  const { gate, run } = report
  const rules = [...gate.rules, published(rule)]
  if (rule.held) return { ...report, gate: { ...gate, rules } }
  const verdict = worstVerdict(report.verdict, [rule.breaks], null)
  const reason = { rule: rule.name, checks, text: rule.reason }
  const reasons = verdict === report.verdict ? [...gate.reasons, reason] : [reason, ...gate.reasons]
  const isInterrupted = run.aborted && gate.exitCode !== exitCodeOf(report.verdict)
  const exitCode = isInterrupted ? gate.exitCode : exitCodeOf(verdict)
  return { ...report, verdict, gate: { passed: false, exitCode, reasons, rules } }
}

const published = ({ name, limit, actual, held }: GateRule): GateRule => ({ name, limit, actual, held })

/** A violated policy makes the result failing or inconclusive. Failing has priority. An aborted run never passes. */
const worstVerdict = (
  verdict: Verdict,
  broken: readonly (Verdict | null)[],
  abortedBy: AbortCause | null,
): Verdict => {
  if (verdict === 'failing' || broken.includes('failing')) return 'failing'
  return abortedBy !== null || broken.includes('inconclusive') ? 'inconclusive' : verdict
}

const checkEvidence = (check: CheckReport, { findings }: GateEvidence): CheckEvidence => ({
  required: check.required,
  judged: hasResult(check),
  incomplete: hasOpenTargets(check, findings),
})

const hasResult = ({ targets }: CheckReport): boolean => targets.judged > 0

const anyway = 'To go ahead anyway, add --fail-on-unknown never'

/** A pass needs evidence. If a check of the nodes has found the reason for its absence, `failOn` and the waivers decide instead. */
const partitionsWork = (
  { partitions, state, findings }: GateEvidence,
  { failOnUnknown }: GatePolicy,
): readonly PolicyRule[] => {
  if (!partitions.isNeeded) return []
  const hasContact = state !== 'no-contact'
  const isExcused = hasContact && (failOnUnknown === 'never' || findings.some(isSevereFaultOfNodes))
  return [
    {
      name: 'partitions-work',
      limit: isExcused ? 'optional' : 'evidence',
      actual: partitions.source ?? 'none',
      held: partitions.source !== null || isExcused,
      breaks: 'inconclusive',
      reason: hasContact ? `${noEvidence}. ${anyway}` : 'the cluster does not answer',
    },
  ]
}

const isSevereFaultOfNodes = ({ check, severity, confirmation, advisory }: Finding): boolean =>
  !isCustomCheck(check) &&
  pluginOf(check) !== 'services' &&
  compareSeverity(severity, 'high') >= 0 &&
  confirmation !== 'transient' &&
  advisory !== true

/** A finding that leaves open whether calls work is treated like a required check that is unknown. */
const callsAreKnown = (gated: readonly Finding[], { failOnUnknown }: GatePolicy): readonly PolicyRule[] => {
  const open = gated.filter(({ isInconclusive }) => isInconclusive)
  if (open.length === 0 || failOnUnknown === 'never') return []
  const reason = `it is unknown whether these calls work. ${anyway}`
  return [{ name: 'calls-known', limit: 0, actual: open.length, held: false, breaks: 'inconclusive', reason }]
}

/** Whether some targets of a check could not be checked. */
export const isIncomplete = ({ outcome, unknown }: CheckReport): boolean =>
  outcome === 'error' || unknown.length > 0

/** Whether a check has unknown targets that no waiver covers. */
export const hasOpenTargets = (check: CheckReport, findings: readonly Finding[]): boolean =>
  isIncomplete(check) && (check.outcome === 'error' || check.unknown.length > coveredTargets(check, findings))

/** Whether the gate of a report needs this check, but it is unknown. */
export const isAwaited = (
  check: CheckReport,
  { findings, gate }: Pick<Report, 'findings' | 'gate'>,
): boolean => {
  const rule = gate.rules.find(({ name }) => name === 'fail-on-unknown')
  return hasOpenTargets(check, findings) && matters(check, (rule?.limit ?? 'required') as FailOnUnknown)
}

/** Number of targets that are unknown because of a waived finding. */
const coveredTargets = ({ unknown }: CheckReport, findings: readonly Finding[]): number =>
  unknown.filter(({ causedBy }) => causedBy !== null && waivedIds(findings).has(causedBy)).length

const waivedIds = derived(
  (findings: readonly Finding[]): ReadonlySet<string> =>
    new Set(findings.filter(isHiddenByWaiver).map(({ id }) => id)),
)

/** The rules of every gate. */
const ownRules = (
  { findings, checks, abortedBy }: GateEvidence,
  gated: readonly Finding[],
  { failOn, failOnUnknown }: GatePolicy,
): readonly GateRule[] => {
  const worst = worstSeverity(gated.map(({ severity }) => severity))
  const incomplete = checks.filter(
    (check) => hasOpenTargets(check, findings) && matters(check, failOnUnknown),
  ).length
  const judged = checks.filter(hasResult).length
  return [
    {
      name: 'fail-on',
      limit: failOn,
      actual: worst ?? 'none',
      held: worst === null || !fails(worst, failOn),
    },
    { name: 'fail-on-unknown', limit: failOnUnknown, actual: incomplete, held: incomplete === 0 },
    { name: 'checks-judged', limit: 1, actual: judged, held: judged > 0 },
    { name: 'run-complete', limit: 'yes', actual: abortedBy ?? 'yes', held: abortedBy === null },
  ]
}

const failureReasons = (gated: readonly Finding[], { failOn }: GatePolicy): readonly GateReason[] =>
  gated
    .filter(({ severity }) => fails(severity, failOn))
    .toSorted((a, b) => compareSeverity(b.severity, a.severity))
    .map(({ check, severity }) => ({
      rule: 'fail-on',
      checks: [check],
      text: `${check} is ${severity} (fail-on ${failOn})`,
    }))

/** Why the result is inconclusive. Not shown if the gate fails, because this is not the reason. */
const gapReasons = (
  { findings, checks, abortedBy }: GateEvidence,
  { failOnUnknown }: GatePolicy,
  isFailing: boolean,
): readonly GateReason[] => {
  const incomplete = checks.filter(
    (check) => hasOpenTargets(check, findings) && matters(check, failOnUnknown),
  )
  return [
    ...(isFailing || incomplete.length === 0
      ? []
      : [
          {
            rule: 'fail-on-unknown',
            checks: incomplete.slice(0, maxListed).map(({ id }) => id),
            text: `unknown checks: ${firstNames(incomplete.map(({ id }) => id))}`,
          },
        ]),
    ...(isFailing || checks.some(hasResult)
      ? []
      : [{ rule: 'checks-judged', checks: [], text: 'no check could run' }]),
    ...(abortedBy === null ? [] : [{ rule: 'run-complete', checks: [], text: abortReasons[abortedBy] }]),
  ]
}

/** What the gate ignores because of waivers. */
const remarks = ({ findings }: GateEvidence): readonly GateReason[] =>
  findings.filter(isHiddenByWaiver).map(({ check, severity, waiver }) => ({
    rule: 'waivers',
    checks: [check],
    text: `${check} is ${severity}, waived until ${minuteOf(waiver.expiresAt)} by ${waiver.id}`,
  }))

/** What the gate ignores because of the profile. */
const advisories = ({ findings }: GateEvidence): readonly GateReason[] =>
  findings
    .filter(({ advisory, ...finding }) => advisory === true && isCounted(finding))
    .slice(0, maxListed)
    .map(({ check, severity, summary }) => ({
      rule: 'advisory',
      checks: [check],
      text: `${check} is ${severity}, but only advisory: ${summary}`,
    }))

/** The maximum number of checks in a reason. */
const maxListed = 100

const abortReasons: Readonly<Record<AbortCause, string>> = {
  deadline: 'the run timed out (--timeout)',
  SIGINT: 'the run was interrupted',
  SIGTERM: 'the run was terminated',
}
