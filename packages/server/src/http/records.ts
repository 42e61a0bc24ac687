import { parsePeriod } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { dayMs } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import type { History } from '@restate-preflight/history'
import type { Alert } from '../alerts/alert.ts'
import {
  type IncidentList,
  type IncidentPast,
  type IncidentQuery,
  readIncident,
  readIncidentPast,
  readIncidents,
  type RecordedIncident,
} from '../alerts/incident-past.ts'
import type { IncidentSummary } from '../alerts/incident-summary.ts'
import { type AuditPast, auditPastOf, lastRecordedAudit } from '../audits.ts'
import type { AlertList } from '../dashboard/alerts.ts'
import type { LiveCluster } from '../live.ts'
import { type ServicePast, servicePastOf } from '../service-past.ts'
import { maxAgeOf, type WatchedCluster } from '../setup.ts'
import { type Past, findPast, type DashboardTimeline, timelineOf } from '../timeline.ts'
import { type StorePast, storePastOf } from '../store-past.ts'

/** What pages and API read from the history. If it cannot be read, they still show the last check, and a notice has the reason. */
export interface Records {
  /** The last day; null if no run of the cluster was recorded. */
  past(cluster: LiveCluster): Promise<Past | null>
  timeline(cluster: LiveCluster, page: TimelinePage): Promise<DashboardTimeline | null>
  servicePast(cluster: LiveCluster, service: string, periodMs: number): Promise<ServicePast | null>
  storePast(cluster: LiveCluster, periodMs: number): Promise<StorePast | null>
  /** Null if no run with this profile was recorded. */
  lastAudit(cluster: LiveCluster, profile: string): Promise<Report | null>
  /** What came before the last report of an audit; null if the history cannot be read. */
  auditPast(cluster: string, report: Report): Promise<AuditPast | null>
  /** Null if it has expired, or belongs to another cluster. */
  report(cluster: string, run: string): Promise<Report | null>
  /** Null if the history cannot be read. */
  alerts(cluster: string | undefined, before: number | undefined, limit: number): Promise<AlertList | null>
  /** Null if the history cannot be read. */
  incident(id: string): Promise<RecordedIncident | null>
  /** `cluster` is a name. Null if the history cannot be read. */
  incidents(query: IncidentQuery): Promise<IncidentList | null>
  incidentPast(cluster: LiveCluster, incident: IncidentSummary): Promise<IncidentPast | null>
}

interface TimelinePage {
  readonly periodMs: number
  readonly before: number | undefined
  readonly limit?: number
}

/** The page that a query asks for; null if it is invalid. */
export const timelinePageIn = ({
  last = '24h',
  before,
}: Readonly<Record<string, string | undefined>>): TimelinePage | null => {
  const periodMs = parsePeriod(last)
  const time = before === undefined ? undefined : Date.parse(before)
  return periodMs === null || Number.isNaN(time) ? null : { periodMs, before: time }
}

/** The position in a list of alerts or incidents that a query asks for. */
export const parseListPosition = (before: string | undefined): number | undefined =>
  /^\d{1,9}$/u.test(before ?? '') ? Number(before) : undefined

export const recordsIn = (
  history: History,
  watchedClusterOf: (cluster: string) => WatchedCluster | undefined,
  time: () => number = Date.now,
): Records => {
  const spanOf = ({ name }: LiveCluster, periodMs: number) => {
    const watched = watchedClusterOf(name)
    const now = time()
    return { from: now - periodMs, now, maxPauseMs: watched === undefined ? dayMs : maxAgeOf(watched) }
  }
  const findKey = (cluster: string | undefined) => cluster && (watchedClusterOf(cluster)?.key ?? cluster)
  /** Each result replaces the object of its cluster. So the overview only reads the history of the clusters that have changed. */
  const pasts = new WeakMap<LiveCluster, Past>()
  const auditPasts = new WeakMap<Report, AuditPast>()
  return {
    past: async (cluster) => {
      const past =
        pasts.get(cluster) ?? (await findPast(history, cluster, spanOf(cluster, dayMs)).catch(unreadable))
      if (past !== null) pasts.set(cluster, past)
      return past
    },
    timeline: (cluster, { periodMs, ...page }) =>
      timelineOf(history, cluster, spanOf(cluster, periodMs), page).catch(unreadable),
    servicePast: (cluster, service, periodMs) =>
      servicePastOf(history, cluster, service, time() - periodMs).catch(unreadable),
    storePast: (cluster, periodMs) => storePastOf(history, cluster, time() - periodMs).catch(unreadable),
    lastAudit: (cluster, profile) => lastRecordedAudit(history, cluster, profile).catch(unreadable),
    auditPast: async (cluster, report) => {
      const past = auditPasts.get(report) ?? (await auditPastOf(history, cluster, report).catch(unreadable))
      if (past !== null) auditPasts.set(report, past)
      return past
    },
    report: async (cluster, run) => {
      const watched = watchedClusterOf(cluster)
      const report = await history.report(run).catch(unreadable)
      const isOwn = report !== null && (report.run.cluster ?? cluster) === cluster
      return watched !== undefined && isOwn ? watched.complete(report) : null
    },
    incident: (id) => readIncident(history, id).catch(unreadable),
    incidents: (query) =>
      readIncidents(history, { ...query, cluster: findKey(query.cluster) }, time()).catch(unreadable),
    incidentPast: (cluster, incident) => readIncidentPast(history, cluster, incident).catch(unreadable),
    alerts: async (cluster, before, limit) => {
      const stored = await history.watch
        .alerts({ cluster: findKey(cluster), before, limit: limit + 1 })
        .catch(unreadable)
      return (
        stored && {
          alerts: stored.slice(0, limit).map(({ body }) => body as Alert),
          next: stored.length > limit ? (stored[limit - 1]?.position ?? null) : null,
        }
      )
    },
  }
}

const unreadable = (error: unknown): null => {
  if (PreflightError.is(error)) return null
  throw error
}
