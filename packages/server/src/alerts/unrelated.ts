/**
 * Which problems share an incident. Problems of services are kept apart from those of the cluster, unless they begin together or during
 * an outage of the cluster. While both go on, the services count as one more schedule, which runs with the first one.
 * @packageDocumentation
 */

import { isBuiltinServiceCheck } from '@restate-preflight/core/host'
import { hasReadCalls, isServiceOutage, outagesInReport, type Report } from '@restate-preflight/engine'
import { withoutOutages } from '../open-problems.ts'
import {
  type AlertCondition,
  alertConditionOf,
  failingFindings,
  wasChecked,
  waivedProblems,
} from './condition.ts'
import { findEnd } from './incident-times.ts'
import { listReportedKeys } from './share.ts'
import { type AlertState, type Incident, incidentOf } from './state.ts'

/** The name of that schedule in the stored state. Alerts have the profile of the run instead. */
export const servicesSchedule = '(services)'

/** Moves an incident that is only about services to that schedule, so that the first one can open another incident. */
export const setServicesAside = (state: AlertState, profile: string): AlertState => {
  const own = incidentOf(state, profile)
  const keys = own === undefined ? [] : listKeys(own)
  if (keys.length === 0 || !keys.every(isOfServices) || incidentOf(state, servicesSchedule) !== undefined)
    return state
  const incidents = state.incidents.map((one) => (one === own ? { ...one, schedule: servicesSchedule } : one))
  return { ...state, incidents }
}

/** Whether a run of the first schedule has found a problem that is not about services. */
export const hasClusterProblem = (report: Report): boolean => {
  const condition = alertConditionOf(selectPart(report, 'cluster'))
  return condition !== null && listReportedKeys(condition).length > 0
}

/** Whether the problems of services in a run belong to an incident of their own. */
export const areServicesApart = (state: AlertState, profile: string, report: Report): boolean => {
  if (incidentOf(state, servicesSchedule) !== undefined) return true
  const own = incidentOf(state, profile)
  const keys = own === undefined ? [] : listKeys(own)
  if (keys.length === 0 || keys.some(isOfServices) || hasClusterOutage(own?.condition ?? null)) return false
  const outages = outagesInReport(report)
  const hasProblem =
    failingFindings(report).some(({ check }) => isOfServices(check)) ||
    outages.some(({ isUnconfirmed }) => isUnconfirmed)
  return hasProblem && outages.every(isServiceOutage)
}

/** Whether an outage of the cluster keeps a run from seeing the calls. */
export const areServicesHidden = (report: Report): boolean =>
  !hasReadCalls(report) &&
  (report.cluster.lifecycle.state === 'no-contact' || !outagesInReport(report).every(isServiceOutage))

/** A report with the findings and outages of one part. Its gate only fails because of these. */
export const selectPart = (report: Report, part: 'services' | 'cluster'): Report => {
  const { gate, cluster, verdict } = report
  const isOwn = (key: string): boolean => isOfServices(key) === (part === 'services')
  const findings = report.findings.filter(({ check }) => isOwn(check))
  const outages = outagesInReport(report).filter(({ kind }) => isOwn(kind))
  const unknown = gate.reasons
    .filter(({ rule }) => rule !== 'waivers' && rule !== 'advisory')
    .flatMap(({ checks }) => checks)
  const unknownPart = unknown.length > 0 && unknown.every(isOfServices) ? 'services' : 'cluster'
  const isExcused =
    part === 'services' && findings.some(({ advisory, waiver }) => advisory === true || waiver !== null)
  const fails =
    failingFindings(report).some(({ check }) => isOwn(check)) ||
    (verdict === 'inconclusive' && unknownPart === part) ||
    (outages.length > 0 && !isExcused)
  const own = { ...report, findings, gate: { ...gate, passed: gate.passed || !fails } }
  const [first] = outages
  if (first === undefined) return outagesInReport(report).length === 0 ? own : withoutOutages(own)
  const { problem, effect, nodes } = first
  const impact =
    first === outagesInReport(report)[0] ? cluster.impact : { problem, effect, nodes, stoppedPartitions: 0 }
  return { ...own, cluster: { ...cluster, outages, impact } }
}

/**
 * Whether the problems of an incident are over, and those of a run have nothing to do with them. Whatever directly follows an outage of
 * the cluster can be its consequence.
 */
export const isUnrelated = (
  incident: Incident,
  now: AlertCondition,
  report: Report,
  isSuspected: boolean,
): boolean => {
  const [before, current] = [listKeys(incident), listReportedKeys(now)]
  const shared = before.filter((key) => current.includes(key))
  if (before.length === 0 || current.length === 0) return false
  if (incident.condition === null) return shared.length === 0
  const end = incident.times === undefined ? null : findEnd(incident.times)
  // Only a relapse continues an incident whose end waits to be sent. The handlers of a service share their finding.
  if (end !== null && end < report.run.endedAt && !isSuspected && incident.condition.affectsCalls)
    return !shared.some(isServiceOutage)
  if (shared.length > 0) return false
  if (now.isBlind || hasClusterOutage(incident.condition)) return false
  const waived = waivedProblems(report)
  const subjects = current.flatMap(findSubject)
  return before.every(
    (key) =>
      wasChecked(key, report) &&
      !waived.includes(key) &&
      !findSubject(key).some((one) => subjects.includes(one)),
  )
}

const listKeys = ({ condition, waived }: Incident): readonly string[] =>
  condition === null ? waived : listReportedKeys(condition)

/** For the key of a problem or an outage, and for the ID of a check. */
const isOfServices = (key: string): boolean => isServiceOutage(key) || isBuiltinServiceCheck(key)

/** Earlier releases have only stored whether calls are affected. */
const hasClusterOutage = (condition: AlertCondition | null): boolean =>
  condition !== null &&
  (condition.isBlind || !(condition.outages?.every(isServiceOutage) ?? !condition.affectsCalls))

/** The node or the service in the key of a problem or an outage. */
const findSubject = (key: string): readonly string[] => {
  const service = isBuiltinServiceCheck(key) ? /^\S+ #([^/]+)/u : /^handler ([^/]+)/u
  return (/ (N\d+)$/u.exec(key) ?? service.exec(key))?.slice(1) ?? []
}
