import { agree } from '@restate-preflight/core'
import {
  type CheckReport,
  type CheckResult,
  historyFailureTexts,
  isIncomplete,
  type PluginReport,
  pluginsOf,
  type Report,
} from '@restate-preflight/engine'
import { isCounted, loweringGrade, pluginOf } from '@restate-preflight/core/host'
import type { ScreenMark } from '../pretty/page.ts'
import { namesIn } from '../node-names.ts'
import { listed } from '../pretty/layout.ts'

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
}

/** Explains the letters. */
export const gradeScale =
  'The worst finding that is not waived sets the grade: A none, B low, C medium, D high, F critical.'

/** Introduces `customChecks.configuration`. */
export const configurationAdvice = 'To let these checks stop the gate, set this in the configuration:'

/** The plugins of which at least one check ran. */
export const checkedPlugins = (report: Report): readonly PluginLine[] =>
  pluginsOf(report)
    .filter(wasChecked)
    .map((plugin) => ({ ...plugin, mark: markPlugin(plugin, report), parts: summarize(plugin, report) }))

/** The other plugins, grouped by reason. */
export const uncheckedPlugins = (report: Report): readonly UncheckedPlugins[] => {
  const unchecked = pluginsOf(report).filter((plugin) => !wasChecked(plugin))
  const byReason = Map.groupBy(unchecked, ({ reason }) => reason ?? '')
  return [...byReason].map(([reason, plugins]) => ({ names: plugins.map(({ name }) => name), reason }))
}

/** `not selected`, or `not checked (no fabric address was given)`. */
export const uncheckedText = ({ reason }: UncheckedPlugins): string =>
  reason === 'not selected' ? reason : `not checked (${reason})`

const wasChecked = ({ counts }: PluginReport): boolean =>
  Object.entries(counts).some(([result, count]) => result !== 'skipped' && count > 0)

/** Whether the checks of a plugin have run, but had nothing to examine. */
export const isIdle = ({ grade, reason, counts }: PluginReport): boolean =>
  grade === null && reason !== historyFailureTexts.read && problems.every((result) => counts[result] === 0)

const problems = ['critical', 'high', 'medium', 'low', 'advisory', 'consequence', 'unknown'] as const

/** The checks without a result. One that has run on all nodes but those that the line of its plugin names has a result. */
export const unknownChecks = (report: Report): readonly CheckReport[] =>
  pluginsOf(report).flatMap((plugin) =>
    report.checks.filter((check) => pluginOf(check.id) === plugin.name && isUnknown(check, plugin)),
  )

const isUnknown = (check: CheckReport, { unreadNodes }: PluginReport): boolean =>
  isIncomplete(check) && (unreadNodes === undefined || check.targets.judged === 0)

/** A check whose findings are waived has neither passed nor failed. */
const summarize = (plugin: PluginReport, report: Report): readonly string[] => {
  if (isIdle(plugin)) return []
  const failed = new Set(loweringGrade(report.findings).map(({ check }) => check))
  const found = report.findings.filter(({ severity, confirmation }) => isCounted({ severity, confirmation }))
  const counts = { passed: 0, failed: 0, unknown: 0, 'not checked': 0 }
  for (const check of report.checks) {
    if (pluginOf(check.id) !== plugin.name) continue
    if (report.history?.notChecked.includes(check.id)) counts['not checked'] += 1
    if (check.outcome === 'skipped') continue
    if (failed.has(check.id)) counts.failed += 1
    else if (isUnknown(check, plugin)) counts.unknown += 1
    else if (found.every((one) => one.check !== check.id)) counts.passed += 1
  }
  const parts = Object.entries(counts).flatMap(([result, count]) => (count > 0 ? `${count} ${result}` : []))
  if (plugin.unreadNodes !== undefined)
    parts.push(`without ${listed(plugin.unreadNodes.map(namesIn(report)))}`)
  return parts.length === 0 ? ['its findings are waived'] : parts
}

/** The order in which the counts are shown. */
const results = [
  'passed',
  'critical',
  'high',
  'medium',
  'low',
  'note',
  'advisory',
  'waived',
  'consequence',
  'transient',
  'unknown',
  'skipped',
] as const satisfies readonly CheckResult[]

/** All counts of a plugin in words: `33 passed`, `1 note`. */
export const countTexts = ({ counts, advisory }: PluginReport): readonly string[] => {
  const texts: string[] = []
  for (const result of results) {
    const count = counts[result]
    const isNoun = result === 'note' || result === 'consequence'
    if (count > 0) texts.push(`${count} ${isNoun ? agree(count, result, `${result}s`) : result}`)
  }
  if (advisory === true && counts.advisory === 0) texts.push('advisory')
  return texts
}

const markPlugin = (plugin: PluginReport, report: Report): PluginLine['mark'] => {
  const { name, grade, counts } = plugin
  if (isIdle(plugin)) return { glyph: '–', tone: 'faint' }
  if (grade === null && (counts.unknown > 0 || plugin.reason === historyFailureTexts.read))
    return { glyph: '?', tone: 'warning' }
  const isStopping = stoppingChecks(report).some((id) => pluginOf(id) === name)
  const isSevere = (grade === 'D' || grade === 'F') && !report.gate.passed && plugin.advisory !== true
  if (isStopping || isSevere) return { glyph: '✗', tone: 'bad' }
  const isClean = grade === 'A' && counts.advisory + counts.waived + counts.consequence === 0
  return isClean ? { glyph: '✓', tone: 'good' } : { glyph: '▲', tone: 'warning' }
}

/** IDs of the checks that fail the gate or refuse the deployment. */
export const stoppingChecks = ({ gate }: Report): readonly string[] =>
  gate.reasons.flatMap(({ rule, checks }) =>
    rule === 'fail-on' || rule === 'deployment-allowed' ? checks : [],
  )
