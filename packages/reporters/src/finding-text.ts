import type { Finding } from '@restate-preflight/core'
import { actionText } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { targetText } from './phrases.ts'
import { standingText } from './standing.ts'

/** The texts of a finding by their label, for formats that show labels. Empty texts are left out. */
export const findingTexts = (
  finding: Finding,
  report: Pick<Report, 'cluster' | 'findings' | 'gate'>,
): readonly (readonly [label: string, text: string])[] =>
  [
    ['details', finding.details] as const,
    ['impact', finding.impact] as const,
    ...finding.actions.map((action) => ['fix', actionText(action)] as const),
    ['targets', targetText(finding.targets, report)] as const,
    ['note', finding.note ?? ''] as const,
    ['more', `\`${docsOf(finding.check)}\``] as const,
  ].filter(([, text]) => text !== '')

/** A finding as lines of plain text, for formats that only support text. */
export const findingText = (
  finding: Finding,
  report: Pick<Report, 'cluster' | 'findings' | 'gate'>,
): readonly string[] =>
  [
    [finding.severity, finding.summary] as const,
    ['standing', standingText(finding, report)] as const,
    ...findingTexts(finding, report),
  ].flatMap(([label, text]) => (text === '' ? [] : [`${label}: ${text}`]))

/** The command that shows the documentation of a check. */
export const docsOf = (checkId: string): string => `restate-preflight explain ${checkId}`
