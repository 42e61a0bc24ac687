import { derived, type Finding } from '@restate-preflight/core'
import { formatUtcMinute, standingOf } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'

/** Why a finding does not count, in words; empty if it does. */
export const standingText = (finding: Finding, report: Pick<Report, 'findings' | 'customChecks'>): string => {
  switch (standingOf(finding)) {
    case 'counted':
      return ''
    case 'waived':
      return `waived ${waiverText(finding)}`
    case 'transient':
      return 'gone on the re-check'
    case 'folded': {
      const cause = report.findings.find(({ id }) => id === finding.causedBy)
      return `caused by ${cause?.check ?? 'another finding'}`
    }
    case 'info':
      return 'informational'
    case 'advisory':
      return isAboutOtherService(finding, report)
        ? `${finding.severity}, but about another service than yours`
        : `${finding.severity}, but does not affect the result in this profile`
  }
}

/** Whether a finding only warns because `--service` names other services. */
export const isAboutOtherService = (
  { id }: Finding,
  { customChecks }: Pick<Report, 'customChecks'>,
): boolean => customChecks !== undefined && listAboutOthers(customChecks).has(id)

const listAboutOthers = derived(
  ({ rows = [] }: NonNullable<Report['customChecks']>): ReadonlySet<string> =>
    new Set(rows.flatMap(({ row, findings }) => (row === 'other-service' ? findings : []))),
)

/** `until 2026-12-01 18:00 UTC by n3-repair: new disk is ordered (ops, OPS-7)`; empty if there is no waiver. */
const waiverText = ({ waiver }: Pick<Finding, 'waiver'>): string => {
  if (waiver === null) return ''
  const { id, reason, owner, ticket, expiresAt } = waiver
  const who = [owner, ticket].filter((part) => part !== null).join(', ')
  return `until ${formatUtcMinute(expiresAt)} by ${id}: ${reason}${who === '' ? '' : ` (${who})`}`
}

/** Findings that count first. Within each group, the order of the report is kept, which is by severity. */
export const countedFirst = (findings: readonly Finding[]): readonly Finding[] => [
  ...findings.filter((finding) => standingOf(finding) === 'counted'),
  ...findings.filter((finding) => standingOf(finding) !== 'counted'),
]
