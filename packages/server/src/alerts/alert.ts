import type { Severity } from '@restate-preflight/core'
import { elapsedToSecond } from '@restate-preflight/core/host'
import type { Verdict } from '@restate-preflight/engine'
import type { Problem } from '@restate-preflight/history'
import { isEndUncertain } from '@restate-preflight/reporters/page'
import { incidentPath } from '../paths.ts'
import { findEnd, type IncidentTimes, measureDuration } from './incident-times.ts'

/** A change of an incident, as it is stored and as `format: json` sends it. Fields are only added. */
export interface Alert {
  /** A repeated message has the same ID. */
  readonly id: string
  /** The same in all alerts of an incident. */
  readonly incident: string
  /** Counts the alerts of the incident, from 1. */
  readonly revision: number
  /** The name in the configuration. */
  readonly cluster: string
  /** The profile that has opened the incident. */
  readonly profile: string
  /** `resolved` if the gate passes again, or the early warnings have ended. */
  readonly status: 'firing' | 'resolved'
  readonly change: AlertChange
  /** If the status is `resolved`, the last severity of the incident. */
  readonly severity: Severity
  /** Null in the first alert of an incident. */
  readonly previousSeverity: Severity | null
  readonly verdict: Verdict
  readonly answer: string
  /** The answer when the incident was at its worst. Missing in alerts of earlier releases. */
  readonly problem?: string
  readonly effect: string
  /** The new findings first. */
  readonly findings: readonly AlertFinding[]
  /** The handlers whose outage is no longer reported, although no calls show a recovery. Empty if a change is no longer reported, and otherwise missing. */
  readonly unrecovered?: readonly string[]
  /** The waivers that cover findings of the incident. */
  readonly waivers: readonly AlertWaiver[]
  /** The first step of the advice. */
  readonly fix: string | null
  /** The start of the incident, which is that of its first problem. */
  readonly since: string
  /** The end of its last problem, which can be long before `changedAt`. Missing while a problem goes on, and in alerts of earlier releases. */
  readonly endedAt?: string
  /** Its outages and findings with their own times, the earliest first. Missing in alerts of earlier releases. */
  readonly problems?: readonly Problem[]
  /** How long it has had a problem, without the times between a recovery and a relapse. */
  readonly durationSeconds: number
  /** The time of this change. */
  readonly changedAt: string
  /** The end of the last check. */
  readonly checkedAt: string
  /** The ID of the run that showed the change; null if no run did. */
  readonly run: string | null
  /** The page of the incident in the dashboard. In alerts of earlier releases, the page of the cluster. */
  readonly link: string
}

/** `changed`: neither worse nor better, or it is unknown which. `unwatched`: the cluster or its schedule was removed from the configuration. */
export type AlertChange = 'opened' | 'worse' | 'better' | 'changed' | 'waived' | 'resolved' | 'unwatched'

export interface AlertFinding {
  readonly check: string
  /** The ID of its message. Missing in alerts of earlier releases. */
  readonly message?: string
  readonly severity: Severity
  readonly summary: string
  /** What was found, such as the error of a call, in at most 300 characters. Missing in alerts of earlier releases. */
  readonly details?: string
  /** The first step of its advice. Missing in alerts of earlier releases, as is `isNew`. */
  readonly fix?: string | null
  /** Whether this alert is the first to report it. */
  readonly isNew?: boolean
}

export interface AlertWaiver {
  readonly id: string
  readonly owner: string | null
  readonly reason: string
  readonly expiresAt: string
  /** The summary of a finding that it covers. */
  readonly finding: string
}

/** What an alert reports, without its place in an incident. */
export type AlertContent = Pick<
  Alert,
  | 'verdict'
  | 'answer'
  | 'effect'
  | 'findings'
  | 'unrecovered'
  | 'waivers'
  | 'fix'
  | 'changedAt'
  | 'checkedAt'
  | 'run'
>

/** What an incident is about. */
export interface AlertSubject extends Pick<Alert, 'cluster' | 'profile'> {
  /** The address of the dashboard, without a slash at its end. */
  readonly url: string
}

/** The address of the dashboard that an alert links to. */
export const dashboardOf = ({ link }: Alert): string => link.replace(/\/(?:incidents|clusters)\/[^/]*$/u, '')

/** The word for the change in chat, log and dashboard. */
export const changeWordOf = ({ change, unrecovered }: Alert): string =>
  change === 'resolved' && unrecovered !== undefined ? 'Closed' : changeWords[change]

const changeWords: Readonly<Record<AlertChange, string>> = {
  opened: 'Alert',
  worse: 'Worse',
  better: 'Better',
  changed: 'Changed',
  waived: 'Waived',
  resolved: 'Resolved',
  unwatched: 'Closed',
}

/** The first line of an alert. That of a resolved incident names the problem. */
export const titleOf = ({ change, answer, problem }: Alert): string =>
  change === 'resolved' ? (problem ?? answer) : answer

/** The start of an incident, or its last alert. */
export type Predecessor = Pick<Alert, 'incident' | 'revision' | 'since' | 'problem'> & {
  readonly answer?: string
  readonly severity: Severity | null
}

/** The next alert of an incident. */
export const alertAfter = (
  last: Predecessor,
  { cluster, profile, url }: AlertSubject,
  state: Pick<Alert, 'status' | 'change' | 'severity' | 'problem'>,
  content: AlertContent,
  times?: IncidentTimes,
): Alert => ({
  id: `${last.incident}-${last.revision + 1}`,
  incident: last.incident,
  revision: last.revision + 1,
  cluster,
  profile,
  ...state,
  previousSeverity: last.severity,
  ...content,
  problem: state.problem ?? last.problem ?? last.answer ?? content.answer,
  since: last.since,
  ...describeTimes(last.since, content.changedAt, times),
  link: url + incidentPath(last.incident),
})

const describeTimes = (
  since: string,
  now: string,
  times: IncidentTimes | undefined,
): Pick<Alert, 'endedAt' | 'problems' | 'durationSeconds'> => {
  const ms =
    times === undefined ? Date.parse(now) - Date.parse(since) : measureDuration(times, since, Date.parse(now))
  const endedAt = times && findEnd(times)
  return {
    ...(endedAt != null && { endedAt }),
    ...(times && { problems: times.problems }),
    durationSeconds: Math.max(Math.round(ms / 1_000), 0),
  }
}

/** `2 min 46 s`, or `at most 3 h` if no check was made for a long time before the one that showed the end. */
export const describeDuration = ({
  durationSeconds,
  endedAt,
  problems = [],
}: Pick<Alert, 'durationSeconds' | 'endedAt' | 'problems'>): string => {
  const last = problems.filter(({ until }) => until === endedAt)
  const isUpperBound = last.length > 0 && last.every(isEndUncertain)
  return `${isUpperBound ? 'at most ' : ''}${elapsedToSecond(durationSeconds * 1_000)}`
}
