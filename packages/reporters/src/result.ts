import { hasOpenTargets, type Report, type Verdict } from '@restate-preflight/engine'
import { counted, list, severities } from '@restate-preflight/core'
import { isCustomCheck, standingOf } from '@restate-preflight/core/host'
import { checkedPlugins, uncheckedPlugins } from './plugin-lines.ts'
import { hasReservations } from './reservations.ts'

/** Why the gate passed or failed, in one line that programs may read: `Failed: 1 high finding · grade D · exit 1`. */
export const resultText = (report: Report): string => {
  const { gate, grade } = report
  const why = reasonOf(report)
  return [
    why === '' ? resultWord(report) : `${resultWord(report)}: ${why}`,
    ...(grade.letter === null ? [] : [`grade ${grade.letter}`]),
    `exit ${gate.exitCode}`,
  ].join(' · ')
}

/** The last line of a report for people: `Failed: grade D · 1 high finding · exit 1`. */
export const gradedResultText = (report: Report): string => {
  const { gate, grade } = report
  const parts = [reasonOf(report), `exit ${gate.exitCode}`].filter((part) => part !== '')
  if (grade.letter !== null) parts.unshift(`grade ${grade.letter}${gate.passed ? gradedPart(report) : ''}`)
  return `${resultWord(report)}: ${parts.join(' · ')}`
}

/** ` for services`, if built-in plugins were not checked. */
const gradedPart = (report: Report): string => {
  const isPartial = uncheckedPlugins(report).some(({ names }) =>
    names.some((name) => !isCustomCheck(`${name}/*`)),
  )
  return isPartial ? ` for ${list(checkedPlugins(report).map(({ name }) => name))}` : ''
}

const resultWord = ({ verdict, gate }: Report): string => {
  if (verdict === 'inconclusive') return 'Inconclusive'
  return gate.passed ? 'Passed' : 'Failed'
}

/** The verdict whose symbol stands in front of the headline. A problem of callers never gets a tick, even if it does not count. */
export const shownVerdict = (report: Report): Verdict =>
  report.verdict === 'ok' && hasReservations(report) ? 'degraded' : report.verdict

/** The reason for the result: findings, checks that could not run, or the reason of a rule. */
const reasonOf = (report: Report): string => {
  const { findings, checks, gate, verdict } = report
  const isBroken = (rule: string) => gate.rules.some(({ name, held }) => name === rule && !held)
  // This reason names the way to go ahead.
  const unproven = gate.reasons.find(({ rule }) => rule === 'partitions-work')
  if (verdict === 'inconclusive' && unproven && report.cluster.lifecycle.state !== 'no-contact')
    return unproven.text
  if (!gate.passed && !isBroken('fail-on'))
    return verdict === 'inconclusive' && isBroken('fail-on-unknown')
      ? `${counted(checks.filter((check) => hasOpenTargets(check, findings)).length, 'check')} could not run`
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
