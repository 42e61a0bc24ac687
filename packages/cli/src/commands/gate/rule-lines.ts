import type { Report } from '@restate-preflight/engine'
import { printable } from '@restate-preflight/reporters/formats'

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
