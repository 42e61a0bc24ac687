import { hasOpenTargets, type Report, type Verdict } from '@restate-preflight/engine'
import { agree, counted, type Finding, list } from '@restate-preflight/core'
import {
  compareSeverity,
  isBuiltinServiceCheck,
  isCustomCheck,
  isHiddenByWaiver,
  severities,
  standingOf,
} from '@restate-preflight/core/host'
import { isAboutOtherService } from '../standing.ts'
import { checkedPlugins, isIdle, uncheckedPlugins, unknownChecks } from './plugin-lines.ts'
import { hasReservations } from './reservations.ts'
import { nameOmissions } from './omissions.ts'

/** Why the gate passed or failed, in one line that programs may read: `Failed: 1 high finding · grade D · exit 1`. */
export const resultText = (report: Report): string =>
  briefResultText(report, report.checks.filter((check) => hasOpenTargets(check, report.findings)).length)

/** The last line with `-q`, in the form that programs may read. */
export const briefResultText = (report: Report, unknownCount = unknownChecks(report).length): string => {
  const { gate, grade } = report
  const why = reasonOf(report, unknownCount)
  return [
    why === '' ? resultWord(report) : `${resultWord(report)}: ${why}`,
    ...(grade.letter === null ? [] : [`grade ${grade.letter}`]),
    ...nameOmissions(report),
    `exit ${gate.exitCode}`,
  ].join(' · ')
}

/** The last line of a report for people: `Failed: grade D · 1 high finding · exit 1`. */
export const gradedResultText = (report: Report): string =>
  `${decisionText(report)} · exit ${report.gate.exitCode}`

/** The last line without the exit code. */
export const decisionText = (report: Report): string => {
  const { gate, grade } = report
  const advisory = report.findings.filter((finding) => standingOf(finding) === 'advisory')
  const waived = report.findings.filter(({ advisory: _, ...finding }) => isHiddenByWaiver(finding))
  const isExcused = gate.passed && advisory.length > 0 && grade.letter !== null
  const parts: string[] = []
  if (isExcused) parts.push(explainPass(advisory, report))
  else if (grade.letter !== null) parts.push(`grade ${grade.letter}${gate.passed ? gradedPart(report) : ''}`)
  else if (gate.passed) parts.push('no grade')
  parts.push(reasonOf(report, unknownChecks(report).length))
  if (!isExcused && advisory.length > 0) parts.push(`${advisory.length} advisory`)
  if (waived.length > 0) parts.push(`${waived.length} waived`)
  parts.push(...nameOmissions(report))
  const result = isExcused ? `Passed with grade ${grade.letter}` : resultWord(report)
  const reasons = parts.filter((part) => part !== '').join(' · ')
  return reasons === '' ? result : `${result}: ${reasons}`
}

/** Why the gate passes in spite of these advisory findings. */
const explainPass = (advisory: readonly Finding[], report: Report): string => {
  const { run } = report
  if (advisory.every((finding) => isAboutOtherService(finding, report)))
    return `${counted(advisory.length, 'finding')} ${agree(advisory.length, 'is', 'are')} about other services`
  const isOfServices = advisory.every(({ check }) => isBuiltinServiceCheck(check))
  const isBroken = advisory.some(({ severity }) => compareSeverity(severity, 'high') >= 0)
  if (run.profile === 'pre-deploy' && isOfServices && isBroken)
    return 'a broken service does not block its fix'
  return `${counted(advisory.length, 'finding')} ${agree(advisory.length, 'is', 'are')} advisory in ${run.profile}`
}

/** ` for services`, if built-in plugins were not checked, or a plugin lacks results. */
const gradedPart = (report: Report): string => {
  const checked = checkedPlugins(report).filter((plugin) => !isIdle(plugin, report))
  const graded = checked.filter(({ grade }) => grade !== null).map(({ name }) => name)
  const isPartial =
    graded.length < checked.length ||
    uncheckedPlugins(report).some(({ names }) => names.some((name) => !isCustomCheck(`${name}/*`)))
  const isOfGraded = checked.some(({ grade }) => grade === report.grade.letter)
  return isPartial && isOfGraded ? ` for ${list(graded)}` : ''
}

const resultWord = ({ verdict, gate }: Report): string => {
  if (verdict === 'inconclusive') return 'Inconclusive'
  return gate.passed ? 'Passed' : 'Failed'
}

/** The verdict whose symbol stands in front of the headline. A problem of callers never gets a tick, even if it does not count. */
export const shownVerdict = (report: Report): Verdict =>
  report.verdict === 'ok' && hasReservations(report) ? 'degraded' : report.verdict

/** The reason for the result: findings, checks that could not run, or the reason of a rule. */
const reasonOf = (report: Report, unknownCount: number): string => {
  const { findings, gate, verdict } = report
  const isBroken = (rule: string) => gate.rules.some(({ name, held }) => name === rule && !held)
  // This reason names the way to go ahead.
  const unproven = gate.reasons.find(({ rule }) => rule === 'partitions-work')
  if (verdict === 'inconclusive' && unproven && report.cluster.lifecycle.state !== 'no-contact')
    return unproven.text
  if (!gate.passed && !isBroken('fail-on'))
    return verdict === 'inconclusive' && isBroken('fail-on-unknown')
      ? `${counted(unknownCount, 'check')} could not run`
      : (gate.reasons[0]?.text ?? '')
  const counting = findings.filter((finding) => standingOf(finding) === 'counted')
  return severities
    .toReversed()
    .map(
      (severity) => [severity, counting.filter((finding) => finding.severity === severity).length] as const,
    )
    .flatMap(([severity, count]) => (count === 0 ? [] : [counted(count, `${severity} finding`)]))
    .join(', ')
}
