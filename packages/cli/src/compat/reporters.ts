import type { Finding, Target } from '@restate-preflight/core'
import { actionText, standingOf } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import {
  countedFirst,
  prometheus,
  resultText,
  runDefect,
  standingText,
  suitesOf,
  type TestCase,
} from '@restate-preflight/reporters/parts'
import { jsonLine, printable } from '@restate-preflight/reporters/formats'

/** One line for each finding, unknown check and error, and one for the verdict. The first three words contain no spaces. */
export const short = (original: Report): string => {
  const report = printable(original)
  const { verdict, cluster } = report
  return linesOf([
    ...countedFirst(report.findings).map((finding) => findingLine(finding, report)),
    ...report.checks.flatMap(({ id, outcome, unknown }) =>
      [...Map.groupBy(unknown, ({ error }) => `${error.code} ${error.message}`)].map(([reason, own]) =>
        line(outcome === 'error' ? 'error' : 'unknown', id, places(own.map(({ target }) => target)), reason),
      ),
    ),
    ...report.errors.map(({ code, target, message }) => line('error', code, target ?? 'run', message)),
    line('verdict', verdict, cluster.lifecycle.state, resultText(report)),
  ])
}

const linesOf = (lines: readonly string[]): string => `${lines.join('\n')}\n`

const line = (kind: string, subject: string, where: string, text: string): string =>
  `${kind} ${subject} ${where.replaceAll(/\s+/gu, '_') || '-'} ${text}`

/** Only a finding that counts starts with its severity, so that `grep ^high` finds what fails. */
const findingLine = (finding: Finding, report: Report): string => {
  const { severity, check, targets, summary } = finding
  const standing = standingOf(finding)
  return standing === 'counted' || standing === 'info'
    ? line(severity, check, places(targets), summary)
    : line(standing, check, places(targets), `${summary} (${severity}; ${standingText(finding, report)})`)
}

/** `node:N2,N3;log:4`. */
const places = (targets: readonly Target[]): string =>
  [...Map.groupBy(targets, ({ kind }) => kind)]
    .map(([kind, own]) => (kind === 'cluster' ? kind : `${kind}:${own.map(({ id }) => id).join()}`))
    .join(';')

/** The report as events, one JSON object on each line. */
export const ndjson = (report: Report): string => {
  const { schemaVersion, tool, run, cluster, checks, findings, errors, ...verdict } = report
  const { nodes, ...rest } = cluster
  const event = (type: string, value: object): string => jsonLine({ type, schemaVersion, ...value })
  return [
    event('run', { tool, run, cluster: rest }),
    ...nodes.map((node) => event('node', { node })),
    ...checks.map((check) => event('check', { check })),
    ...findings.map((finding) => event('finding', { finding })),
    ...errors.map((error) => event('error', { error })),
    event('verdict', verdict),
  ].join('')
}

/** TAP 14, with a subtest for each plugin and a test for each check. */
export const tap = (original: Report): string => {
  const report = printable(original)
  const suites = suitesOf(report)
  const defect = runDefect(report)
  const last = suites.length + 1
  return linesOf([
    'TAP version 14',
    `# ${resultText(report)}`,
    `1..${last}`,
    ...suites.flatMap(({ plugin, cases }, index) => [
      `# Subtest: ${plugin}`,
      ...[`1..${cases.length}`, ...cases.flatMap(testLines)].map((text) => `    ${text}`),
      `${cases.some(isFailure) ? 'not ok' : 'ok'} ${index + 1} - ${plugin}`,
    ]),
    `${defect === null ? 'ok' : 'not ok'} ${last} - run is complete`,
    ...(defect === null ? [] : diagnostics({ reason: defect })),
  ])
}

const isFailure = ({ result }: TestCase): boolean => result === 'failed' || result === 'error'

const testLines = ({ check, result, reason, findings }: TestCase, index: number): readonly string[] => {
  const name = `${index + 1} - ${escapeTap(`${check.id}: ${check.summary}`)}`
  if (result === 'skipped') return [`ok ${name} # skip ${escapeTap(reason)}`]
  if (result === 'passed') return [`ok ${name}`]
  const details = findings.map(({ severity, summary, details, impact, actions, targets }) => ({
    severity,
    summary,
    details,
    impact,
    actions: actions.map(actionText),
    targets: places(targets),
  }))
  return [
    `not ok ${name}${result === 'tolerated' ? ` # todo ${escapeTap(reason)}` : ''}`,
    ...diagnostics({ reason, findings: details }),
  ]
}

/** YAML also reads values in the notation of JSON. */
const diagnostics = (values: object): readonly string[] => [
  '  ---',
  ...Object.entries(values).map(([name, value]) => `  ${name}: ${JSON.stringify(value)}`),
  '  ...',
]

/** A number sign starts a directive. */
const escapeTap = (text: string): string => text.replaceAll(/[\\#]/gu, '\\$&')

/** The metrics of `prometheus`. OpenMetrics has its own type for `_info`, and marks the end. */
export const openmetrics = (report: Report): string =>
  `${prometheus(report).replaceAll(/^(# HELP (\w+))_info( .*\n)# TYPE \w+ gauge$/gmu, '$1$3# TYPE $2 info')}# EOF\n`
