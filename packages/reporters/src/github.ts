import { isIncomplete, type Report, type Verdict } from '@restate-preflight/engine'
import { clipped } from './clipped.ts'
import { type Action, counted, type Finding, type Severity } from '@restate-preflight/core'
import { actionText, standingOf } from '@restate-preflight/core/host'
import { docsOf } from './finding-text.ts'
import { targetText } from './phrases.ts'
import { listed } from './screen/layout.ts'
import { printable } from './printable.ts'
import type { Reporter } from './reporter.ts'
import { shownVerdict } from './summary/result.ts'
import { summarize } from './summary/summary.ts'
import { countedFirst, standingText } from './standing.ts'
import { suitesOf } from './test-case.ts'

/** GitHub shows at most ten annotations for each level and step. */
const maxPerLevel = 10
const maxMessageLength = 1_000
const maxReasons = 5

type Level = 'error' | 'warning' | 'notice'

const levels: Readonly<Record<Severity, Level>> = {
  critical: 'error',
  high: 'error',
  medium: 'warning',
  low: 'warning',
  info: 'notice',
}

export interface Annotation {
  readonly level: Level
  readonly title: string
  readonly message: string
}

/**
 * Workflow commands of GitHub Actions: the ten most severe findings of each level as annotations. Findings that do not count are
 * notices. The first annotation shows whether the cluster works.
 */
export const github: Reporter = (original) => {
  const report = printable(original)
  const summary = summaryOf(report)
  const annotations = [
    ...countedFirst(report.findings).map((finding) => annotationOf(finding, report)),
    ...unknownAnnotations(report),
  ]
  const shown = (['error', 'warning', 'notice'] as const).flatMap((level) => {
    const own = annotations.filter((annotation) => annotation.level === level)
    const limit = level === summary.level ? maxPerLevel - 1 : maxPerLevel
    const left = own.length - limit
    return [
      ...own.slice(0, limit).map(workflowCommandOf),
      ...(left > 0 ? [`and ${counted(left, `more ${level}`)}: see the step summary`] : []),
    ]
  })
  return [workflowCommandOf(summary), ...shown].map((line) => `${line}\n`).join('')
}

const summaryOf = (report: Report): Annotation => {
  const { answer, effect, caveats, omissions, maskNotes, result } = summarize(report, { problemsOnly: true })
  return {
    level: verdictLevels[shownVerdict(report)],
    title: answer,
    // A policy can fail without an annotation of its own.
    message: [
      [effect, ...caveats].join(' '),
      result.text,
      ...report.gate.reasons.slice(0, maxReasons).map(({ text }) => text),
      ...omissions.map(({ text }) => text),
      ...maskNotes,
    ].join('\n'),
  }
}

const verdictLevels: Readonly<Record<Verdict, Level>> = {
  ok: 'notice',
  degraded: 'warning',
  failing: 'error',
  inconclusive: 'warning',
}

const annotationOf = (finding: Finding, report: Report): Annotation => {
  const standing = standingOf(finding)
  const { severity, check, summary, details, actions } = finding
  const where = targetText(finding.targets, report)
  const title = `${severity} ${check}${where === '' ? '' : ` (${where})`}`
  return standing === 'counted' || standing === 'info'
    ? {
        level: levels[severity],
        title,
        message: messageWithSteps([summary, details], actions, actionText, docsOf(check)),
      }
    : {
        level: 'notice',
        title: `${standing}: ${title}`,
        message: `${summary}\n${standingText(finding, report)}`,
      }
}

/** A message with all steps, only the main ones, or none, whichever fits. A clipped message could end within a sequence of commands. */
export const messageWithSteps = (
  head: readonly string[],
  steps: readonly Action[],
  textOf: (step: Action) => string,
  end = '',
): string => {
  const messageOf = (shown: readonly Action[], first = head.join('\n')): string => {
    const left = steps.length - shown.length
    const note = left === 0 ? '' : `Left out: ${counted(left, 'step')}. Run the command with -v to see all.`
    return [first.trimEnd(), ...shown.map(textOf), note, end].filter((text) => text !== '').join('\n')
  }
  const main = steps.filter(({ optional }) => optional !== true)
  const fitting = [messageOf(steps), messageOf(main)].find(({ length }) => length <= maxMessageLength)
  return fitting ?? messageOf([], clipped(head.join('\n'), maxMessageLength - messageOf([], '').length - 2))
}

/** Checks that could not run, grouped by reason. They are warnings if they make the result inconclusive. */
const unknownAnnotations = (report: Report): readonly Annotation[] => {
  const open = suitesOf(report)
    .flatMap(({ cases }) => cases)
    .filter(
      ({ check, result }) =>
        result === 'error' || (result === 'skipped' && check.required && isIncomplete(check)),
    )
  return [...Map.groupBy(open, ({ reason }) => reason)].map(([reason, own]) => ({
    level: own.some(({ result }) => result === 'error') ? 'warning' : 'notice',
    title: `${counted(own.length, 'check')} unknown`,
    message: `${reason}\n${listed(own.map(({ check }) => check.id))}`,
  }))
}

/** `::error title=…::message`. Line breaks would end the message, `:` and `,` would end the title. */
export const workflowCommandOf = ({ level, title, message }: Annotation): string =>
  `::${level} title=${escapeProperty(title)}::${escapeData(clipped(message, maxMessageLength))}`

const escapeData = (text: string): string =>
  text.replaceAll('%', '%25').replaceAll('\r', '%0D').replaceAll('\n', '%0A')

const escapeProperty = (text: string): string =>
  escapeData(text).replaceAll(':', '%3A').replaceAll(',', '%2C')
