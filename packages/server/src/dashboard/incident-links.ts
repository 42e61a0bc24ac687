import type { HistoryEvent } from '@restate-preflight/engine'
import { problemEventKinds } from '../alerts/incident-past.ts'
import type { IncidentSummary } from '../alerts/incident-summary.ts'
import { incidentPath } from '../paths.ts'

/**
 * The page of the incident that an event belongs to: one with a problem that began at the same time, and if possible has the same title.
 * An incident of an earlier release lists no problems, so the times of its alerts count. Null if no alert was about the event.
 */
export const findIncidentPath = (
  incidents: readonly IncidentSummary[],
  { kind, since, value }: Pick<HistoryEvent, 'kind' | 'since' | 'value'>,
): string | null => {
  if (!problemEventKinds.has(kind)) return null
  const candidates = incidents.filter(({ problems, alerts }) =>
    problems.length > 0
      ? problems.some((problem) => problem.since === since)
      : alerts.some((alert) => alert.status === 'firing' && [alert.since, alert.changedAt].includes(since)),
  )
  const found =
    candidates.find(({ problems }) => problems.some(({ title }) => title === value)) ?? candidates[0]
  return found === undefined ? null : incidentPath(found.id)
}
