import { outageKey, outagesInReport, type Report } from '@restate-preflight/engine'
import type { Problem, ProblemRecord } from '@restate-preflight/history'
import type { AlertChange } from './alert.ts'
import { announce, impliedSchedules } from './announce.ts'
import {
  changeBetween,
  compareImpact,
  type AlertCondition,
  alertConditionOf,
  failsByChange,
  problemsIn,
  unknownCondition,
  waivedProblems,
  whyOverlooked,
} from './condition.ts'
import { alertContentOf } from './content.ts'
import { earlyWarnings, gateOnWarnings } from './early-warnings.ts'
import {
  followProblems,
  listShownProblems,
  noTimes,
  restoreTimes,
  updateFromRecord,
} from './incident-times.ts'
import { isLull, type RecentOutage, trackOutages } from './relapses.ts'
import { listReportedKeys, shareOf, withHiddenProblems } from './share.ts'
import {
  type AlertState,
  type Incident,
  incidentOf,
  findIncidentSchedule,
  type Suspicion,
  type Transition,
  type WatchedSchedule,
} from './state.ts'
import { withUnrecovered } from './unrecovered.ts'
import {
  areServicesApart,
  areServicesHidden,
  hasClusterProblem,
  isUnrelated,
  selectPart,
  servicesSchedule,
  setServicesAside,
} from './unrelated.ts'
import { onlyProfiles } from './without-run.ts'

/** A run, of which each schedule judges a part. */
interface Run {
  readonly whole: Report
  readonly record: ProblemRecord
  /** The recent outages before it. */
  readonly recent: readonly RecentOutage[]
}

const noRecord: ProblemRecord = { problems: [], previousRunAt: null }

/** Decides what a check changes. The same input gives the same alerts with the same IDs. `record` is missing if the run could not be recorded. */
export const afterRun = (
  stored: AlertState,
  watched: WatchedSchedule,
  report: Report,
  record = noRecord,
): Transition => {
  const before = {
    ...stored,
    incidents: stored.incidents.map((incident) => updateIncident(incident, record)),
  }
  const run = { whole: report, record, recent: before.recent ?? [] }
  if (watched.profile !== watched.profiles[0]) return judged(before, watched, report, run)
  const profiles = [...watched.profiles, ...impliedSchedules]
  const recent = trackOutages(run.recent, alertConditionOf(report), report)
  const checked = {
    ...before,
    checkedAt: report.run.endedAt,
    recent: recent.length === 0 ? undefined : recent,
  }
  const next = judgeParts(takenOver(checked, { ...watched, profiles }, report), watched, run)
  // Only now is it known that this schedule does not continue the incidents of removed ones.
  const closed = onlyProfiles(next.state, profiles, report.run.endedAt)
  const warnings = gateOnWarnings(report)
  const warned = warnings && judged(closed.state, { ...watched, profile: earlyWarnings }, warnings, run)
  return {
    state: (warned ?? closed).state,
    alerts: [...closed.alerts, ...next.alerts, ...(warned?.alerts ?? [])],
  }
}

/** An outage can grow without an alert. The title of its incident then grows with it. */
const updateIncident = (incident: Incident, record: ProblemRecord): Incident => {
  const { last, waived } = incident
  const condition = incident.condition ?? {
    ...unknownCondition(last.severity),
    isBlind: false,
    problems: waived,
  }
  const before = incident.times ?? restoreTimes(condition, last, record)
  const times = updateFromRecord(before, record)
  let problem = last.problem ?? last.answer
  for (const [index, { title }] of before.problems.entries())
    problem = problem.replace(title, () => times.problems[index]?.title ?? title)
  return { ...incident, last: { ...last, problem }, times }
}

/** Judges a run of the first schedule, with its services apart if their problems have an incident of their own. */
const judgeParts = (before: AlertState, watched: WatchedSchedule, run: Run): Transition => {
  const { whole } = run
  const state = hasClusterProblem(whole) ? setServicesAside(before, watched.profile) : before
  if (!areServicesApart(state, watched.profile, whole)) {
    const suspicions = state.suspicions.filter(({ profile }) => profile !== servicesSchedule)
    return judged({ ...state, suspicions }, watched, whole, run)
  }
  const ofCluster = judged(state, watched, selectPart(whole, 'cluster'), run)
  if (areServicesHidden(whole)) return ofCluster
  const services = { ...watched, profile: servicesSchedule }
  const ofServices = judged(ofCluster.state, services, selectPart(whole, 'services'), run)
  return { state: ofServices.state, alerts: [...ofCluster.alerts, ...ofServices.alerts] }
}

/**
 * The most frequent schedule continues the incident of another one if it sees the same problem, because it sees its end sooner. An incident
 * with further problems stays with the schedule that can see those.
 */
const takenOver = (
  state: AlertState,
  { profile, profiles, failsSoon }: WatchedSchedule,
  report: Report,
): AlertState => {
  const now = alertConditionOf(report)
  if (now === null || incidentOf(state, profile) !== undefined) return state
  const isSeen = (key: string) => now.problems.includes(key)
  const taken = state.incidents.find((incident) => {
    if (findIncidentSchedule(incident) === servicesSchedule) return false
    const { problems = [], affectsCalls = false, isBlind = false } = incident.condition ?? {}
    const isScheduled = profiles.includes(findIncidentSchedule(incident))
    if ((affectsCalls || isBlind) && (failsSoon !== null || !isScheduled)) return true
    if (isScheduled) return (problems.length > 0 || affectsCalls || isBlind) && problems.every(isSeen)
    return now.isBlind || problems.length === 0 || problems.some(isSeen)
  })
  const incidents = state.incidents.map((one) => (one === taken ? { ...one, schedule: profile } : one))
  return { ...state, incidents }
}

const judged = (before: AlertState, watched: WatchedSchedule, report: Report, run: Run): Transition => {
  const { profile } = watched
  const { whole, record } = run
  const isFirst = profile === watched.profiles[0] || profile === servicesSchedule
  const incident = incidentOf(before, profile)
  const suspicion = before.suspicions.find((one) => one.profile === profile)
  const open = incident?.condition ?? null
  const others = conditionsOfOthers(before, watched)
  const share = shareOf(report, { own: open, others, failsSoon: isFirst ? null : watched.failsSoon })
  const condition = isFirst ? share.condition : withHiddenProblems(share.condition, open, report)
  const known = [...(open?.problems ?? []), ...(incident?.waived ?? [])]
  const waived = waivedProblems(report).filter((key) => known.includes(key))
  const reportedProblems = open === null ? [] : listShownProblems(open, report, record)
  const times = followProblems(incident?.times ?? noTimes, reportedProblems, whole)
  const state = {
    ...before,
    incidents: before.incidents.map((one) => (one === incident ? { ...one, times } : one)),
    suspicions: before.suspicions.filter((one) => one !== suspicion),
  }
  const send = (change: AlertChange, next: AlertCondition | null, shown: readonly Problem[]): Transition => {
    const told = open === null ? others : [open, ...others]
    // The end of one incident must not say that a cluster with another one works.
    const described = next !== null || profile === earlyWarnings ? share.report : whole
    const news = alertContentOf(watched.cluster, described, waived, {
      keys:
        next === null || share.condition === null
          ? problemsIn(described.findings)
          : told.flatMap(listReportedKeys),
      stoppedPartitions: Math.max(0, ...told.map(({ stoppedPartitions }) => stoppedPartitions)),
    })
    const content = withUnrecovered(news, described, { ...watched, reported: open, recent: run.recent })
    return announce(state, watched, {
      change,
      condition: next,
      waived,
      content: { ...content, fix: next === null ? null : content.fix, verdict: whole.verdict },
      times: followProblems(times, [...reportedProblems, ...shown], whole),
    })
  }

  const change = changeOf(incident, condition, waived, report)
  const isHeld =
    isFirst && change !== 'waived' && open !== null && isLull(open, condition, state.recent ?? [])
  if (change === null || isHeld) return { state, alerts: [] }
  if (
    incident !== undefined &&
    condition !== null &&
    isUnrelated(incident, condition, report, suspicion !== undefined)
  ) {
    // The receivers already have the end of a waived incident.
    const alerts = open === null ? [] : send('resolved', null, []).alerts
    const incidents = before.incidents.filter((one) => one !== incident)
    const next = judged({ ...before, incidents }, watched, report, run)
    return { state: next.state, alerts: [...alerts, ...next.alerts] }
  }
  const problems = condition === null ? [] : listShownProblems(condition, report, record, suspicion?.problems)
  const suspected = (kept: AlertCondition): Transition => ({
    state: { ...state, suspicions: [...state.suspicions, { profile, problems, condition: kept }] },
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
  return send(change, condition, problems)
}

/** What other schedules report, and what the most frequent one is about to. */
const conditionsOfOthers = (
  state: AlertState,
  { profile, profiles: [first] }: WatchedSchedule,
): readonly AlertCondition[] =>
  [
    ...state.incidents.filter((incident) => findIncidentSchedule(incident) !== profile),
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
  const added = outagesInReport(report).filter(
    (outage) => before?.outages?.includes(outageKey(outage)) !== true,
  )
  // Such an outage can still be a short one that does not count. It has neither its error nor its advice yet.
  if (added.length > 0 && added.every(({ isUnconfirmed }) => isUnconfirmed)) return true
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
  const hasNews =
    condition !== null && listReportedKeys(condition).some((key) => !listReportedKeys(open).includes(key))
  return !hasNews && (why === 'unread' || suspicion === undefined)
}
