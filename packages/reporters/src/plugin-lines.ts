import { agree } from '@restate-preflight/core'
import { type CheckResult, type PluginReport, pluginsOf, type Report } from '@restate-preflight/engine'
import type { ScreenMark } from './pretty/page.ts'

/** What every format shows about a plugin. */
export interface PluginLine extends PluginReport {
  readonly mark: Pick<ScreenMark, 'glyph' | 'tone'>
  /** Its counts in words: `33 passed`, `1 note`. */
  readonly parts: readonly string[]
}

/** Plugins of which no check ran, for the same reason. */
export interface UncheckedPlugins {
  readonly names: readonly string[]
  readonly reason: string
}

/** Explains the letters. */
export const gradeScale =
  'A grade names the worst finding that counts: A none, B low, C medium, D high, F critical.'

/** Introduces `customChecks.configuration`. */
export const configurationAdvice = 'To let these checks stop the gate, set this in the configuration:'

/** The plugins of which at least one check ran. */
export const checkedPlugins = (report: Report): readonly PluginLine[] =>
  pluginsOf(report)
    .filter(wasChecked)
    .map((plugin) => ({ ...plugin, mark: markPlugin(plugin, report), parts: countTexts(plugin) }))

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

/** The counts of a plugin in words: `33 passed`, `1 note`. */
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

const markPlugin = ({ name, grade, counts }: PluginReport, report: Report): PluginLine['mark'] => {
  const isStopping = stoppingChecks(report).some((id) => id.startsWith(`${name}/`))
  if (grade === 'D' || grade === 'F' || (grade !== null && isStopping)) return { glyph: '✗', tone: 'bad' }
  if (grade === null && counts.unknown > 0) return { glyph: '?', tone: 'warning' }
  const isClean = grade === 'A' && counts.advisory + counts.waived + counts.consequence === 0
  return isClean ? { glyph: '✓', tone: 'good' } : { glyph: '▲', tone: 'warning' }
}

/** IDs of the checks that fail the gate or refuse the deployment. */
export const stoppingChecks = ({ gate }: Report): readonly string[] =>
  gate.reasons.flatMap(({ rule, checks }) =>
    rule === 'fail-on' || rule === 'deployment-allowed' ? checks : [],
  )
