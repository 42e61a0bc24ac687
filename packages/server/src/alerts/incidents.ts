import { createHash } from 'node:crypto'
import type { ErrorRecord, Finding, Severity } from '@restate-preflight/core'
import { secondOf, worstSeverity } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import {
  type Alert,
  alertAfter,
  type AlertChange,
  type AlertContent,
  type AlertSubject,
  dashboardOf,
} from './alert.ts'
import {
  changeBetween,
  compareImpact,
  type AlertCondition,
  alertConditionOf,
  failsByChange,
  problemsIn,
  waivedProblems,
  whyOverlooked,
} from './condition.ts'
import { alertContentOf, contentWithoutRun } from './content.ts'
import { earlyWarnings, gateOnWarnings } from './early-warnings.ts'
import { isLull, type RecentOutage, trackOutages } from './relapses.ts'
import { keysOf, shareOf, withHiddenProblems } from './share.ts'
import { withUnrecovered } from './unrecovered.ts'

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
  /** The profiles of all schedules of the cluster. The first one is the most frequent. */
  readonly profiles: readonly string[]
  /** Whether a finding fails the first schedule. Null unless that schedule runs again within minutes. */
  readonly failsSoon: ((finding: Finding) => boolean) | null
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
  const profiles = [...watched.profiles, earlyWarnings]
  const next = judged(takenOver(before, { ...watched, profiles }, report), watched, report)
  // Only now is it known that this schedule does not continue the incidents of removed ones.
  const closed = onlyProfiles(next.state, profiles, report.run.endedAt)
  const warnings = gateOnWarnings(report)
  const warned =
    warnings && judged(closed.state, { ...watched, profile: earlyWarnings }, warnings, report.verdict)
  return {
    state: (warned ?? closed).state,
    alerts: [...closed.alerts, ...next.alerts, ...(warned?.alerts ?? [])],
  }
}

/**
 * The most frequent schedule continues the incident of another one if it sees the same problem, because it sees its end sooner. An incident
 * with further problems stays with the schedule that can see those.
 */
const takenOver = (
  state: AlertState,
  { profile, profiles, failsSoon }: Watched,
  report: Report,
): AlertState => {
  const now = alertConditionOf(report)
  if (now === null || incidentOf(state, profile) !== undefined) return state
  const isSeen = (key: string) => now.problems.includes(key)
  const taken = state.incidents.find((incident) => {
    const { problems = [], affectsCalls = false, isBlind = false } = incident.condition ?? {}
    const isScheduled = profiles.includes(scheduleOf(incident))
    if ((affectsCalls || isBlind) && (failsSoon !== null || !isScheduled)) return true
    if (isScheduled) return (problems.length > 0 || affectsCalls || isBlind) && problems.every(isSeen)
    return now.isBlind || problems.length === 0 || problems.some(isSeen)
  })
  const incidents = state.incidents.map((one) => (one === taken ? { ...one, schedule: profile } : one))
  return { ...state, incidents }
}

const judged = (
  before: AlertState,
  watched: Watched,
  report: Report,
  verdict = report.verdict,
): Transition => {
  const { profile } = watched
  const isFirst = profile === watched.profiles[0]
  const incident = incidentOf(before, profile)
  const suspicion = before.suspicions.find((one) => one.profile === profile)
  const open = incident?.condition ?? null
  const others = conditionsOfOthers(before, watched)
  const share = shareOf(report, { own: open, others, failsSoon: isFirst ? null : watched.failsSoon })
  const condition = isFirst ? share.condition : withHiddenProblems(share.condition, open, report)
  const known = [...(open?.problems ?? []), ...(incident?.waived ?? [])]
  const recent = isFirst ? trackOutages(before.recent ?? [], condition, report) : (before.recent ?? [])
  const state = {
    ...before,
    checkedAt: isFirst ? report.run.endedAt : before.checkedAt,
    suspicions: before.suspicions.filter((one) => one.profile !== profile),
    recent: recent.length === 0 ? undefined : recent,
  }
  const waived = waivedProblems(report).filter((key) => known.includes(key))
  const change = changeOf(incident, condition, waived, report)
  if (change === null || (isFirst && change !== 'waived' && open !== null && isLull(open, condition, recent)))
    return { state, alerts: [] }
  const since = suspicion?.since ?? report.run.endedAt
  const suspected = (kept: AlertCondition): Transition => ({
    state: { ...state, suspicions: [...state.suspicions, { profile, since, condition: kept }] },
    alerts: [],
  })
  const checksAgainSoon = (isFirst || profile === earlyWarnings) && watched.failsSoon !== null
  if (
    checksAgainSoon &&
    condition !== null &&
    needsSecondCheck({ change, condition, incident, suspicion, report })
  )
    return suspected(condition)
  if (open !== null && staysOpen(open, { change, condition, suspicion, report })) return suspected(open)
  const told = open === null ? others : [open, ...others]
  const news = alertContentOf(watched.cluster, share.report, waived, {
    keys: share.condition === null ? problemsIn(report.findings) : told.flatMap(keysOf),
    stoppedPartitions: Math.max(0, ...told.map(({ stoppedPartitions }) => stoppedPartitions)),
  })
  const content = withUnrecovered(news, report, { ...watched, reported: open, recent: before.recent ?? [] })
  const fix = condition === null ? null : content.fix
  return reported(state, watched, { change, condition, waived, content: { ...content, fix, verdict }, since })
}

/** Reports that a check has ended with an error instead of a report. For a frequent schedule, `whenOutdated` does that. */
export const whenFailed = (
  state: AlertState,
  watched: Watched,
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
  return reported(state, watched, {
    change: incident === undefined ? 'opened' : 'worse',
    condition: { ...open, problems: [...open.problems, `error ${watched.profile}`] },
    waived: incident?.waived ?? [],
    content: contentWithoutRun(text, now),
    since: now,
  })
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
        answer: `${last.cluster} is no longer checked with the profile ${scheduleOf(incident) === earlyWarnings ? last.profile : scheduleOf(incident)}`,
        effect: 'It is unknown whether the problem has ended.',
        fix: null,
      }
      const end = { status: 'resolved', change: 'unwatched', severity: last.severity } as const
      const subject = { ...last, url: dashboardOf(last) }
      return { last: alertAfter(last, subject, end, contentWithoutRun(text, now, last.checkedAt)), peak }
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

/** The profile whose checks continue an incident. */
export const scheduleOf = ({ schedule, last }: Incident): string => schedule ?? last.profile

/** What other schedules report, and what the most frequent one is about to. */
const conditionsOfOthers = (
  state: AlertState,
  { profile, profiles: [first] }: Watched,
): readonly AlertCondition[] =>
  [
    ...state.incidents.filter((incident) => scheduleOf(incident) !== profile),
    ...state.suspicions.filter((one) => one.profile === first && first !== profile),
  ].flatMap(({ condition }) => condition ?? [])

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
}

/** During a rolling restart, a single check can fail. So only outages, and what the next check cannot show, are reported at once. */
const needsSecondCheck = ({ change, condition, incident, suspicion, report }: Sighting): boolean => {
  const before = incident?.condition ?? null
  if (suspicion !== undefined || change === 'waived' || before?.isBlind === true || failsByChange(report))
    return false
  // If only one address is known, its node may be the one that restarts.
  if (condition.isBlind) return report.run.addresses.length === 1
  return before === null ? !condition.affectsCalls : compareImpact(condition, before) === 0
}

/** A run without calls ends no outage, unless it is the second that does not examine services at all. New problems are still sent. */
const staysOpen = (
  open: AlertCondition,
  {
    change,
    condition,
    suspicion,
    report,
  }: Pick<Sighting, 'change' | 'suspicion' | 'report'> & Pick<Incident, 'condition'>,
): boolean => {
  const why = whyOverlooked(report, open)
  if (why === null || change === 'worse') return false
  const hasNews = condition !== null && keysOf(condition).some((key) => !keysOf(open).includes(key))
  return !hasNews && (why === 'unread' || suspicion === undefined)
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
  const [profile = ''] = watched.profile === earlyWarnings ? watched.profiles : [watched.profile]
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
