import { isOutOfReach, list } from '@restate-preflight/core'
import {
  type CheckReport,
  isAwaited,
  isIncomplete,
  type NodeReport,
  type PluginReport,
  pluginsOf,
  type Report,
} from '@restate-preflight/engine'
import { isCounted, loweringGrade, pluginOf } from '@restate-preflight/core/host'
import type { ScreenMark } from '../screen/page.ts'
import { nameClusterNodes } from '../node-names.ts'
import { firstOf } from '@restate-preflight/core/helpers'
import { parseSkipCause } from '../skip-causes.ts'
import { isStepRule } from './step-rule.ts'

/** What every format shows about a plugin. */
export interface PluginLine extends PluginReport {
  readonly mark: Pick<ScreenMark, 'glyph' | 'tone'>
  /** Its results in words: `32 passed`, `2 failed`, `without n3`. Empty if it had nothing to examine. */
  readonly parts: readonly string[]
}

/** Plugins of which no check ran, for the same reason. */
export interface UncheckedPlugins {
  readonly names: readonly string[]
  readonly reason: string
  /** Whether the user has chosen to leave them out. */
  readonly isIntended: boolean
  /** `not selected`, or `not checked (no fabric address was given)`. */
  readonly text: string
  /** How to check them, as a sentence; null if the reason says it. */
  readonly advice: string | null
}

/** Explains the letters. */
export const gradeScale =
  'The worst finding that is not waived sets the grade: A none, B low, C medium, D high, F critical.'

/** The plugins of which at least one check ran. */
export const checkedPlugins = (report: Report): readonly PluginLine[] =>
  pluginsOf(report)
    .filter(wasChecked)
    .map((plugin) => ({
      ...plugin,
      mark: markPlugin(plugin, report),
      parts: describeResults(plugin, report),
    }))

/** The other plugins, grouped by reason. */
export const uncheckedPlugins = (report: Report): readonly UncheckedPlugins[] => {
  const unchecked = pluginsOf(report).filter((plugin) => !wasChecked(plugin))
  const byReason = Map.groupBy(unchecked, ({ reason }) => reason ?? '')
  return [...byReason].map(([reason, plugins]) => {
    const cause = parseSkipCause(reason)
    return {
      names: plugins.map(({ name }) => name),
      reason,
      isIntended: cause === 'not-selected' || cause === 'turned-off',
      text: cause === 'not-selected' ? reason : `not checked (${reason})`,
      advice: cause === 'no-fabric-address' ? 'To check them, pass a node with -s.' : null,
    }
  })
}

const wasChecked = ({ counts }: PluginReport): boolean =>
  Object.entries(counts).some(([result, count]) => result !== 'skipped' && count > 0)

/** Whether the checks of a plugin have run, but had nothing to examine. */
export const isIdle = (plugin: PluginReport, report: Report): boolean =>
  plugin.grade === null &&
  !lacksHistory(plugin, report) &&
  problems.every((result) => plugin.counts[result] === 0)

const lacksHistory = ({ name }: PluginReport, { history }: Report): boolean =>
  history?.notChecked.some((id) => pluginOf(id) === name) === true

const problems = ['critical', 'high', 'medium', 'low', 'advisory', 'consequence', 'unknown'] as const

/** The checks that the lines of the plugins count as unknown. */
export const unknownChecks = (report: Report): readonly CheckReport[] =>
  pluginsOf(report).flatMap((plugin) => sortChecks(plugin, report).get('unknown') ?? [])

/** The nodes that are alive, but that this machine cannot reach. */
export const nodesOutOfReach = ({ cluster }: Report): readonly NodeReport[] =>
  cluster.nodes.filter(({ error }) => error !== null && isOutOfReach(error))

const shownResults = ['passed', 'failed', 'unknown', 'not checked'] as const

/** Null for a check that is skipped or whose findings are waived. */
type ShownResult = (typeof shownResults)[number] | null

const sortChecks = (
  plugin: PluginReport,
  report: Report,
): ReadonlyMap<ShownResult, readonly CheckReport[]> => {
  const failed = new Set(loweringGrade(report.findings).map(({ check }) => check))
  const found = report.findings.filter(({ severity, confirmation }) => isCounted({ severity, confirmation }))
  const resultOf = (check: CheckReport): ShownResult => {
    if (check.outcome === 'skipped')
      return report.history?.notChecked.includes(check.id) ? 'not checked' : null
    if (report.verdict === 'inconclusive' && isAwaited(check, report)) return 'unknown'
    if (failed.has(check.id)) return 'failed'
    // A check that has run on all nodes but those that the line names has a result.
    if (isIncomplete(check) && (plugin.unreadNodes === undefined || check.targets.judged === 0))
      return 'unknown'
    return found.some((one) => one.check === check.id) ? null : 'passed'
  }
  return Map.groupBy(
    report.checks.filter(({ id }) => pluginOf(id) === plugin.name),
    resultOf,
  )
}

const maxNodes = 5

const describeResults = (plugin: PluginReport, report: Report): readonly string[] => {
  if (isIdle(plugin, report)) return []
  const sorted = sortChecks(plugin, report)
  const parts = shownResults
    .filter((result) => sorted.has(result))
    .map((result) => `${sorted.get(result)?.length} ${result}`)
  const unread = new Set(plugin.unreadNodes)
  if (report.checks.some(({ id, outOfReach }) => pluginOf(id) === plugin.name && outOfReach !== undefined))
    for (const { id } of nodesOutOfReach(report)) unread.add(id)
  if (unread.size > 0)
    parts.push(`without ${list(firstOf([...unread].map(nameClusterNodes(report)), maxNodes))}`)
  return parts.length === 0 ? ['its findings are waived'] : parts
}

const markPlugin = (plugin: PluginReport, report: Report): PluginLine['mark'] => {
  const { name, grade, counts } = plugin
  if (isIdle(plugin, report)) return { glyph: '–', tone: 'faint' }
  if (grade === null && (counts.unknown > 0 || lacksHistory(plugin, report)))
    return { glyph: '?', tone: 'warning' }
  const isStopping = stoppingChecks(report).some((id) => pluginOf(id) === name)
  const isSevere = (grade === 'D' || grade === 'F') && !report.gate.passed && plugin.advisory !== true
  if (isStopping || isSevere) return { glyph: '✗', tone: 'bad' }
  const isClean = grade === 'A' && counts.advisory + counts.waived + counts.consequence === 0
  return isClean ? { glyph: '✓', tone: 'good' } : { glyph: '▲', tone: 'warning' }
}

/** IDs of the checks that fail the gate, or refuse its deployment or restart. */
export const stoppingChecks = ({ gate }: Report): readonly string[] =>
  gate.reasons.flatMap(({ rule, checks }) =>
    rule === 'fail-on' || rule === 'restarts-allowed' || isStepRule(rule) ? checks : [],
  )
