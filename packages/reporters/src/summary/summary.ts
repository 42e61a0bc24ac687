/**
 * What people read of a report. The terminal, Markdown, HTML and the dashboard only lay it out, so that they cannot disagree.
 * @packageDocumentation
 */

import type { ErrorRecord, Finding } from '@restate-preflight/core'
import {
  capitalized,
  isCounted,
  isCustomCheck,
  isHiddenByWaiver,
  standingOf,
} from '@restate-preflight/core/host'
import type { CheckReport, Report, Scope } from '@restate-preflight/engine'
import { clusterTitle, verdictGlyphs, verdictTones } from '../phrases.ts'
import { countedFirst } from '../standing.ts'
import { answerOf, caveatsOf, type Headline, headlineOf } from './headline.ts'
import { findOmissions, type Omission } from './omissions.ts'
import {
  checkedPlugins,
  type PluginLine,
  stoppingChecks,
  type UncheckedPlugins,
  uncheckedPlugins,
  unknownChecks,
} from './plugin-lines.ts'
import { describeRefusals } from './reservations.ts'
import { briefResultText, decisionText, gradedResultText, shownVerdict } from './result.ts'

export interface Summary extends Headline {
  readonly mark: { readonly glyph: string; readonly tone: ResultTone }
  /** What the answer does not cover, in sentences. */
  readonly caveats: readonly string[]
  readonly plugins: readonly PluginLine[]
  readonly unchecked: readonly UncheckedPlugins[]
  readonly findings: ShownFindings
  /** The checks without a result. */
  readonly unknown: readonly CheckReport[]
  /** Why checks could not run, as far as no finding explains it: one error for each code. */
  readonly errors: readonly ErrorRecord[]
  readonly omissions: readonly Omission[]
  /** The last line. `decision` leaves out the exit code. */
  readonly result: { readonly text: string; readonly decision: string; readonly tone: ResultTone }
}

type ResultTone = 'good' | 'warning' | 'bad'

/** Each finding is in one of these lists. */
interface ShownFindings {
  /** Shown with their details and fixes: those that count, and then the advisory findings. */
  readonly open: readonly Finding[]
  /** Shown with their waivers. */
  readonly waived: readonly Finding[]
  /** Notes, consequences and transient findings, which a format may collapse. */
  readonly others: readonly Finding[]
}

interface SummaryOptions {
  readonly verbose?: boolean
  /** Leaves out the lines of the plugins, so the caveats name what was not checked. */
  readonly problemsOnly?: boolean
  /** What to call the cluster. Default: its name in the report. */
  readonly title?: string
}

export const summarize = (report: Report, options: SummaryOptions = {}): Summary => {
  const { verbose = false, problemsOnly = false, title = clusterTitle(report) } = options
  const unchecked = problemsOnly ? [] : uncheckedPlugins(report)
  const unexplained = report.checks
    .flatMap(({ unknown }) => unknown)
    .filter(({ causedBy }) => causedBy === null)
  return {
    mark: markOf(report),
    answer: isStoppedByCustomCheck(report)
      ? `${title}: a custom check stops the gate`
      : headlineOf(report, title).answer,
    effect: report.cluster.impact.effect,
    caveats: findCaveats(report, unchecked),
    plugins: problemsOnly ? [] : checkedPlugins(report),
    unchecked,
    findings: sortFindings(report),
    unknown: unknownChecks(report),
    errors: distinctErrors(unexplained.map(({ error }) => error)),
    omissions: findOmissions(report, verbose),
    result: {
      text: problemsOnly ? briefResultText(report) : gradedResultText(report),
      decision: decisionText(report),
      tone: report.gate.passed ? 'good' : verdictTones[report.verdict],
    },
  }
}

/** The symbol in front of the first line. */
export const markOf = (report: Report): Summary['mark'] => {
  const shown = shownVerdict(report)
  return { glyph: verdictGlyphs[shown], tone: verdictTones[shown] }
}

/** The first error of each code. */
export const distinctErrors = (errors: readonly ErrorRecord[]): readonly ErrorRecord[] => {
  const byCode = Map.groupBy(errors, ({ code }) => code)
  // If there are other errors, they explain why no node could be asked.
  if (byCode.size > 1) byCode.delete('RP6004')
  return [...byCode.values()].flatMap((same) => same.slice(0, 1))
}

/** If only custom checks stop the gate, an outage or a finding that does not count must not get the blame. */
const isStoppedByCustomCheck = (report: Report): boolean => {
  const stopping = stoppingChecks(report)
  if (report.verdict !== 'failing' || stopping.length === 0 || !stopping.every(isCustomCheck)) return false
  const named = report.cluster.impact.problem === null ? report.findings.find(isCounted) : undefined
  return !stopping.includes(named?.check ?? '')
}

const findCaveats = (report: Report, unchecked: readonly UncheckedPlugins[]): readonly string[] => {
  const scope = report.scope && withoutListedGaps(report.scope, unchecked)
  const caveats = [caveatsOf({ ...report, scope }), ...(report.cluster.services?.notes ?? [])]
  const refusals = describeRefusals(report)
  if (refusals !== null && refusals !== answerOf(report)) caveats.push(`${capitalized(refusals)}.`)
  return caveats.filter((text) => text !== '')
}

/** The scope without the gaps that the lines of the plugins show. */
const withoutListedGaps = (scope: Scope, unchecked: readonly UncheckedPlugins[]): Scope => {
  const unlisted = (part: Scope[keyof Scope], plugin: string): Scope[keyof Scope] => {
    const line = unchecked.find(({ names }) => names.includes(plugin))
    if (line === undefined || part.status === 'examined') return part
    return line.isSelected && line.reason !== part.reason ? part : { status: 'examined' }
  }
  return {
    nodes: unlisted(scope.nodes, 'health'),
    calls: unlisted(scope.calls, 'health'),
    services: unlisted(scope.services, 'services'),
  }
}

const sortFindings = ({ findings }: Report): ShownFindings => {
  const { open = [], waived = [], others = [] } = Object.groupBy(countedFirst(findings), placeOf)
  return { open, waived, others }
}

const placeOf = (finding: Finding): keyof ShownFindings => {
  if (['counted', 'advisory'].includes(standingOf(finding))) return 'open'
  const { advisory: _, ...counting } = finding
  return isHiddenByWaiver(counting) ? 'waived' : 'others'
}
