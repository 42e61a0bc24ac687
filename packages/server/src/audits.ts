import type { Rhythm } from '@restate-preflight/config'
import { counted, type Finding } from '@restate-preflight/core'
import { isCounted, isHiddenByWaiver } from '@restate-preflight/core/host'
import { compare, differenceText, type Report } from '@restate-preflight/engine'
import type { History, RecordedRun } from '@restate-preflight/history'
import { namesOf } from '@restate-preflight/reporters/page'
import type { LiveCluster } from './live.ts'
import type { Schedule } from './setup.ts'
import { recordedOf } from './timeline.ts'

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

export interface AuditChange {
  readonly kind: 'new' | 'resolved' | 'waived' | 'not checked' | 'changed'
  readonly text: string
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

const maxRuns = 30

/** Reads the earlier runs with the profile of a report. */
export const auditPastOf = async (history: History, name: string, report: Report): Promise<AuditPast> => {
  const recorded = await recordedOf(history, { name, report })
  const query = {
    from: 0,
    before: Date.parse(report.run.endedAt),
    reportsOf: report.run.profile,
    limit: maxRuns,
  }
  const runs = recorded === undefined ? [] : await history.runs(recorded.id, query)
  // A damaged report must not hide the others.
  const before = runs[0] === undefined ? null : await history.report(runs[0].id).catch(() => null)
  return { runs, changes: before && changesBetween(before, report) }
}

/** The findings that have come and gone, and then what has changed in the cluster. */
export const changesBetween = (before: Report, after: Report): readonly AuditChange[] => [
  ...after.findings.filter(isCounted).flatMap((finding): AuditChange | readonly [] => {
    const earlier = sameIn(before, finding)
    if (earlier === undefined || !isCounted(earlier)) return { kind: 'new', text: finding.summary }
    if (earlier.severity === finding.severity)
      return earlier.fingerprint === finding.fingerprint ? [] : { kind: 'changed', text: finding.summary }
    return { kind: 'changed', text: `${finding.summary} (${earlier.severity} → ${finding.severity})` }
  }),
  ...before.findings.filter(isCounted).flatMap((finding): AuditChange | readonly [] => {
    const later = sameIn(after, finding)
    if (later !== undefined && later.confirmation !== 'transient')
      return isHiddenByWaiver(later) ? { kind: 'waived', text: later.summary } : []
    return { kind: wasChecked(finding, after) ? 'resolved' : 'not checked', text: finding.summary }
  }),
  ...new Map(
    [...clusterChanges(before, after), ...metadataChanges(after)].map((one) => [one.text, one]),
  ).values(),
]

const metadataChanges = ({ cluster }: Report): readonly AuditChange[] => {
  const { listed = [], omitted = 0 } = cluster.store?.changes ?? {}
  const more = omitted === 0 ? [] : [{ text: `${counted(omitted, 'earlier change')} of the metadata` }]
  return [...listed, ...more].map(({ text }) => ({ kind: 'changed', text }))
}

/** The fingerprint also has the targets, but a finding is not resolved by affecting one more node. */
const sameIn = ({ findings }: Report, { fingerprint, check, message, key }: Finding): Finding | undefined =>
  findings.find((one) => one.fingerprint === fingerprint) ??
  findings.find((one) => one.check === check && one.message === message && one.key === key)

const wasChecked = ({ check }: Finding, { checks }: Report): boolean =>
  checks.some(
    ({ id, outcome, unknown }) =>
      id === check && (outcome === 'pass' || outcome === 'finding') && unknown.length === 0,
  )

/** These properties also change in a healthy cluster, or repeat other changes. */
const routine = /^(?:plugins|grade|coverage|verdict|metadata leader|partitions|generation|error|role .*)$/u

const clusterChanges = (before: Report, after: Report): readonly AuditChange[] => {
  const side = (report: Report) => ({ name: report.run.id, kind: 'report', report, contents: null }) as const
  const { differences, nodes } = compare(side(before), side(after))
  const nameOf = namesOf(nodes)
  return differences
    .filter(({ area, what }) => ['setting', 'cluster', 'node'].includes(area) && !routine.test(what))
    .map((difference) => ({ kind: 'changed', text: differenceText(difference, nameOf) }))
}
