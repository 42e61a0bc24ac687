import { isCounted, percent, severities, standingOf } from '@restate-preflight/core/host'
import { counted } from '@restate-preflight/core'
import type { Report, Verdict } from '@restate-preflight/engine'
import { headlineForPrograms } from './summary/headline.ts'
import { targetText } from './phrases.ts'
import { printable } from './printable.ts'
import type { Reporter } from './reporter.ts'
import { countedFirst, standingText } from './standing.ts'

/** The status words of Nagios. The exit codes are the same for every format. */
const words: Readonly<Record<Verdict, string>> = {
  ok: 'OK',
  degraded: 'WARNING',
  failing: 'CRITICAL',
  inconclusive: 'UNKNOWN',
}

/** Nagios keeps about 8 kB of the output, some agents only 4 kB. */
const maxLines = 12
const maxLineLength = 240

/**
 * `RESTATE OK - text | performance data`, then further lines. The exit code is the one of restate-preflight, not of a Nagios plugin:
 * `degraded` exits with 0, but Nagios expects 1. See docs/examples/recipes/check_restate.sh for a command that converts it.
 */
export const nagios: Reporter = (original) => {
  const report = printable(original)
  const { verdict, findings } = report
  const lines = countedFirst(findings).map((finding) => {
    const standing = standingOf(finding)
    const where = targetText(finding.targets, report)
    const aside = standing === 'counted' ? '' : ` (${standingText(finding, report)})`
    return `${finding.severity} ${finding.check}${where === '' ? '' : ` [${where}]`}: ${finding.summary}${aside}`
  })
  const left = lines.length - maxLines
  return [
    `RESTATE ${words[verdict]} - ${plain(summaryOf(report))} | ${performance(report)}`,
    ...lines.slice(0, maxLines).map(plain),
    ...(left > 0 ? [`and ${counted(left, 'more finding')}`] : []),
  ]
    .map((line) => `${line}\n`)
    .join('')
}

/** A vertical bar starts the performance data, in every line. Icinga and others render HTML tags in the output. */
const plain = (text: string): string => {
  const safe = text.replaceAll('|', '/').replaceAll(/<(?=[a-z/!])/giu, '< ')
  return safe.length > maxLineLength ? `${safe.slice(0, maxLineLength)}…` : safe
}

/** The impact on callers, or else the most severe finding. */
const summaryOf = (report: Report): string => {
  const { cluster, findings, gate, verdict } = report
  const { answer, effect } = headlineForPrograms(report)
  if (cluster.impact.problem !== null) return `${answer}. ${effect}`
  // A failing run already names its most severe finding.
  if (verdict === 'failing' && findings.some(isCounted)) return answer
  const worst = findings.find((finding) => standingOf(finding) === 'counted')
  return [answer, worst?.summary ?? gate.reasons[0]?.text].filter((part) => part !== undefined).join(': ')
}

/** `label=value[unit];warn;crit;min;max`. A withheld grade is omitted, because it is not zero. */
const performance = (report: Report): string => {
  const { coverage, grade, findings, cluster, run } = report
  return [
    `coverage=${percent(coverage)}%;;;0;100`,
    ...(grade.score === null ? [] : [`grade=${grade.score};;;0;100`]),
    ...severities
      .filter((severity) => severity !== 'info')
      .toReversed()
      .map(
        (severity) =>
          `${severity}=${findings.filter((finding) => finding.severity === severity && standingOf(finding) === 'counted').length};;;0`,
      ),
    `nodes=${cluster.nodes.length};;;0`,
    `serving=${cluster.nodes.filter(({ state }) => state === 'serving').length};;;0;${cluster.nodes.length}`,
    `rpcs=${run.rpcs};;;0`,
    `time=${(run.durationMs / 1_000).toFixed(3)}s;;;0`,
  ].join(' ')
}
