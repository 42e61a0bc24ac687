import type { Finding } from '@restate-preflight/core'
import {
  builtinNamespaces,
  compareSeverity,
  isCounted,
  pluginOf,
  standingOf,
  worstSeverity,
} from '@restate-preflight/core/host'
import { isAwaited, isIncomplete } from './gate.ts'
import { letterOf } from './grade.ts'
import type { CheckCounts, CheckResult, PluginReport } from './plugin-report.ts'
import type { CheckReport, Report } from './report.ts'
import { fails, type GatePolicy } from './verdict.ts'

/** Adds the grades of the plugins, or updates them after a change of the checks or the gate. */
export const withPluginGrades = (report: Report): Report => ({
  ...report,
  plugins: gradePlugins(report),
})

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
  const worst = worstSeverity(findings.filter(isCounted).map(({ severity }) => severity)) ?? 'info'
  const reason = whyNoGrade({ checks, findings, worst }, report)
  const ran = checks.filter(({ outcome }) => outcome !== 'skipped')
  const isAdvisory = ran.length > 0 && ran.every(({ advisory }) => advisory === true)
  return {
    name,
    grade: reason === null ? letterOf(worst) : null,
    reason,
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

interface PluginResults {
  readonly checks: readonly CheckReport[]
  readonly findings: readonly Finding[]
  /** The highest severity of the counted findings; `info` if there are none. */
  readonly worst: Finding['severity']
}

/** A grade is withheld if it could be too good. As for the whole run, a finding that fails the gate settles the matter. */
const whyNoGrade = ({ checks, findings, worst }: PluginResults, report: Report): string | null => {
  if (checks.every(({ outcome }) => outcome === 'skipped')) return commonReason(checks)
  const failOn = report.gate.rules.find(({ name }) => name === 'fail-on')?.limit ?? 'high'
  if (worst !== 'info' && fails(worst, failOn as GatePolicy['failOn'])) return null
  if (checks.every(({ targets }) => targets.judged === 0)) return 'no check could run'
  if (checks.some((check) => (check.required && isIncomplete(check)) || isAwaited(check, report)))
    return 'required checks could not run'
  if (checks.some((check) => check.advisory === true && isIncomplete(check))) return 'checks could not run'
  const worse = findings.filter(
    ({ severity, waiver, confirmation }) =>
      waiver === null && confirmation !== 'transient' && compareSeverity(severity, worst) > 0,
  )
  if (worse.some(({ causedBy }) => causedBy === null)) return 'its findings are advisory'
  const isOfOtherPlugin = ({ causedBy }: Finding): boolean => findings.every(({ id }) => id !== causedBy)
  return worse.some(isOfOtherPlugin) ? 'its findings have their cause in another plugin' : null
}

/** The most frequent reason. Checks that were selected say more than those that were not. */
const commonReason = (checks: readonly CheckReport[]): string => {
  const selected = checks.filter(({ required, advisory }) => required || advisory === true)
  const byReason = Map.groupBy(selected.length > 0 ? selected : checks, ({ reason }) => reason)
  const [most] = [...byReason].sort(([, a], [, b]) => b.length - a.length)
  return most?.[0] ?? 'no check applies'
}
