import type { Severity } from '@restate-preflight/core'
import { worstSeverity } from '@restate-preflight/core/host'
import type { Problem } from '@restate-preflight/history'
import { type Alert, describeDuration } from './alert.ts'
import { findEnd, measureDuration } from './incident-times.ts'
import type { AlertState, Incident } from './state.ts'

/** What every page shows of an incident. */
export interface IncidentSummary {
  readonly id: string
  /** The newest first. */
  readonly alerts: readonly [Alert, ...Alert[]]
  /** The alert that describes it at its worst. */
  readonly worst: Alert
  /** Undefined once its last message has been sent. */
  readonly open: Incident | undefined
  readonly title: string
  /** `ended`: its problems are over, but the message about that is still to come. `closed`: no check has shown a recovery. */
  readonly state: 'ongoing' | 'ended' | 'waived' | 'resolved' | 'closed'
  /** The highest one so far. */
  readonly severity: Severity
  readonly since: string
  /** Null while it goes on. */
  readonly until: string | null
  readonly duration: string
  readonly problems: readonly Problem[]
}

/** `state` is the alert state of its cluster. It has the times that are newer than the last alert. */
export const summarizeIncident = (
  alerts: IncidentSummary['alerts'],
  state: AlertState | null | undefined,
  now: number,
): IncidentSummary => {
  const [last] = alerts
  const { incident: id, since, status } = last
  const open = state?.incidents.find((one) => one.last.incident === id)
  const isOpen = status === 'firing' || (last.change === 'waived' && open !== undefined)
  const times = isOpen ? open?.times : undefined
  const problems = times?.problems ?? last.problems ?? []
  const until = isOpen ? ((times && findEnd(times)) ?? null) : (last.endedAt ?? last.changedAt)
  const openMs = times === undefined ? now - Date.parse(since) : measureDuration(times, since, now)
  const durationSeconds = isOpen ? openMs / 1_000 : last.durationSeconds
  const isPastWorst = status === 'firing' && until === null && last.answer !== last.problem
  return {
    id,
    alerts,
    worst: findWorst(alerts),
    open,
    title: isPastWorst ? last.answer : (open?.last.problem ?? last.problem ?? last.answer),
    state: status === 'firing' ? (until === null ? 'ongoing' : 'ended') : nameEnding(last),
    severity: worstSeverity(alerts.map(({ severity }) => severity)) ?? last.severity,
    since,
    until,
    duration: describeDuration({ durationSeconds, problems, ...(until !== null && { endedAt: until }) }),
    problems,
  }
}

const nameEnding = ({ change, unrecovered }: Alert): IncidentSummary['state'] => {
  if (change === 'waived') return 'waived'
  return change === 'resolved' && unrecovered === undefined ? 'resolved' : 'closed'
}

/** An alert can precede the findings that explain it, so one with findings is preferred. */
const findWorst = (alerts: IncidentSummary['alerts']): Alert => {
  const firing = alerts.filter(({ status }) => status === 'firing')
  const explained = firing.filter(({ findings }) => findings.length > 0)
  const candidates = explained.length > 0 ? explained : firing
  return candidates.find(({ answer, problem }) => answer === problem) ?? candidates.at(-1) ?? alerts[0]
}
