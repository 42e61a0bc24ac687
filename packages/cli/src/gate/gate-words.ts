import { type Finding, preflight, severities } from '@restate-preflight/core'
import {
  actionText,
  commandText,
  compareSeverity,
  isCounted,
  isCustomCheck,
} from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { caveatsOf, clusterTitle, headlineOf, resultText } from '@restate-preflight/reporters'
import { type ClusterFlags, preflightFlags } from '../flags/cluster-flags.ts'
import { printable } from '@restate-preflight/reporters/formats'

/** Why the gate did not pass: the findings that decided, and what to do. */
export const refusalLines = (
  report: Report,
  command: readonly string[],
  flags: ClusterFlags = {},
): readonly string[] => {
  const { gate, checks, findings, customChecks } = report
  const refusing = gate.reasons.flatMap((one) => (one.rule === 'deployment-allowed' ? one.checks : []))
  const decided = findings.filter(
    (one) => isCounted(one) && (refusing.includes(one.check) || breaksRule(one, report)),
  )
  // An outage that is advisory or waived has not stopped the gate.
  const isOfRules =
    decided.length > 0
      ? decided.every(({ check }) => isCustomCheck(check))
      : refusing.length > 0 && isOnlyRefused(report)
  // The shell has already replaced variables in its arguments, which may be secrets.
  const [program] = command
  const details = [
    ...atMost(
      5,
      decided.map(({ severity, summary, check }) => `${severity.toUpperCase()} ${summary} (${check})`),
      'findings',
    ),
    // `check` does not run these checks, so it cannot show their advice or their errors.
    ...new Set(
      decided.flatMap(({ check, actions }) =>
        refusing.includes(check) ? actions.map((action) => `→ ${actionText(action)}`) : [],
      ),
    ),
    ...checks.flatMap(({ id, reason }) =>
      refusing.includes(id) && reason !== null ? `${id}: ${reason}` : [],
    ),
    resultText(report),
    ...(customChecks?.notes ?? []),
    `${program === undefined ? '' : `Not run: ${program}. `}${
      isOnlyRefused(report)
        ? `To deploy anyway, add --skip ${refusing.join()}`
        : `To see what to do, run: ${checkCommand(report, flags)}`
    }`,
  ]
  const answer = isOfRules
    ? `${clusterTitle(report)}: a custom check stops the gate`
    : headlineOf(report).answer
  return [`✗ ${answer}`, ...details.map((text) => `  ${text}`)].map(printable)
}

const isOnlyRefused = ({ gate }: Report): boolean =>
  gate.rules
    .filter(({ held }) => !held)
    .map(({ name }) => name)
    .join() === 'deployment-allowed'

const breaksRule = ({ severity }: Finding, { gate }: Report): boolean =>
  severities.some(
    (from) =>
      compareSeverity(severity, from) >= 0 &&
      gate.rules.some(
        ({ name, limit, held }) =>
          !held && (name === 'fail-on' ? limit === from : name === `max-findings-${from}`),
      ),
  )

const checkCommand = ({ run }: Report, flags: ClusterFlags): string => {
  const args = run.profile === 'default' ? ['check'] : ['check', run.profile]
  return commandText(preflight(...args, ...preflightFlags(args, flags)))
}

/** The message for a passed gate in at most four lines, with what it does not cover, and its remarks. */
export const passLines = (report: Report): readonly string[] => {
  const { answer, effect } = headlineOf(report)
  const [glyph, caveats] = report.cluster.impact.problem === null ? ['✓', caveatsOf(report)] : ['▲', effect]
  const remarks = [caveats, ...report.gate.reasons.map(({ text }) => text)].filter((text) => text !== '')
  const shown = atMost(3, remarks, 'findings that do not count')
  return [`${glyph} gate passed: ${answer}`, ...shown.map((text) => `  ${text}`)].map(printable)
}

const atMost = (count: number, lines: readonly string[], what: string): readonly string[] =>
  lines.length <= count
    ? lines
    : [
        ...lines.slice(0, count - 1),
        `and ${lines.length - count + 1} more ${what} (use -o pretty to list them)`,
      ]

/** All rules of the gate, with a mark at the one that decided. */
export const ruleLines = ({ gate }: Report): readonly string[] => {
  const decided = decisive(gate.rules)
  const widths = [0, 1].map((column) =>
    Math.max(...gate.rules.map(({ name, limit }) => String(column === 0 ? name : limit).length)),
  )
  return gate.rules.map((rule) =>
    printable(
      [
        rule.held ? '✓' : '✗',
        rule.name.padEnd(widths[0] ?? 0),
        `limit ${String(rule.limit).padEnd(widths[1] ?? 0)}`,
        `actual ${typeof rule.actual === 'number' ? roundedDown(rule.actual) : rule.actual}`,
        ...(rule === decided ? ['← decided'] : []),
      ].join('  '),
    ),
  )
}

/** So that a value below its limit never looks sufficient. */
const roundedDown = (value: number): number => Math.floor(value * 1_000) / 1_000

/** Rules that fail the gate take precedence over rules that make it inconclusive. */
const decisive = (rules: Report['gate']['rules']): Report['gate']['rules'][number] | undefined => {
  const broken = rules.filter(({ held }) => !held)
  return broken.find(({ name }) => name === 'fail-on' || name.startsWith('max-findings-')) ?? broken[0]
}
