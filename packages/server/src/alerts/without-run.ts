/**
 * The alerts that no report causes.
 * @packageDocumentation
 */

import type { ErrorRecord } from '@restate-preflight/core'
import { formatUtcSecond, worstSeverity } from '@restate-preflight/core/host'
import { alertAfter, dashboardOf } from './alert.ts'
import { announce, impliedSchedules } from './announce.ts'
import { unknownCondition } from './condition.ts'
import { contentWithoutRun } from './content.ts'
import { addProblems, describeUnknown, type IncidentTimes, noTimes } from './incident-times.ts'
import {
  type AlertState,
  type Incident,
  incidentOf,
  findIncidentSchedule,
  type Transition,
  type WatchedSchedule,
} from './state.ts'
import { setServicesAside } from './unrelated.ts'

/** Reports that a check has ended with an error instead of a report. For a frequent schedule, `whenOutdated` does that. */
export const whenFailed = (
  state: AlertState,
  watched: WatchedSchedule,
  error: ErrorRecord,
  now: string,
): Transition => {
  const incident = incidentOf(state, watched.profile)
  const open = incident?.condition ?? { ...unknownCondition('high'), isBlind: false }
  const isFrequent = watched.profile === watched.profiles[0] && watched.failsSoon !== null
  if (isFrequent || open.problems.includes(`error ${watched.profile}`)) return { state, alerts: [] }
  const text = {
    answer: `${watched.cluster}: the check with the profile ${watched.profile} could not run`,
    effect: `${error.code} ${error.message}`,
    fix: `Run \`restate-preflight explain ${error.code}\`, and read the log of \`serve\`.`,
  }
  return announce(state, watched, {
    change: incident === undefined ? 'opened' : 'worse',
    condition: { ...open, problems: [...open.problems, `error ${watched.profile}`] },
    waived: incident?.waived ?? [],
    content: contentWithoutRun(text, now),
    times: addUnknown(incident, 'the check could not run', now, now),
  })
}

/** Reports that no check has ended since `checkedAt`, unless another process has recorded one within `maxAgeMs`. */
export const whenOutdated = (
  before: AlertState,
  watched: WatchedSchedule,
  {
    checkedAt,
    now,
    maxAgeMs,
  }: { readonly checkedAt: string; readonly now: string; readonly maxAgeMs: number },
): Transition => {
  const state = setServicesAside(before, watched.profile)
  const incident = incidentOf(state, watched.profile)
  const isReported = incident?.condition?.isBlind === true && incident.last.run === null
  const isChecked =
    state.checkedAt !== checkedAt && Math.abs(Date.parse(now) - Date.parse(state.checkedAt ?? '')) <= maxAgeMs
  if (isReported || isChecked) return { state: before, alerts: [] }
  const text = {
    answer: `${watched.cluster}: not checked since ${formatUtcSecond(checkedAt)}`,
    effect: 'Nothing is known about the cluster.',
    fix: 'Read the log of `serve` to find out why its checks do not end.',
  }
  return announce(state, watched, {
    change: incident === undefined ? 'opened' : 'worse',
    condition: unknownCondition(worstSeverity(['high', incident?.condition?.severity ?? 'high']) ?? 'high'),
    waived: incident?.waived ?? [],
    content: contentWithoutRun(text, now, checkedAt),
    times: addUnknown(incident, 'no check ends', checkedAt, now),
  })
}

/** Closes the incidents of all other schedules, because nothing would ever end them. */
export const onlyProfiles = (state: AlertState, profiles: readonly string[], now: string): Transition => {
  const [kept, closed] = [true, false].map((isKept) =>
    state.incidents.filter((incident) => profiles.includes(findIncidentSchedule(incident)) === isKept),
  )
  return {
    state: {
      ...state,
      incidents: kept ?? [],
      suspicions: state.suspicions.filter(({ profile }) => profiles.includes(profile)),
    },
    alerts: (closed ?? []).map((incident) => {
      const { last, peak, times } = incident
      const text = {
        answer: `${last.cluster} is no longer checked with the profile ${impliedSchedules.includes(findIncidentSchedule(incident)) ? last.profile : findIncidentSchedule(incident)}`,
        effect: 'It is unknown whether the problem has ended.',
        fix: null,
      }
      const end = { status: 'resolved', change: 'unwatched', severity: last.severity } as const
      const subject = { ...last, url: dashboardOf(last) }
      return {
        last: alertAfter(last, subject, end, contentWithoutRun(text, now, last.checkedAt), times),
        peak,
      }
    }),
  }
}

/** An incident of an earlier release has no problems until its next run, so it counts from its start. */
const addUnknown = (
  incident: Incident | undefined,
  title: string,
  since: string,
  now: string,
): IncidentTimes => {
  const start = incident?.times === undefined ? (incident?.last.since ?? since) : since
  return addProblems(incident?.times ?? noTimes, [describeUnknown(title, start, now)])
}
