import { counted } from '@restate-preflight/core'
import type { Report } from '@restate-preflight/engine'
import { refusesFrom, ruleTable } from '@restate-preflight/engine/parts'
import { printable } from '@restate-preflight/reporters/formats'

type Decision = NonNullable<NonNullable<Report['customChecks']>['rows']>[number]

const maxServices = 3

/** The row of the table that applies to each custom check. */
export const listCustomLines = (report: Report): readonly string[] => {
  const cells = (report.customChecks?.rows ?? []).map((decision) => [
    decision.check,
    `row ${Object.keys(ruleTable).indexOf(decision.row) + 1} (${decision.row})`,
    describeEffect(decision, report),
    describeResult(decision, report),
  ])
  if (cells.length === 0) return []
  const pad = (text: string, column: number): string =>
    text.padEnd(Math.max(...cells.map((row) => row[column]?.length ?? 0)))
  return [
    '',
    'Custom checks, with their row in `restate-preflight explain custom-checks`:',
    ...cells.map((row) => printable(`  ${row.map(pad).join('  ')}`.trimEnd())),
  ]
}

const describeEffect = ({ row }: Decision, { gate }: Report): string => {
  if (ruleTable[row] !== 'blocks') return ruleTable[row]
  const limit = row === 'step' ? refusesFrom : gate.rules.find(({ name }) => name === 'fail-on')?.limit
  return limit === 'never' ? 'warns (--fail-on never)' : `blocks from ${limit}`
}

const describeResult = ({ check, row, findings: ids }: Decision, { checks, findings }: Report): string => {
  if (row === 'off') return ''
  const wanted = new Set(ids)
  const own = findings.filter(({ id }) => wanted.has(id))
  const [worst] = own
  if (worst === undefined) {
    const result = checks.find(({ id }) => id === check)
    if (result?.outcome === 'pass' || result?.outcome === 'finding') return 'passed'
    return result?.required === false ? 'no result, and none is required' : 'no result'
  }
  const services = [...new Set(own.flatMap((finding) => finding.services ?? []))]
  const more = services.length > maxServices ? ', …' : ''
  const about = services.length === 0 ? '' : ` for ${services.slice(0, maxServices).join(', ')}${more}`
  return `${counted(own.length, 'finding')} (${worst.severity})${about}`
}
