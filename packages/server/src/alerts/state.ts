import { createHash } from 'node:crypto'
import type { Finding, Severity } from '@restate-preflight/core'
import type { Problem } from '@restate-preflight/history'
import type { Alert, AlertSubject } from './alert.ts'
import type { AlertCondition } from './condition.ts'
import type { IncidentTimes } from './incident-times.ts'
import type { RecentOutage } from './relapses.ts'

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
  /** Missing in incidents that earlier releases have stored, until the next run. */
  readonly times?: IncidentTimes
}

export interface Suspicion {
  readonly profile: string
  /** Missing in suspicions that earlier releases have stored. */
  readonly problems?: readonly Problem[]
  readonly condition: AlertCondition
}

/** The next state of a cluster, and the alerts about the difference. */
export interface Transition {
  readonly state: AlertState
  readonly alerts: readonly Pick<Incident, 'last' | 'peak'>[]
}

/** A schedule of a cluster. */
export interface WatchedSchedule extends AlertSubject {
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

/** An ID that depends only on what it identifies. */
export const stableId = (...parts: readonly string[]): string =>
  createHash('sha256').update(parts.join('\n')).digest('hex').slice(0, 16)

export const incidentOf = ({ incidents }: AlertState, profile: string): Incident | undefined =>
  incidents.find((incident) => findIncidentSchedule(incident) === profile)

/** The profile whose checks continue an incident. */
export const findIncidentSchedule = ({ schedule, last }: Incident): string => schedule ?? last.profile
