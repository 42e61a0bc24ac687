import type { Finding, WaivedBy } from './finding.ts'

/** All standings of a finding. */
export const standings = ['counted', 'waived', 'transient', 'folded', 'info', 'advisory'] as const

/**
 * `counted` if a finding affects the result, or else the first reason why it does not. `folded`: another finding causes it. `info`: it is
 * a note. `advisory`: the profile lets it pass.
 */
export type Standing = (typeof standings)[number]

/** What decides the standing. Leave out a property to ask what the standing would be without it. */
export interface StandingInput
  extends Pick<Finding, 'severity'>, Partial<Pick<Finding, 'confirmation' | 'waiver' | 'causedBy'>> {
  readonly advisory?: true | undefined
}

/** The only place that decides whether a finding affects the result. */
export const standingOf = ({
  waiver,
  confirmation,
  causedBy,
  severity,
  advisory,
}: StandingInput): Standing => {
  if (waiver != null) return 'waived'
  if (confirmation === 'transient') return 'transient'
  if (causedBy != null) return 'folded'
  if (severity === 'info') return 'info'
  return advisory === true ? 'advisory' : 'counted'
}

/** Whether a finding affects the verdict and the exit code. */
export const isCounted = (finding: StandingInput): boolean => standingOf(finding) === 'counted'

/** A finding that would count without its waiver. */
export type WaivedFinding = Finding & { readonly waiver: WaivedBy }

/** Whether a finding would count without its waiver. */
export const isHiddenByWaiver = (finding: Finding): finding is WaivedFinding =>
  finding.waiver !== null && isCounted({ ...finding, waiver: null })

/**
 * The findings that lower the grade. The grade describes the cluster, so advisory findings and consequences are among them, unless they or
 * their causes are waived.
 */
export const loweringGrade = (findings: readonly Finding[]): readonly Finding[] => {
  const waived = new Set(findings.filter((one) => standingOf(one) === 'waived').map(({ id }) => id))
  return findings.filter(
    ({ severity, confirmation, waiver, causedBy }) =>
      isCounted({ severity, confirmation, waiver }) && (causedBy === null || !waived.has(causedBy)),
  )
}
