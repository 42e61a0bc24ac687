import type { Action, Finding } from '@restate-preflight/core'
import { actionText, commandLines } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { targetText } from './phrases.ts'
import { standingText } from './standing.ts'

type Label = 'details' | 'impact' | 'fix' | 'targets' | 'note' | 'setting' | 'more'

/** The texts of a finding by their label, for formats that show labels. Empty texts are left out. */
export const findingTexts = (
  finding: Finding,
  report: Pick<Report, 'cluster' | 'findings' | 'gate'>,
  partsOf = stepParts,
): readonly (readonly [label: Label, text: string, command?: readonly string[]])[] =>
  [
    ['details', finding.details] as const,
    ['impact', finding.impact] as const,
    ...finding.actions.map((action) => ['fix', ...partsOf(action)] as const),
    ['targets', targetText(finding.targets, report)] as const,
    ['note', finding.note ?? ''] as const,
    [
      'setting',
      finding.severitySetting === undefined ? '' : `${severityHint} \`${finding.severitySetting}\``,
    ] as const,
    ['more', `\`${docsOf(finding.check)}\``] as const,
  ].filter(([, text]) => text !== '')

/** The text of a step, and the lines of its command if it is too long to be part of the text. */
export const stepParts = (action: Action): readonly [text: string, command: readonly string[]] => {
  const lines = commandLines(action.command ?? '')
  return lines.length > 1 ? [action.text, lines] : [actionText(action), []]
}

/** The parts of a step for formats without markup, from which backticks would be copied into a shell. */
export const plainStepParts: typeof stepParts = ({ text, command }) => [
  text,
  command === undefined ? [] : commandLines(command),
]

/** A finding as lines of plain text, for formats that only support text. */
export const findingText = (
  finding: Finding,
  report: Pick<Report, 'cluster' | 'findings' | 'gate'>,
): readonly string[] =>
  [
    [finding.severity, finding.summary] as const,
    ['standing', standingText(finding, report)] as const,
    ...findingTexts(finding, report, plainStepParts),
  ].flatMap(([label, text, command = []]) => (text === '' ? [] : [`${label}: ${text}`, ...command]))

/** The command that shows the documentation of a check. */
export const docsOf = (checkId: string): string => `restate-preflight explain ${checkId}`

/** Introduces the `severitySetting` of a finding. */
export const severityHint = 'The configured severity does not apply to this finding. To change it, set:'
