import { createHash } from 'node:crypto'
import type { Severity } from '@restate-preflight/core'
import { secondOf, worstSeverity } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { type Alert, alertAfter, type AlertChange, type AlertContent, type AlertSubject } from './alert.ts'
import {
  changeBetween,
  compareImpact,
  type AlertCondition,
  alertConditionOf,
  failsByChange,
  overlooks,
  waivedProblems,
} from './condition.ts'
import { alertContentOf, contentWithoutRun, worseAnswer } from './content.ts'
import { isLull, type RecentOutage, trackOutages } from './relapses.ts'

/** What is remembered about a cluster between its checks. It is stored as JSON. */
export interface AlertState {
  readonly version: 1
  /** The end of the last check of the first schedule. */
  readonly checkedAt: string | null
  /** At most one for each schedule. */
  readonly incidents: readonly Incident[]
  /** Conditions that only one check has shown so far. */
  readonly suspicions: readonly Suspicion[]
  /** Missing if there are none. */
  readonly recent?: readonly RecentOutage[] | undefined
}

/** A problem that has been reported, and has not ended. */
export interface Incident {
  readonly last: Alert
  /** The profile that continues it. Default: the one that has opened it. */
  readonly schedule?: string
  /** Null while waivers cover all problems. */
  readonly condition: AlertCondition | null
  /** Its problems that a waiver covers. */
  readonly waived: readonly string[]
  /** The highest severity so far. A receiver that was told about an incident also learns how it ends. */
  readonly peak: Severity
}

interface Suspicion {
  readonly profile: string
  readonly since: string
  readonly condition: AlertCondition
}

/** The next state of a cluster, and the alerts about the difference. */
export interface Transition {
  readonly state: AlertState
  readonly alerts: readonly Pick<Incident, 'last' | 'peak'>[]
}

/** A schedule of a cluster. */
export interface Watched extends AlertSubject {
  /** The profiles of all schedules of the cluster. The first one is the most frequent, and reports outages. */
  readonly profiles: readonly string[]
}

export const noIncidents: AlertState = { version: 1, checkedAt: null, incidents: [], suspicions: [] }

/** Null if the value is not a state of this version. */
export const alertStateIn = (stored: unknown): AlertState | null => {
  const state = stored as Partial<AlertState> | null | undefined
  const isValid = state?.version === 1 && Array.isArray(state.incidents) && Array.isArray(state.suspicions)
  return isValid ? (state as AlertState) : null
}

/** Decides what a check changes. The same input gives the same alerts with the same IDs. */
export const afterRun = (before: AlertState, watched: Watched, report: Report): Transition => {
  if (watched.profile !== watched.profiles[0]) return judged(before, watched, report)
  const next = judged(takenOver(before, watched, report), watched, report)
  // Only now is it known that this schedule does not continue the incidents of removed ones.
  const closed = onlyProfiles(next.state, watched.profiles, report.run.endedAt)
  return { state: closed.state, alerts: [...closed.alerts, ...next.alerts] }
}

/**
 * The most frequent schedule continues the incident of another one if it sees the same problem, because it sees its end sooner. An incident
 * with further problems stays with the schedule that can see those.
 */
const takenOver = (state: AlertState, { profile, profiles }: Watched, report: Report): AlertState => {
  const now = alertConditionOf(report)
  if (now === null || incidentOf(state, profile) !== undefined) return state
  const isSeen = (key: string) => now.problems.includes(key)
  const taken = state.incidents.find((incident) => {
    const { problems = [], affectsCalls = false, isBlind = false } = incident.condition ?? {}
    if (affectsCalls || isBlind) return true
    if (profiles.includes(scheduleOf(incident))) return problems.length > 0 && problems.every(isSeen)
    return now.isBlind || problems.length === 0 || problems.some(isSeen)
  })
  const incidents = state.incidents.map((one) => (one === taken ? { ...one, schedule: profile } : one))
  return { ...state, incidents }
}

const judged = (before: AlertState, watched: Watched, report: Report): Transition => {
  const { profile } = watched
  const isFirst = profile === watched.profiles[0]
  // A slower schedule would go on reporting an outage long after its end.
  if (!isFirst && report.cluster.impact.problem !== null) return { state: before, alerts: [] }
  const incident = incidentOf(before, profile)
  const suspicion = before.suspicions.find((one) => one.profile === profile)
  const ignored = report.cluster.impact.problem === null ? problemsOfOthers(before, watched) : []
  const known = [...(incident?.condition?.problems ?? []), ...(incident?.waived ?? [])]
  const condition = alertConditionOf(
    report,
    ignored.filter((key) => !known.includes(key)),
  )
  const recent = isFirst ? trackOutages(before.recent ?? [], condition, report) : (before.recent ?? [])
  const state = {
    ...before,
    checkedAt: isFirst ? report.run.endedAt : before.checkedAt,
    suspicions: before.suspicions.filter((one) => one.profile !== profile),
    recent: recent.length === 0 ? undefined : recent,
  }
  const waived = waivedProblems(report).filter((key) => known.includes(key))
  const change = changeOf(incident, condition, waived, report)
  const open = incident?.condition ?? null
  if (change === null || (change !== 'waived' && open !== null && isLull(open, condition, recent)))
    return { state, alerts: [] }
  const since = suspicion?.since ?? report.run.endedAt
  const suspected = (kept: AlertCondition): Transition => ({
    state: { ...state, suspicions: [...state.suspicions, { profile, since, condition: kept }] },
    alerts: [],
  })
  if (condition !== null && needsSecondCheck({ change, condition, incident, suspicion, report, isFirst }))
    return suspected(condition)
  // One failed read of the Admin API does not end an outage. A second one does, because services may no longer be checked at all.
  if (change === 'resolved' && suspicion === undefined && open !== null && overlooks(report, open))
    return suspected(open)
  const content = alertContentOf(watched.cluster, report, waived)
  const answer =
    change === 'worse' && incident
      ? worseAnswer(content.answer, incident.last.answer, known, report)
      : content.answer
  return reported(state, watched, { change, condition, waived, content: { ...content, answer }, since })
}

/** Reports that no check has ended since `checkedAt`, unless another process has recorded one within `maxAgeMs`. */
export const whenOutdated = (
  state: AlertState,
  watched: Watched,
  {
    checkedAt,
    now,
    maxAgeMs,
  }: { readonly checkedAt: string; readonly now: string; readonly maxAgeMs: number },
): Transition => {
  const incident = incidentOf(state, watched.profile)
  const isReported = incident?.condition?.isBlind === true && incident.last.run === null
  const isChecked =
    state.checkedAt !== checkedAt && Math.abs(Date.parse(now) - Date.parse(state.checkedAt ?? '')) <= maxAgeMs
  if (isReported || isChecked) return { state, alerts: [] }
  const text = {
    answer: `${watched.cluster}: not checked since ${secondOf(checkedAt)}`,
    effect: 'Nothing is known about the cluster.',
    fix: 'Read the log of `serve` to find out why its checks do not end.',
  }
  return reported(state, watched, {
    change: incident === undefined ? 'opened' : 'worse',
    condition: unknownCondition(worstSeverity(['high', incident?.condition?.severity ?? 'high']) ?? 'high'),
    waived: incident?.waived ?? [],
    content: contentWithoutRun(text, now, checkedAt),
    since: checkedAt,
  })
}

/** Closes the incidents of all other schedules, because nothing would ever end them. */
export const onlyProfiles = (state: AlertState, profiles: readonly string[], now: string): Transition => {
  const [kept, closed] = [true, false].map((isKept) =>
    state.incidents.filter((incident) => profiles.includes(scheduleOf(incident)) === isKept),
  )
  return {
    state: {
      ...state,
      incidents: kept ?? [],
      suspicions: state.suspicions.filter(({ profile }) => profiles.includes(profile)),
    },
    alerts: (closed ?? []).map((incident) => {
      const { last, peak } = incident
      const text = {
        answer: `${last.cluster} is no longer checked with the profile ${scheduleOf(incident)}`,
        effect: 'It is unknown whether the problem has ended.',
        fix: null,
      }
      const end = { status: 'resolved', change: 'unwatched', severity: last.severity } as const
      return { last: alertAfter(last, last, end, contentWithoutRun(text, now, last.checkedAt)), peak }
    }),
  }
}

/** The condition of a cluster about which nothing is known. */
export const unknownCondition = (severity: Severity): AlertCondition => ({
  severity,
  isBlind: true,
  affectsCalls: false,
  stoppedPartitions: 0,
  outages: [],
  problems: [],
})

/** An ID that depends only on what it identifies. */
export const stableId = (...parts: readonly string[]): string =>
  createHash('sha256').update(parts.join('\n')).digest('hex').slice(0, 16)

const incidentOf = ({ incidents }: AlertState, profile: string): Incident | undefined =>
  incidents.find((incident) => scheduleOf(incident) === profile)

const scheduleOf = ({ schedule, last }: Incident): string => schedule ?? last.profile

/** What other schedules report, and what the most frequent one is about to. */
const problemsOfOthers = (state: AlertState, { profile, profiles: [first] }: Watched): readonly string[] =>
  [
    ...state.incidents.filter((incident) => scheduleOf(incident) !== profile),
    ...state.suspicions.filter((one) => one.profile === first && first !== profile),
  ].flatMap(({ condition }) => condition?.problems ?? [])

const changeOf = (
  incident: Incident | undefined,
  condition: AlertCondition | null,
  waived: readonly string[],
  report: Report,
): AlertChange | null => {
  if (incident === undefined) return condition === null ? null : 'opened'
  if (condition === null) {
    if (waived.length === 0) return 'resolved'
    return incident.condition === null ? null : 'waived'
  }
  return incident.condition === null ? 'worse' : changeBetween(incident.condition, condition, report)
}

interface Sighting {
  readonly change: AlertChange
  readonly condition: AlertCondition
  readonly incident: Incident | undefined
  readonly suspicion: Suspicion | undefined
  readonly report: Report
  readonly isFirst: boolean
}

/** During a rolling restart, a single check can fail. So only outages, and what the next check cannot show, are reported at once. */
const needsSecondCheck = ({ change, condition, incident, suspicion, report, isFirst }: Sighting): boolean => {
  const before = incident?.condition ?? null
  if (suspicion !== undefined || change === 'waived' || before?.isBlind === true || failsByChange(report))
    return false
  // If only one address is known, its node may be the one that restarts.
  if (condition.isBlind) return report.run.addresses.length === 1
  if (before === null ? condition.affectsCalls : compareImpact(condition, before) !== 0) return false
  // The second check of a slower schedule can be hours away.
  return isFirst || report.cluster.nodes.some(({ state }) => state !== 'serving')
}

interface News extends Pick<Incident, 'condition' | 'waived'> {
  readonly change: AlertChange
  readonly content: AlertContent
  /** The start of the incident, if it is new. */
  readonly since: string
}

const reported = (state: AlertState, watched: Watched, news: News): Transition => {
  const { change, condition, waived, content, since } = news
  const incident = incidentOf(state, watched.profile)
  const severity = condition?.severity ?? incident?.last.severity ?? 'medium'
  const peak = worstSeverity([severity, incident?.peak ?? severity]) ?? severity
  const isWorst = severity === peak && (change === 'worse' || change === 'changed')
  const last = alertAfter(
    incident?.last ?? {
      incident: stableId(watched.cluster, watched.profile, content.run ?? since),
      revision: 0,
      since,
      severity: null,
    },
    // The profile is a label in Alertmanager, so it never changes.
    { ...watched, profile: incident?.last.profile ?? watched.profile },
    {
      status: condition === null ? 'resolved' : 'firing',
      change,
      severity,
      ...(isWorst && { problem: content.answer }),
    },
    content,
  )
  const others = state.incidents.filter((one) => one !== incident)
  return {
    state: {
      ...state,
      incidents:
        change === 'resolved'
          ? others
          : [...others, { last, schedule: watched.profile, condition, waived, peak }],
    },
    alerts: [{ last, peak }],
  }
}
