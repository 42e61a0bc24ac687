import { agree, counted, type Finding } from '@restate-preflight/core'
import {
  compareSeverity,
  isCounted,
  isHiddenByWaiver,
  formatUtcSecond,
  standingOf,
  type WaivedBy,
} from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'

/** Whether a run has seen a problem of callers or lacks evidence, even if it has passed. It then gets no tick, and does not say "works". */
export const hasReservations = (report: Report): boolean =>
  (report.evidence?.isNeeded === true && report.evidence.source === null) ||
  (report.scope?.services.status === 'examined' && report.scope.services.isInDoubt === true) ||
  report.history?.failed === 'read' ||
  report.cluster.impact.problem !== null ||
  describeUnprovenCalls(report) !== null ||
  findAdvisoryProblem(report) !== undefined ||
  describeRefusals(report) !== null ||
  report.findings.some(isHiddenByWaiver)

/** `n2 (N2) does not answer (waived by alice until 2026-01-05 12:00:00 UTC)` */
export const waiverText = (
  finding: string,
  { owner, expiresAt }: Pick<WaivedBy, 'owner' | 'expiresAt'>,
): string => `${finding} (waived${owner === null ? '' : ` by ${owner}`} until ${formatUtcSecond(expiresAt)})`

/** The most severe waived finding, unless a finding that counts is as severe. */
export const describeWaived = ({ findings }: Report): string | null => {
  const waived = findings.find(isHiddenByWaiver)
  if (waived === undefined) return null
  if (findings.some((one) => isCounted(one) && compareSeverity(one.severity, waived.severity) >= 0))
    return null
  return waiverText(waived.summary, waived.waiver)
}

/** A clause about the probes that the configured ingress has refused; null if it has refused none. */
export const describeRefusals = ({ scope }: Pick<Report, 'scope'>): string | null =>
  scope?.calls.status === 'examined' ? (scope.calls.refusals ?? null) : null

/** The worst finding from medium severity that the profile shows without counting it. */
export const findAdvisoryProblem = ({ findings }: Pick<Report, 'findings'>): Finding | undefined =>
  findings.find((one) => standingOf(one) === 'advisory' && compareSeverity(one.severity, 'medium') >= 0)

/** A clause about the open calls if no call has ended. Null if they have all reached a wait, or leave no record. */
export const describeUnprovenCalls = ({ cluster }: Pick<Report, 'cluster'>): string | null => {
  const handlers = cluster.services?.traffic?.handlers ?? []
  const isUnproven =
    handlers.every(({ calls, open }) => calls === open) &&
    handlers.some(({ state, isRetained }) => state === 'doubt' && isRetained)
  const open = handlers.reduce((sum, handler) => sum + handler.open, 0)
  if (!isUnproven || open === 0) return null
  return `${counted(open, 'call')} ${agree(open, 'is', 'are')} open, and none has ended`
}
