import type { Report } from '@restate-preflight/engine'
import { printable } from '@restate-preflight/reporters/formats'

type Rule = Report['gate']['rules'][number]

/** All rules of the gate, with a mark at the one that decided. */
export const ruleLines = ({ gate }: Report): readonly string[] => {
  const decided = decisive(gate.rules)
  const nameWidth = Math.max(...gate.rules.map(({ name }) => name.length))
  const limitWidth = Math.max(...gate.rules.map(({ limit }) => String(limit).length))
  return gate.rules.map((rule) => {
    const result = rule.name === 'partitions-work' ? describeEvidence(rule) : compare(rule, limitWidth)
    const columns = [rule.held ? '✓' : '✗', rule.name.padEnd(nameWidth), result]
    if (rule === decided) columns.push('← decided')
    return printable(columns.join('  '))
  })
}

const compare = ({ limit, actual }: Rule, limitWidth: number): string =>
  `limit ${String(limit).padEnd(limitWidth)}  actual ${typeof actual === 'number' ? roundedDown(actual) : actual}`

const evidenceTexts: ReadonlyMap<Rule['actual'], string> = new Map([
  ['query', 'The partitions answered a query.'],
  ['probes', 'The partitions answered probes.'],
  ['leaders', 'Each partition has a leader.'],
])

const describeEvidence = ({ actual, held }: Rule): string =>
  evidenceTexts.get(actual) ??
  (held
    ? 'Nothing shows that the partitions work, but other rules decide.'
    : 'Nothing shows that the partitions work.')

/** So that a value below its limit never looks sufficient. */
const roundedDown = (value: number): number => Math.floor(value * 1_000) / 1_000

/** Rules that fail the gate take precedence over rules that make it inconclusive. */
const decisive = (rules: readonly Rule[]): Rule | undefined => {
  const broken = rules.filter(({ held }) => !held)
  return (
    broken.find(
      ({ name }) => ['fail-on', 'restarts-allowed'].includes(name) || name.startsWith('max-findings-'),
    ) ?? broken[0]
  )
}
