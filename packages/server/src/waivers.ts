import { isCounted, isHiddenByWaiver, secondOf, type WaivedBy } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'

/** `n2 (N2) does not answer (waived by alice until 2026-01-05 12:00:00 UTC)` */
export const waiverText = (
  finding: string,
  { owner, expiresAt }: Pick<WaivedBy, 'owner' | 'expiresAt'>,
): string => `${finding} (waived${owner === null ? '' : ` by ${owner}`} until ${secondOf(expiresAt)})`

/** The most severe waived finding, if the report would otherwise say that all is well. */
export const waivedAnswerOf = ({ cluster, gate, findings }: Report): string | null => {
  const waived = findings.find(isHiddenByWaiver)
  const isAllElseWell = gate.passed && cluster.impact.problem === null && !findings.some(isCounted)
  return waived !== undefined && isAllElseWell ? waiverText(waived.summary, waived.waiver) : null
}
