import type { Finding } from '@restate-preflight/core'
import { dayMs, instantOf } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { subjectsOf } from './observations.ts'
import type { Period } from './period.ts'

export const weekMs = 7 * dayMs

/** Adds to each finding since when it exists, and how often it has appeared. `periods` are those of findings. */
export const withFindingHistory = (report: Report, periods: readonly Period[]): Report => {
  const at = Date.parse(report.run.endedAt)
  const ofSubject = Map.groupBy(
    periods.filter(({ since, until }) => since <= at && until >= at - weekMs),
    ({ subject }) => subject,
  )
  return { ...report, findings: report.findings.map((finding) => withHistory(finding, ofSubject, at)) }
}

const withHistory = (
  finding: Finding,
  ofSubject: ReadonlyMap<string, readonly Period[]>,
  at: number,
): Finding => {
  const known = subjectsOf(finding).map((subject) => ofSubject.get(subject) ?? [])
  const current = known.flat().filter(({ until }) => until >= at)
  if (finding.confirmation === 'transient' || current.length === 0) return finding
  const since = Math.min(...current.map((period) => period.since))
  return {
    ...finding,
    history: {
      since: instantOf(since),
      timesInWeek: Math.max(...known.map((own) => own.length)),
    },
  }
}
