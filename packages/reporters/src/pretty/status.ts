import { capitalized } from '@restate-preflight/core/host'
import type { StatusReport } from '@restate-preflight/engine'
import { counted } from '@restate-preflight/core'
import { withNamedServers } from '../node-names.ts'
import { clusterTitle } from '../phrases.ts'
import type { ReporterOptions } from '../reporter.ts'
import { failureLines, isUntroubled, statusMark } from './failures.ts'
import { errorLines } from './gaps.ts'
import { headerLines } from './header.ts'
import { storeLines } from './metadata-store.ts'
import { nodeLines } from './nodes.ts'
import { joinBlocks, pageOf, stepsBlock } from '../screen/page.ts'
import { printable } from '../printable.ts'
import { registrationLines } from './registration.ts'
import { reviewLines } from './review.ts'
import { subsystemLines } from './subsystems.ts'
import { describeRefusals } from '../summary/reservations.ts'
import { notExaminedText } from '../summary/headline.ts'

/**
 * The state of the cluster, the impact on callers, its nodes, and the next steps. With `problemsOnly`, the text is empty for a
 * serving cluster.
 */
export const statusPretty = (original: StatusReport, options: ReporterOptions = {}): string => {
  const report = printable(original)
  const page = pageOf(options)
  const { nodes, lifecycle, impact } = report.cluster
  const problemsOnly = options.problemsOnly === true
  const weakness = report.cluster.store?.weakness ?? null
  if (
    problemsOnly &&
    isUntroubled(report) &&
    weakness === null &&
    report.unknownChecks === undefined &&
    !report.run.aborted
  )
    return ''
  const unharmed =
    lifecycle.state === 'serving'
      ? (impact.warning ?? 'The nodes are serving, but a check would fail.')
      : impact.effect
  const effect = impact.problem === null ? unharmed : `${capitalized(impact.problem)}. ${impact.effect}`
  return joinBlocks([
    headerLines(
      page,
      report,
      statusMark(report),
      `${clusterTitle(report)} · ${lifecycle.state}${weakness === null ? '' : `, ${lifecycle.state === 'serving' ? 'but' : 'and'} ${weakness}`}`,
      isUntroubled(report) ? gapsText(report) : effect,
    ),
    nodeLines(page, problemsOnly ? nodes.filter(({ state }) => state !== 'serving') : nodes),
    subsystemLines(page, report),
    failureLines(page, report),
    ...storeLines(page, withNamedServers(report)),
    registrationLines(page, nodes),
    reviewLines(page, report),
    nodes.length === 0 ? errorLines(page, report.errors, 2) : stepsBlock(page, lifecycle.nextSteps),
  ])
}

/** What `serving` does not cover. */
const gapsText = (report: StatusReport): string => {
  const count = report.unknownChecks?.length ?? 0
  const unknown = count === 0 ? '' : `Run \`check\` to see why ${counted(count, 'check')} could not run.`
  const refusals = describeRefusals(report)
  const refused = refusals === null ? '' : `${capitalized(refusals)}.`
  return [refused, notExaminedText(report), unknown].filter((text) => text !== '').join(' ')
}
