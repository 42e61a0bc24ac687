import type { DiffReport, HistoryReport } from '@restate-preflight/engine'
import { compareRuns, type History, historyReport } from '@restate-preflight/history'
import type { LiveCluster } from '../live.ts'
import { recordedOf } from '../timeline.ts'
import type { Alert } from './alert.ts'
import { type AlertState, alertStateIn } from './incidents.ts'

/** What the history has of an incident. */
export interface RecordedIncident {
  /** Empty for an unknown incident. */
  readonly alerts: readonly Alert[]
  /** The alert state of its cluster. */
  readonly state: AlertState | null
}

/** What happened to a cluster around an incident. */
export interface IncidentPast {
  /** Up to the first check that showed the incident; null without two reports to compare. */
  readonly changes: DiffReport | null
  /** The events while it was open. */
  readonly during: HistoryReport
}

/** A release can take this long to break calls, for example if it leaks memory. */
const leadMs = 30 * 60_000
const maxAlerts = 100
const maxEvents = 20

export const readIncident = async ({ watch }: History, incident: string): Promise<RecordedIncident> => {
  const stored = await watch.alerts({ incident, limit: maxAlerts })
  const [last] = stored
  return {
    alerts: stored.map(({ body }) => body as Alert),
    state: last === undefined ? null : alertStateIn((await watch.states()).get(last.cluster)),
  }
}

/** `last` is the latest alert of the incident. Null if no run of the cluster was recorded. */
export const readIncidentPast = async (
  history: History,
  cluster: LiveCluster,
  last: Alert,
): Promise<IncidentPast | null> => {
  const recorded = await recordedOf(history, cluster)
  if (recorded === undefined) return null
  const since = Date.parse(last.since)
  const before = last.status === 'resolved' ? Date.parse(last.changedAt) + 1 : undefined
  const report = await historyReport(history, recorded, since, { before, limit: maxEvents })
  const events = report.events.filter((event) => event.kind === 'outage' || Date.parse(event.since) >= since)
  return { changes: await compareWithEarlier(history, recorded.id, last), during: { ...report, events } }
}

const compareWithEarlier = async (
  history: History,
  cluster: number,
  { since, changedAt, profile }: Alert,
): Promise<DiffReport | null> => {
  const start = Date.parse(since)
  const findRun = async (from: number, before: number, isEarliestFirst: boolean) =>
    (await history.runs(cluster, { from, before, reportsOf: profile, isEarliestFirst, limit: 1 }))[0]
  const first = await findRun(start, Date.parse(changedAt) + 1, true)
  const earlier = (await findRun(start - leadMs, start, true)) ?? (await findRun(0, start, false))
  if (first === undefined || earlier === undefined) return null
  const [before, after] = [await history.report(earlier.id), await history.report(first.id)]
  return before && after && compareRuns(history, before, after)
}
