import { leadsWithOutage, shortAnswerOf, waiverText } from '@restate-preflight/reporters'
import { type Action, counted, type Finding } from '@restate-preflight/core'
import { actionText, isCounted, isHiddenByWaiver } from '@restate-preflight/core/host'
import { outagesInReport, type Report } from '@restate-preflight/engine'
import { withoutOutages } from '../open-problems.ts'
import { namedHeadline } from '../summary.ts'
import type { AlertContent, AlertWaiver } from './alert.ts'
import { failingFindings, problemsIn } from './condition.ts'
import { outageKeysIn } from './share.ts'

const maxListed = 5
/** Chats refuse long messages. */
const maxNew = 50
const maxDetails = 300

/** What the receivers know before an alert. */
export interface AnnouncedProblems {
  /** The keys of problems and outages. */
  readonly keys: readonly string[]
  readonly stoppedPartitions?: number | undefined
}

/** What an alert reports about a run. Title and advice are those of what is new. `waived` are the problems of the incident that a waiver covers. */
export const alertContentOf = (
  cluster: string,
  report: Report,
  waived: readonly string[],
  known: AnnouncedProblems = { keys: [] },
): AlertContent => {
  const added = failingFindings(report).filter((one) =>
    problemsIn([one]).some((key) => !known.keys.includes(key)),
  )
  const findings = [...new Set([...added, ...report.findings.filter(isCounted)])]
  const waivers = waiversFor(waived, report)
  const [waiver] = waivers
  const error = report.cluster.lifecycle.state === 'no-contact' ? report.errors[0] : undefined
  const sentences = [namedHeadline(cluster, report).effect]
  if (error !== undefined) sentences.push(`${error.message} (${error.code}).`)
  const unconfirmed = describeUnconfirmed(report)
  if (unconfirmed?.error !== undefined) sentences.push(`Error: ${shorten(unconfirmed.error)}`)
  if (added.length > maxNew)
    sentences.push(`The report has ${counted(added.length - maxNew, 'more new finding')}.`)
  const steps = [
    ...(added.length > 0 ? added : findings).flatMap(({ actions }) => actions),
    ...(error?.actions ?? []),
    ...report.cluster.lifecycle.nextSteps,
  ]
  return {
    verdict: report.verdict,
    answer:
      report.gate.passed && waiver !== undefined
        ? `${cluster}: ${waiverText(waiver.finding, waiver)}`
        : answerAbout(added, cluster, report, known),
    effect: sentences.join(' '),
    findings: findings
      .slice(0, Math.min(Math.max(added.length, maxListed), maxNew))
      .map(({ check, message, severity, summary, details, actions }, index) => ({
        check,
        message,
        severity,
        summary,
        details: shorten(details),
        fix: describeFirstFix(actions),
        isNew: index < added.length,
      })),
    waivers,
    fix: report.gate.passed
      ? null
      : ((added.length === 0 ? unconfirmed?.fix : undefined) ?? describeFirstFix(steps)),
    changedAt: report.run.endedAt,
    checkedAt: report.run.endedAt,
    run: report.run.id,
  }
}

const shorten = (text: string): string =>
  text.length > maxDetails ? `${text.slice(0, maxDetails).toWellFormed()}…` : text

/** The error and the first step for an outage that is too young to have a finding. */
const describeUnconfirmed = (
  report: Report,
): { readonly error: string | undefined; readonly fix: string } | null => {
  const { service, handler } = outagesInReport(report).find(({ isUnconfirmed }) => isUnconfirmed) ?? {}
  if (service === undefined) return null
  const calls = report.cluster.services?.traffic?.handlers.find(
    (one) => one.service === service && one.handler === handler,
  )
  return {
    error: calls?.errors[0]?.text,
    fix: `To see its calls, run \`restate-preflight calls ${service}/${handler}\`.`,
  }
}

const describeFirstFix = (steps: readonly Action[]): string | null => {
  const [first] = steps
  if (first === undefined) return null
  return steps
    .slice(0, first.isPrecondition ? 2 : 1)
    .map(actionText)
    .join(' ')
}

/** The headline of a report names its worst problem. If that is known, the new finding comes first. */
const answerAbout = (
  added: readonly Finding[],
  cluster: string,
  report: Report,
  known: AnnouncedProblems,
): string => {
  const { answer } = namedHeadline(cluster, report)
  const { impact } = report.cluster
  const outages = outageKeysIn(
    report,
    outagesInReport(report).filter(({ kind }, _, [first]) => kind === first?.kind),
  )
  const isKnown = leadsWithOutage(report)
    ? outages.length > 0 &&
      outages.every((key) => known.keys.includes(key)) &&
      impact.stoppedPartitions <= (known.stoppedPartitions ?? 0)
    : added[0] !== failingFindings(report)[0]
  if (added.length === 0 || !isKnown) return answer
  return `${namedHeadline(cluster, { ...withoutOutages(report), findings: added }).answer}; as before, ${shortAnswerOf(report)}`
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
