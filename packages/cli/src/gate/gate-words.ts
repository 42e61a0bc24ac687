import { preflight } from '@restate-preflight/core'
import { commandText } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { caveatsOf, headlineOf, resultText } from '@restate-preflight/reporters'
import { type ClusterFlags, preflightFlags } from '../flags/cluster-flags.ts'
import { printable } from '@restate-preflight/reporters/formats'

/** Why the gate did not pass, in three lines. */
export const refusalLines = (
  report: Report,
  command: readonly string[],
  flags: ClusterFlags = {},
): readonly string[] => {
  const { run } = report
  const args = run.profile === 'default' ? ['check'] : ['check', run.profile]
  const check = commandText(preflight(...args, ...preflightFlags(args, flags)))
  // The shell has already replaced variables in its arguments, which may be secrets.
  const [program] = command
  return [
    `✗ ${headlineOf(report).answer}`,
    `  ${resultText(report)}`,
    ...(report.customChecks?.notes ?? []).map((note) => `  ${note}`),
    `  ${program === undefined ? '' : `Not run: ${program}. `}To see what to do, run: ${check}`,
  ].map(printable)
}

/** The message for a passed gate, with what it does not cover, and its remarks. */
export const passLines = (report: Report): readonly string[] => {
  const { answer, effect } = headlineOf(report)
  const [glyph, caveats] = report.cluster.impact.problem === null ? ['✓', caveatsOf(report)] : ['▲', effect]
  const remarks = [caveats, ...report.gate.reasons.map(({ text }) => text)].filter((text) => text !== '')
  return [`${glyph} gate passed: ${answer}`, ...remarks.map((text) => `  ${text}`)].map(printable)
}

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
