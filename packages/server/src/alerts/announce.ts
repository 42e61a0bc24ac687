import { worstSeverity } from '@restate-preflight/core/host'
import { alertAfter, type AlertChange, type AlertContent } from './alert.ts'
import { earlyWarnings } from './early-warnings.ts'
import { endProblems, type IncidentTimes } from './incident-times.ts'
import {
  type AlertState,
  type Incident,
  incidentOf,
  stableId,
  type Transition,
  type WatchedSchedule,
} from './state.ts'
import { servicesSchedule } from './unrelated.ts'

/** The schedules that run with the first one. */
export const impliedSchedules: readonly string[] = [earlyWarnings, servicesSchedule]

interface News extends Pick<Incident, 'condition' | 'waived'> {
  readonly change: AlertChange
  readonly content: AlertContent
  readonly times: IncidentTimes
}

/** Opens, changes or ends the incident of a schedule with an alert. */
export const announce = (state: AlertState, watched: WatchedSchedule, news: News): Transition => {
  const { change, condition, waived, content } = news
  const times = change === 'resolved' ? endProblems(news.times, content.changedAt) : news.times
  const since = times.problems[0]?.since ?? content.changedAt
  const incident = incidentOf(state, watched.profile)
  const severity = condition?.severity ?? incident?.last.severity ?? 'medium'
  const peak = worstSeverity([severity, incident?.peak ?? severity]) ?? severity
  const isWorst = severity === peak && (change === 'worse' || change === 'changed')
  const [profile = ''] = impliedSchedules.includes(watched.profile) ? watched.profiles : [watched.profile]
  const last = alertAfter(
    incident?.last ?? {
      incident: stableId(watched.cluster, watched.profile, content.run ?? since),
      revision: 0,
      since,
      severity: null,
    },
    // The profile is a label in Alertmanager, so it never changes.
    { ...watched, profile: incident?.last.profile ?? profile },
    {
      status: condition === null ? 'resolved' : 'firing',
      change,
      severity,
      ...(isWorst && { problem: content.answer }),
    },
    content,
    times,
  )
  const others = state.incidents.filter((one) => one !== incident)
  return {
    state: {
      ...state,
      incidents:
        change === 'resolved'
          ? others
          : [...others, { last, schedule: watched.profile, condition, waived, peak, times }],
    },
    alerts: [{ last, peak }],
  }
}
