import { isAwaited, isIncomplete, type CheckReport, type Report } from '@restate-preflight/engine'
import type { Finding } from '@restate-preflight/core'
import { standingOf } from '@restate-preflight/core/host'
import { countedFirst, standingText } from './standing.ts'

/**
 * A check as a test case, for formats that only support tests. `failed`: a finding counts. `error`: the check could not run, which
 * makes the result inconclusive. `tolerated`: all findings are waived, transient, folded, advisory or informational. `skipped`: the check did
 * not run, but the gate does not need it. A check without a result never passes.
 */
export interface TestCase {
  readonly check: CheckReport
  readonly result: 'passed' | 'failed' | 'error' | 'tolerated' | 'skipped'
  /** Why the check neither passed nor failed; empty otherwise. */
  readonly reason: string
  /** Findings that count come first. */
  readonly findings: readonly Finding[]
}

/** The checks of a plugin as test cases. */
export interface TestSuite {
  readonly plugin: string
  readonly cases: readonly TestCase[]
}

/** The suites in the order of their checks. */
export const suitesOf = (report: Report): readonly TestSuite[] => {
  const byCheck = Map.groupBy(report.findings, ({ check }) => check)
  const cases = report.checks.map((check) => caseOf(check, byCheck.get(check.id) ?? [], report))
  return [...Map.groupBy(cases, ({ check }) => check.plugin)].map(([plugin, own]) => ({ plugin, cases: own }))
}

const caseOf = (check: CheckReport, all: readonly Finding[], report: Report): TestCase => {
  const findings = countedFirst(all)
  const tolerated = all.filter((finding) =>
    ['waived', 'transient', 'folded', 'advisory'].includes(standingOf(finding)),
  )
  if (findings.some((finding) => standingOf(finding) === 'counted'))
    return { check, result: 'failed', reason: '', findings }
  if (isIncomplete(check)) {
    const reason = check.reason ?? 'some targets are unknown'
    return {
      check,
      result: isAwaited(check, report) ? 'error' : 'skipped',
      reason: `could not run: ${reason}`,
      findings,
    }
  }
  if (check.outcome === 'skipped')
    return { check, result: 'skipped', reason: check.reason ?? 'no reason given', findings }
  const reason = [...new Set(tolerated.map((finding) => standingText(finding, report)))]
    .slice(0, 3)
    .join('; ')
  return { check, result: tolerated.length > 0 ? 'tolerated' : 'passed', reason, findings }
}

/**
 * A problem of the whole run that the single cases do not show; null if there is none. Otherwise, a run that was aborted, that had no
 * results, or that violated a policy could look like a run without failures.
 */
export const runDefect = (report: Report): string | null => {
  const { run, checks, gate, verdict } = report
  const isRefusedUnseen = !gate.passed && !suitesOf(report).some(({ cases }) => cases.some(isFault))
  if (run.aborted || isRefusedUnseen || checks.every(({ targets }) => targets.judged === 0))
    return gate.reasons.map(({ text }) => text).join('; ') || `the verdict is ${verdict}`
  return null
}

const isFault = ({ result }: TestCase): boolean => result === 'failed' || result === 'error'
