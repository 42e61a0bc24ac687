import { actionText, isCounted, isHiddenByWaiver } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { namedHeadline } from '../summary.ts'
import { waiverText } from '../waivers.ts'
import type { AlertContent, AlertWaiver } from './alert.ts'
import { problemsIn } from './condition.ts'

const maxListed = 5

/** What an alert reports about a run. `waived` are the problems of the incident that a waiver covers. */
export const alertContentOf = (cluster: string, report: Report, waived: readonly string[]): AlertContent => {
  const findings = report.findings.filter(isCounted)
  const waivers = waiversFor(waived, report)
  const [waiver] = waivers
  const { answer, effect } = namedHeadline(cluster, report)
  const step = findings.flatMap(({ actions }) => actions)[0] ?? report.cluster.lifecycle.nextSteps[0]
  return {
    verdict: report.verdict,
    answer:
      report.gate.passed && waiver !== undefined
        ? `${cluster}: ${waiverText(waiver.finding, waiver)}`
        : answer,
    effect,
    findings: findings
      .slice(0, maxListed)
      .map(({ check, severity, summary }) => ({ check, severity, summary })),
    waivers,
    fix: report.gate.passed || step === undefined ? null : actionText(step),
    changedAt: report.run.endedAt,
    checkedAt: report.run.endedAt,
    run: report.run.id,
  }
}

/** The headline of a report names its worst problem. If the last alert had the same one, the new finding comes first. */
export const worseAnswer = (
  answer: string,
  last: string,
  known: readonly string[],
  report: Report,
): string => {
  const added = report.findings
    .filter(isCounted)
    .find((one) => problemsIn([one]).some((key) => !known.includes(key)))
  const [, title, problem = ''] = /^(.*?): (.*)$/.exec(answer) ?? []
  return added && title && last.endsWith(problem)
    ? `${title}: ${added.summary}; as before, ${problem}`
    : answer
}

/** What an alert reports if no run is its cause. */
export const contentWithoutRun = (
  text: Pick<AlertContent, 'answer' | 'effect' | 'fix'>,
  changedAt: string,
  checkedAt = changedAt,
): AlertContent => ({
  verdict: 'inconclusive',
  ...text,
  findings: [],
  waivers: [],
  changedAt,
  checkedAt,
  run: null,
})

const waiversFor = (problems: readonly string[], { findings }: Report): readonly AlertWaiver[] =>
  findings
    .filter(isHiddenByWaiver)
    .filter((finding) => problemsIn([finding]).some((key) => problems.includes(key)))
    .slice(0, maxListed)
    .map(({ summary, waiver: { id, owner, reason, expiresAt } }) => ({
      id,
      owner,
      reason,
      expiresAt,
      finding: summary,
    }))
