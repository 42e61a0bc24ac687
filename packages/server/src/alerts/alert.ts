import type { Severity } from '@restate-preflight/core'
import type { Verdict } from '@restate-preflight/engine'
import { incidentPath } from '../paths.ts'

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
  /** The handlers whose outage is no longer reported, although no calls show a recovery. Missing if there are none. */
  readonly unrecovered?: readonly string[]
  /** The waivers that cover findings of the incident. */
  readonly waivers: readonly AlertWaiver[]
  /** The first step of the advice. */
  readonly fix: string | null
  /** The start of the incident. */
  readonly since: string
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
  durationSeconds: Math.max(Math.round((Date.parse(content.changedAt) - Date.parse(last.since)) / 1_000), 0),
  link: url + incidentPath(last.incident),
})
