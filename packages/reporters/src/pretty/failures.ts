import type { StatusReport } from '@restate-preflight/engine'
import { describeRefusals } from '../summary/reservations.ts'
import { severityMarks } from '../screen/marks.ts'
import { stateMarks } from './header.ts'
import { beside, title, type Block, type ScreenMark, type Page } from '../screen/page.ts'

const maxFailures = 5

/** Whether the cluster is serving, and a check would find nothing that fails. */
export const isUntroubled = ({ cluster, failures = [] }: StatusReport): boolean =>
  cluster.lifecycle.state === 'serving' && cluster.impact.problem === null && failures.length === 0

/** The mark of the state. Nodes that are all serving do not earn a tick if something else fails, or could not be read. */
export const statusMark = (report: StatusReport): Pick<ScreenMark, 'glyph' | 'tone'> => {
  const { state } = report.cluster.lifecycle
  if (state !== 'serving') return stateMarks[state]
  if (!isUntroubled(report)) return { glyph: '✗', tone: 'bad' }
  if (report.cluster.store?.weakness != null || describeRefusals(report) !== null)
    return { glyph: '▲', tone: 'warning' }
  return report.unknownChecks === undefined ? stateMarks.serving : { glyph: '?', tone: 'notice' }
}

/** A line for each finding on which `check` would fail. */
export const failureLines = (page: Page, { failures = [] }: StatusReport): Block => {
  if (failures.length === 0) return []
  const left = failures.length - maxFailures
  return [
    ...failures.slice(0, maxFailures).flatMap(({ severity, summary, check }) => {
      const word = page.style[severityMarks[severity].tone](severity.toUpperCase())
      return beside(page, title(page, `${word}  `, summary), check)
    }),
    page.style.faint(`${left > 0 ? `${left} more. ` : ''}For details and fixes, run \`check\`.`),
  ]
}
