import type { Rhythm } from '@restate-preflight/config'
import type { AuditChange, Report } from '@restate-preflight/engine'
import { type History, listAuditChanges, type RecordedRun } from '@restate-preflight/history'
import type { LiveCluster } from './live.ts'
import type { Schedule } from './setup.ts'
import { findRecordedCluster } from './timeline.ts'

/** A schedule other than the regular check of a cluster. */
export interface Audit extends Rhythm {
  readonly profile: string
  /** Null until it has run. */
  readonly report: Report | null
  readonly dueAt: number | null
}

/** What the history has from before the last run of an audit. */
export interface AuditPast {
  /** The runs that still have their report, the newest first. */
  readonly runs: readonly RecordedRun[]
  /** Since the first of `runs`; null if there is no report to compare with. */
  readonly changes: readonly AuditChange[] | null
}

/** The less frequent schedules of a cluster. The most frequent one is included if it is the audit, or runs at a time of day. */
export const auditsOf = (
  { report, others }: LiveCluster,
  schedules: readonly Schedule[],
  dueAt: (profile: string) => number | null,
): readonly Audit[] =>
  schedules
    .filter(({ profile, cron }, index) => index > 0 || profile === 'audit' || cron !== undefined)
    .map(({ profile, intervalMs, cron }) => ({
      profile,
      intervalMs,
      cron,
      report: [report, ...others].find((one) => one?.run.profile === profile) ?? null,
      dueAt: dueAt(profile),
    }))

/** The last recorded report with this profile, which `check --record` or an earlier process may have written. */
export const lastRecordedAudit = async (
  history: History,
  cluster: LiveCluster,
  profile: string,
): Promise<Report | null> => {
  const recorded = await findRecordedCluster(history, cluster)
  if (recorded === undefined) return null
  const [last] = await history.runs(recorded.id, { from: 0, reportsOf: profile, limit: 1 })
  return last === undefined ? null : history.report(last.id)
}

const maxRuns = 30

/** Reads the earlier runs with the profile of a report. */
export const auditPastOf = async (history: History, name: string, report: Report): Promise<AuditPast> => {
  const recorded = await findRecordedCluster(history, { name, report })
  const query = {
    from: 0,
    before: Date.parse(report.run.endedAt),
    reportsOf: report.run.profile,
    limit: maxRuns,
  }
  const runs = recorded === undefined ? [] : await history.runs(recorded.id, query)
  // A damaged report must not hide the others.
  const before = runs[0] === undefined ? null : await history.report(runs[0].id).catch(() => null)
  return { runs, changes: before && (await listAuditChanges(history, before, report)) }
}
