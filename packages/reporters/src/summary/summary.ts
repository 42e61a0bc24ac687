/**
 * What people read of a report. The terminal, Markdown, HTML, the dashboard, annotations and alerts only lay it out, so that they
 * cannot disagree.
 * @packageDocumentation
 */

import type { ErrorRecord, Finding } from '@restate-preflight/core'
import {
  capitalized,
  describeNewerRelease,
  errorCodes,
  errorGroups,
  explainMask,
  isHiddenByWaiver,
  standingOf,
} from '@restate-preflight/core/host'
import type { CheckReport, Report, Scope } from '@restate-preflight/engine'
import { clusterTitle, verdictGlyphs, verdictTones } from '../phrases.ts'
import { countedFirst } from '../standing.ts'
import { answerOf, buildHeadline, caveatsOf, type Headline } from './headline.ts'
import { findOmissions, type Omission } from './omissions.ts'
import {
  checkedPlugins,
  type PluginLine,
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
  /** What `***` means, if a finding that is shown in full has it. */
  readonly maskNotes: readonly string[]
  /** The checks without a result. */
  readonly unknown: readonly CheckReport[]
  /** Why checks could not run, as far as no finding explains it, without repetitions. */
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
  const unchecked = uncheckedPlugins(report)
  const caveats = findCaveats(report, !problemsOnly)
  const isQuietPass = problemsOnly && !verbose && report.gate.passed
  const unexplained = report.checks
    .flatMap(({ unknown }) => unknown)
    .filter(({ causedBy }) => causedBy === null)
  const findings = sortFindings(report)
  const inFull = verbose ? report.findings : findings.open
  return {
    mark: markOf(report),
    ...buildHeadline(report, title),
    caveats: isQuietPass ? caveats : [...caveats, ...findSetupNotes(report)],
    plugins: problemsOnly ? [] : checkedPlugins(report),
    unchecked: problemsOnly ? [] : unchecked,
    findings,
    maskNotes: explainMask(inFull.flatMap(({ summary, details }) => [summary, details])),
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

/** The summary for a message that has no other lines, such as an alert. It has what the run could not read, but no notes about the setup. */
export const headlineOf = (report: Report, title = clusterTitle(report)): Headline => {
  const { answer, effect } = buildHeadline(report, title)
  const unread = findOmissions(report, false).filter(({ isAboutSetup }) => isAboutSetup !== true)
  const sentences = [effect, ...findCaveats(report, false), ...unread.map(({ text }) => text)]
  return { answer, effect: sentences.filter((text) => text !== '').join(' ') }
}

/** The symbol in front of the first line. */
export const markOf = (report: Report): Summary['mark'] => {
  const shown = shownVerdict(report)
  return { glyph: verdictGlyphs[shown], tone: verdictTones[shown] }
}

/** The first error of each code. Those of plugins share their codes, so their messages tell them apart. */
export const distinctErrors = (errors: readonly ErrorRecord[]): readonly ErrorRecord[] => {
  const byKind = Map.groupBy(errors, ({ code, message }) => (isOfPlugin(code) ? message : code))
  // If there are other errors, they explain why no node could be asked.
  if (byKind.size > 1) byKind.delete(errorCodes.noNodeAvailable)
  return [...byKind.values()].flatMap((same) => same.slice(0, 1))
}

/** Collectors have the codes from RP5003 on, and checks those from RP7001 on. */
const isOfPlugin = (code: string): boolean =>
  (code >= errorCodes.collectorFailed && code < errorGroups.run) || code >= errorCodes.checkThrew

const findCaveats = (report: Report, hasPluginLines: boolean): readonly string[] => {
  const scope = report.scope && withoutKnownGaps(report.scope, report, hasPluginLines)
  const caveats = [caveatsOf({ ...report, scope })]
  const refusals = describeRefusals(report)
  if (refusals !== null && refusals !== answerOf(report)) caveats.push(`${capitalized(refusals)}.`)
  return caveats.filter((text) => text !== '')
}

const findSetupNotes = ({ cluster }: Report): readonly string[] => {
  const notes = cluster.services?.notes ?? []
  const newer = describeNewerRelease(cluster.versions)
  return newer === null ? notes : [...notes, newer]
}

/** The scope without the gaps that the user has chosen, or that the lines of the plugins show. */
const withoutKnownGaps = (scope: Scope, report: Report, hasPluginLines: boolean): Scope => {
  const unchecked = uncheckedPlugins(report)
  const isKnown = (plugin: string, reason: string): boolean => {
    const line = unchecked.find(({ names }) => names.includes(plugin))
    if (line !== undefined) return line.isIntended || (hasPluginLines && line.reason === reason)
    return !hasPluginLines && !report.checks.some((check) => check.plugin === plugin)
  }
  const unlisted = (part: Scope[keyof Scope], plugin: string): Scope[keyof Scope] =>
    part.status === 'not-examined' && isKnown(plugin, part.reason) ? { status: 'examined' } : part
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
