import type { HistoryEvent } from '@restate-preflight/engine'
import type { Alert } from '../alerts/alert.ts'
import { incidentPath } from '../paths.ts'

/** What the timeline and the page of a service show of a problem. */
type Problem = Pick<HistoryEvent, 'kind' | 'since' | 'until'>

const problemKinds: ReadonlySet<Problem['kind']> = new Set(['outage', 'finding', 'node', 'cluster'])

/**
 * The page of the incident that a problem belongs to: one that began or got an alert in the same check, or for an outage, one that was
 * critical at its time. `alerts` are the newest first. Null if no alert was about the problem.
 */
export const findIncidentPath = (
  alerts: readonly Alert[],
  { kind, since, until }: Problem,
): string | null => {
  if (!problemKinds.has(kind)) return null
  const firing = alerts.filter(({ status }) => status === 'firing')
  const start = Date.parse(since)
  const end = until === null ? Infinity : Date.parse(until)
  const overlaps = (alert: Alert): boolean => {
    const last = alerts.find(({ incident }) => incident === alert.incident)
    return (
      Date.parse(alert.since) < end &&
      (last?.status === 'firing' || Date.parse(last?.changedAt ?? '') > start)
    )
  }
  const found =
    firing.find((alert) => [alert.since, alert.changedAt].some((at) => Date.parse(at) === start)) ??
    firing.find((alert) => kind === 'outage' && alert.severity === 'critical' && overlaps(alert))
  return found === undefined ? null : incidentPath(found.incident)
}

/** The last alert of each incident that has not ended. */
export const listOpenIncidents = (alerts: readonly Alert[]): readonly Alert[] =>
  [...Map.groupBy(alerts, ({ incident }) => incident).values()]
    .flatMap((own) => own.slice(0, 1))
    .filter(({ status }) => status === 'firing')
