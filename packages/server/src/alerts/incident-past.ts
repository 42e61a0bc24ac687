import type { HistoryEvent, HistoryReport } from '@restate-preflight/engine'
import { type History, historyReport, type StoredAlert } from '@restate-preflight/history'
import type { LiveCluster } from '../live.ts'
import { findRecordedCluster } from '../timeline.ts'
import type { Alert } from './alert.ts'
import { type IncidentSummary, summarizeIncident } from './incident-summary.ts'
import { type AlertState, alertStateIn } from './state.ts'

/** What the history has of an incident. */
export interface RecordedIncident {
  /** Empty for an unknown incident. */
  readonly alerts: readonly Alert[]
  /** The alert state of its cluster. */
  readonly state: AlertState | null
}

/** A part of the list of incidents: those that go on, and then the last opened first. */
export interface IncidentList {
  readonly incidents: readonly IncidentSummary[]
  /** The value of `before` for the next part; null if there are no older incidents. */
  readonly next: number | null
}

export interface IncidentQuery {
  /** The key of a cluster. Default: all clusters. */
  readonly cluster?: string | undefined
  readonly before?: number | undefined
  readonly limit: number
}

/** What happened to a cluster around an incident. */
export interface IncidentPast {
  /** The events from `from` until the first check that showed the incident, without the incident itself. Null without an earlier run. */
  readonly changes: HistoryReport | null
  /** The events while it went on. */
  readonly during: HistoryReport
}

/** A release can take this long to break calls, for example if it leaks memory. */
const leadMs = 30 * 60_000
const maxAlerts = 100
const maxEvents = 20
/** The older incidents that the first page adds because they go on. */
const maxOlder = 200

export const readIncident = async ({ watch }: History, incident: string): Promise<RecordedIncident> => {
  const stored = await watch.alerts({ incident, limit: maxAlerts })
  const [last] = stored
  return {
    alerts: stored.map(({ body }) => body as Alert),
    state: last === undefined ? null : alertStateIn((await watch.states()).get(last.cluster)),
  }
}

export const readIncidents = async (
  { watch }: History,
  { cluster, before, limit }: IncidentQuery,
  now: number,
): Promise<IncidentList> => {
  const stored = await watch.incidents({ cluster, before, limit: limit + 1 })
  const states = await watch.states()
  const summarize = (all: readonly StoredAlert[]): readonly IncidentSummary[] => {
    const [last, ...earlier] = all.map(({ body }) => body as Alert)
    const state = alertStateIn(states.get(all[0]?.cluster ?? ''))
    return last === undefined ? [] : [summarizeIncident([last, ...earlier], state, now)]
  }
  const listed = stored.slice(0, limit).flatMap(({ alerts }) => summarize(alerts))
  const next = stored.length > limit ? (stored[limit - 1]?.position ?? null) : null
  if (before !== undefined) return { incidents: listed.filter((one) => !isOngoing(one)), next }
  const unlisted = [...states]
    .flatMap(([key, state]) => (key === (cluster ?? key) ? (alertStateIn(state)?.incidents ?? []) : []))
    .filter(({ last }) => last.status === 'firing' && !listed.some(({ id }) => id === last.incident))
  const older = []
  for (const { last } of unlisted.slice(0, maxOlder))
    older.push(...summarize(await watch.alerts({ incident: last.incident, limit: maxAlerts })))
  const all = [...listed, ...older.filter(isOngoing)]
  return { incidents: all.toSorted((a, b) => Number(isOngoing(b)) - Number(isOngoing(a))), next }
}

const isOngoing = ({ state }: IncidentSummary): boolean => state === 'ongoing'

/** Null if no run of the cluster was recorded. */
export const readIncidentPast = async (
  history: History,
  cluster: LiveCluster,
  { since, until, alerts }: IncidentSummary,
): Promise<IncidentPast | null> => {
  const recorded = await findRecordedCluster(history, cluster)
  if (recorded === undefined) return null
  const start = Date.parse(since)
  const reportsOf = alerts[0].profile
  const [previous] = await history.runs(recorded.id, { from: 0, before: start, reportsOf, limit: 1 })
  const [first] = await history.runs(recorded.id, { from: start, reportsOf, isEarliestFirst: true, limit: 1 })
  const [earliest] = await history.runs(recorded.id, { from: 0, before: start, limit: 1 })
  const from = Math.min(start - leadMs, previous?.at ?? start)
  const earlier = await historyReport(history, recorded, from, {
    before: (first?.at ?? start) + 1,
    limit: maxAlerts,
  })
  const changes = earlier.events.filter(
    (event) => Date.parse(event.since) > from && !isProblemAt(event, start),
  )
  const before = until === null ? undefined : Date.parse(until) + 1
  const during = await historyReport(history, recorded, start, { before, limit: maxEvents })
  const isListed = (event: HistoryEvent): boolean =>
    changes.some(
      ({ kind, node, value, since }) =>
        kind === event.kind && node === event.node && value === event.value && since === event.since,
    )
  const events = during.events.filter(
    (event) =>
      ((isProblemAt(event, start) && event.kind === 'outage') || Date.parse(event.since) >= start) &&
      !isListed(event),
  )
  return {
    changes: earliest === undefined ? null : { ...earlier, events: changes },
    during: { ...during, events },
  }
}

/** The kinds of events that last, and show that something is wrong. */
export const problemEventKinds: ReadonlySet<HistoryEvent['kind']> = new Set([
  'outage',
  'finding',
  'node',
  'cluster',
])

/** What had not ended when an incident began is the incident itself, or goes on next to it. */
const isProblemAt = ({ kind, until }: HistoryEvent, at: number): boolean =>
  problemEventKinds.has(kind) && (until === null || Date.parse(until) > at)
