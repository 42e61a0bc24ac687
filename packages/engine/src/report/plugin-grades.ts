import { compareText, type Finding } from '@restate-preflight/core'
import {
  builtinNamespaces,
  compareSeverity,
  isBuiltinServiceCheck,
  isCounted,
  loweringGrade,
  pluginOf,
  standingOf,
  worstSeverity,
} from '@restate-preflight/core/host'
import { isIncomplete } from './gate.ts'
import { currentMark, gradeOf, letterOf } from './grade.ts'
import type { CheckCounts, CheckResult, PluginReport } from './plugin-report.ts'
import { historyFailureTexts } from './history-rule.ts'
import type { CheckReport, Report } from './report.ts'

/** Grades the plugins and the run, also after a change of the checks or the gate. A run gets no A if none of its plugins has a grade, or if it lacks its comparisons. */
export const withGrades = (report: Report): Report => {
  const plugins = gradePlugins(report)
  const mark = currentMark(report.grade, report.findings)
  const lacksComparisons = report.history !== undefined && report.history.notChecked.length > 0
  const isUnfounded =
    mark.letter === 'A' && (lacksComparisons || plugins.every(({ grade }) => grade === null))
  return { ...report, plugins, grade: gradeOf(mark, report.verdict === 'inconclusive' || isUnfounded) }
}

/** The plugins of a report. For reports of earlier versions, they are graded now. */
export const pluginsOf = (report: Report): readonly PluginReport[] => report.plugins ?? gradePlugins(report)

/** The result of a check with these findings of its own. */
export const resultOfCheck = (check: CheckReport, findings: readonly Finding[]): CheckResult => {
  const worst = worstSeverity(findings.filter(isCounted).map(({ severity }) => severity))
  if (worst !== null && worst !== 'info') return worst
  if (isIncomplete(check)) return 'unknown'
  if (check.outcome === 'skipped') return 'skipped'
  const found = new Set(findings.map(standingOf))
  return uncounted.find(([standing]) => found.has(standing))?.[1] ?? 'passed'
}

const uncounted = [
  ['advisory', 'advisory'],
  ['waived', 'waived'],
  ['folded', 'consequence'],
  ['transient', 'transient'],
  ['info', 'note'],
] as const

/** The built-in plugins come first. */
const gradePlugins = (report: Report): readonly PluginReport[] => {
  const byPlugin = Map.groupBy(report.checks, ({ id }) => pluginOf(id))
  const builtin = Object.values(builtinNamespaces).filter((name) => byPlugin.has(name))
  const names = new Set([...builtin, ...byPlugin.keys()])
  return [...names].map((name) => gradePlugin(name, byPlugin.get(name) ?? [], report))
}

const gradePlugin = (name: string, checks: readonly CheckReport[], report: Report): PluginReport => {
  const findings = report.findings.filter(({ check }) => pluginOf(check) === name)
  const byCheck = Map.groupBy(findings, ({ check }) => check)
  const counts = { ...noChecks }
  for (const check of checks) counts[resultOfCheck(check, byCheck.get(check.id) ?? [])] += 1
  const lowering = loweringGrade(report.findings).filter(({ check }) => pluginOf(check) === name)
  const worst = worstSeverity(lowering.map(({ severity }) => severity)) ?? 'info'
  const unreadNodes = findUnreadNodes(checks, report.findings)
  const reason = whyNoGrade({ name, checks, lowering, isCovered: unreadNodes !== null }, report)
  const ran = checks.filter(({ outcome }) => outcome !== 'skipped')
  const isAdvisory = ran.length > 0 && ran.every(({ advisory }) => advisory === true)
  return {
    name,
    grade: reason === null ? letterOf(worst) : null,
    reason,
    ...(reason === null && unreadNodes !== null && unreadNodes.length > 0 && { unreadNodes }),
    ...(isAdvisory && { advisory: true }),
    counts,
  }
}

const noChecks = {
  critical: 0,
  high: 0,
  medium: 0,
  low: 0,
  unknown: 0,
  skipped: 0,
  advisory: 0,
  waived: 0,
  consequence: 0,
  transient: 0,
  note: 0,
  passed: 0,
} satisfies CheckCounts

/** The nodes that these checks lack. Null unless a finding explains each gap, and each check has run on the other nodes. */
const findUnreadNodes = (
  checks: readonly CheckReport[],
  findings: readonly Finding[],
): readonly string[] | null => {
  const unread = new Set<string>()
  for (const check of checks.filter(isIncomplete)) {
    for (const { target, error, causedBy } of check.unknown) {
      const cause = findings.find(({ id }) => id === causedBy)
      const nodes = cause?.targets.filter(({ kind }) => kind === 'node') ?? []
      // A check that compares all nodes has a single target, so its error names the node.
      const lacksOnlyNode =
        target.kind === 'cluster' ? nodes.some(({ id }) => id === error.target) : check.targets.judged > 0
      if (nodes.length === 0 || !lacksOnlyNode) return null
      for (const { id } of nodes) unread.add(id)
    }
  }
  return [...unread].sort(compareText)
}

interface PluginResults {
  readonly name: string
  readonly checks: readonly CheckReport[]
  readonly lowering: readonly Finding[]
  /** Whether its checks have run on everything but nodes that a finding is about. */
  readonly isCovered: boolean
}

/** A grade is withheld if it could be too good. A D or an F for a cause that the plugin has found is bad enough to be shown anyway. */
const whyNoGrade = ({ name, checks, lowering, isCovered }: PluginResults, report: Report): string | null => {
  if (checks.every(({ outcome }) => outcome === 'skipped')) return commonReason(checks)
  if (lowering.some((one) => one.causedBy === null && compareSeverity(one.severity, 'high') >= 0)) return null
  if (checks.every(({ targets }) => targets.judged === 0)) return 'no check could run'
  if (!isCovered) return 'some checks could not run'
  if (lowering.length > 0) return null
  if (checks.some(({ id }) => report.history?.notChecked.includes(id))) return historyFailureTexts.read
  if (name === 'health' && report.cluster.nodes.length === 0) return 'no node was checked'
  return checks.some(({ id }) => isBuiltinServiceCheck(id)) ? whyNothingToExamine(report) : null
}

/** The checks of services pass if they find no bad call, which says nothing until a call has ended. */
const whyNothingToExamine = ({ cluster: { services }, scope }: Report): string | null => {
  if (services?.count === 0) return 'no service is registered'
  if (scope?.services.status === 'examined' && scope.services.isInDoubt === true)
    return 'the calls were not read'
  const handlers = services?.traffic?.handlers
  if (handlers === undefined || handlers.some(({ calls, open }) => calls > open)) return null
  return handlers.every(({ calls }) => calls === 0) ? 'no calls to check' : 'only open calls to check'
}

/** The most frequent reason. Checks that were selected say more than those that were not. */
const commonReason = (checks: readonly CheckReport[]): string => {
  const selected = checks.filter(({ required, advisory }) => required || advisory === true)
  const byReason = Map.groupBy(selected.length > 0 ? selected : checks, ({ reason }) => reason)
  const [most] = [...byReason].sort(([, a], [, b]) => b.length - a.length)
  return most?.[0] ?? 'no check applies'
}
