import { isIncomplete, type Report } from '@restate-preflight/engine'
import type { Finding, Severity } from '@restate-preflight/core'
import { actionText, severities, standingOf } from '@restate-preflight/core/host'
import { findingText } from '../finding-text.ts'
import { escapeControls } from '../json.ts'
import { headlineForPrograms } from '../summary/headline.ts'
import { printable } from '../printable.ts'
import type { Reporter } from '../reporter.ts'
import { resultText } from '../summary/result.ts'
import { countedFirst, standingText } from '../standing.ts'
import { suitesOf } from '../test-case.ts'
import { clusterPart, locationOf } from './location.ts'
import { sarifMessage } from './message.ts'
import { rulesOf } from './rules.ts'

/** GitHub accepts 25,000 results for each run and shows 5,000. */
const maxResults = 5_000
const maxNotifications = 500

/**
 * SARIF 2.1.0 with a rule for each check that ran and a result for each finding that stands by itself. Waived, transient and folded
 * findings and checks that could not run are notifications, because GitHub shows every result as an open alert, whatever its `kind` and
 * `suppressions`.
 */
export const sarif: Reporter = (original, options = {}) => {
  const report = printable(original)
  const rules = rulesOf(report, options.pages)
  const indexOf = new Map(rules.map(({ id }, index) => [id, index]))
  const findings = countedFirst(report.findings).filter(isAlert)
  const { tool, run, gate, verdict, grade, coverage, cluster } = report
  const left = findings.length - maxResults
  const log = {
    $schema: 'https://json.schemastore.org/sarif-2.1.0.json',
    version: '2.1.0',
    runs: [
      {
        tool: { driver: { name: tool.name, version: tool.version, semanticVersion: tool.version, rules } },
        // On GitHub, results replace earlier ones of the same category. Results of other clusters and profiles are kept.
        automationDetails: {
          id: ['restate-preflight', clusterPart(report), run.profile, run.id].map(segment).join('/'),
        },
        invocations: [
          {
            // GitHub refuses the results of unsuccessful runs, so that they do not close alerts.
            executionSuccessful: !run.aborted && verdict !== 'inconclusive',
            exitCode: gate.exitCode,
            exitCodeDescription: `verdict ${verdict}`,
            startTimeUtc: run.startedAt,
            endTimeUtc: run.endedAt,
            toolExecutionNotifications: notifications(report, indexOf, left),
          },
        ],
        columnKind: 'utf16CodeUnits',
        results: findings.slice(0, maxResults).map((finding) => resultOf(finding, report, indexOf)),
        properties: {
          verdict,
          grade: grade.letter,
          score: grade.score,
          coverage,
          state: cluster.lifecycle.state,
          summary: `${headlineForPrograms(report).answer} · ${resultText(report)}`,
        },
      },
    ],
  }
  return `${escapeControls(JSON.stringify(log, null, 2))}\n`
}

const isAlert = (finding: Finding): boolean => ['counted', 'info'].includes(standingOf(finding))

const segment = (text: string): string => text.replaceAll('/', '-')

const levels: Readonly<Record<Severity, 'error' | 'warning' | 'note'>> = {
  critical: 'error',
  high: 'error',
  medium: 'warning',
  low: 'note',
  info: 'note',
}

const resultOf = (finding: Finding, report: Report, indexOf: ReadonlyMap<string, number>) => {
  const { check, severity, id, fingerprint, confirmation, magnitude } = finding
  const standing = standingOf(finding)
  return {
    ruleId: check,
    ruleIndex: indexOf.get(check) ?? -1,
    kind: 'fail',
    level: levels[severity],
    message: sarifMessage(findingText(finding, report).join('\n')),
    locations: [locationOf(finding, report)],
    // GitHub only uses the first fingerprint, which must end with a colon and a number.
    partialFingerprints: {
      primaryLocationLineHash: `${id.replace(/^f-/u, '')}:1`,
      'restatePreflight/v1': fingerprint,
    },
    suppressions: [],
    rank: (severities.indexOf(severity) * 100) / (severities.length - 1),
    properties: { severity, standing, confirmation, magnitude },
  }
}

const notifications = (report: Report, indexOf: ReadonlyMap<string, number>, left: number) => {
  const unknown = suitesOf(report)
    .flatMap(({ cases }) => cases)
    .filter(({ check }) => isIncomplete(check))
    .map(({ check, result }) => ({
      level: result === 'error' ? 'error' : 'warning',
      message: sarifMessage(`${check.id} is unknown: ${check.reason ?? 'no reason given'}`),
      associatedRule: { id: check.id, index: indexOf.get(check.id) ?? -1 },
    }))
  const errors = report.errors.map(({ code, message, actions = [] }) => ({
    level: 'error',
    message: sarifMessage([`${code} ${message}`, ...actions.map(actionText)].join('\n')),
    descriptor: { id: code },
  }))
  const notCounted = report.findings
    .filter((finding) => !isAlert(finding))
    .map((finding) => ({
      level: 'note',
      message: sarifMessage(`${finding.summary} (${standingText(finding, report)})`),
      associatedRule: { id: finding.check, index: indexOf.get(finding.check) ?? -1 },
    }))
  const all = [...unknown, ...errors, ...notCounted]
  return [
    ...all.slice(0, maxNotifications),
    ...(left > 0
      ? [
          {
            level: 'warning',
            message: { text: `${left} findings were left out. To see all of them, use -o json.` },
          },
        ]
      : []),
  ]
}
