/**
 * The problems of an incident, with the times and titles that the history has. If the history cannot be written, the reports stand in for it.
 * @packageDocumentation
 */

import { findLatest, isHiddenByWaiver } from '@restate-preflight/core/host'
import {
  hasReadCalls,
  isServiceOutage,
  outageKey,
  outagesInReport,
  type Report,
} from '@restate-preflight/engine'
import { noContactKey, type Problem, type ProblemRecord, subjectsOf } from '@restate-preflight/history'
import { measureUnion } from '../availability.ts'
import { type AlertCondition, failingFindings, problemsIn } from './condition.ts'

export interface IncidentTimes {
  /** The earliest first. */
  readonly problems: readonly Problem[]
  /** The duration of earlier problems that are no longer listed. */
  readonly omittedMs: number
}

export const noTimes: IncidentTimes = { problems: [], omittedMs: 0 }

/** A handler can relapse for days. */
const maxProblems = 100

/** The key of a time in which no result is known. The history has no such problem. */
const unknownKey = '(no result)'

/** The time without a result that an alert reports. */
export const describeUnknown = (title: string, since: string, now: string): Problem => ({
  kind: 'finding',
  key: unknownKey,
  title,
  since,
  lastSeenAt: now,
  until: null,
})

/** The problems of a condition that a run shows. `suspected` are those that the previous run showed. */
export const listShownProblems = (
  condition: AlertCondition,
  report: Report,
  record: ProblemRecord,
  suspected: readonly Problem[] = [],
): readonly Problem[] => {
  const now = report.run.endedAt
  const ongoing = new Map(record.problems.filter(isOngoing).map((one) => [one.key, one]))
  const describe = (kind: Problem['kind'], key: string, title: string, since: string | null): Problem =>
    ongoing.get(key) ?? { kind, key, title, since: since ?? now, lastSeenAt: now, until: null }
  const keepStart = (one: Problem): Problem => ({
    ...one,
    since: suspected.find(({ key }) => key === one.key)?.since ?? one.since,
  })
  // Nothing else is known about such a cluster.
  if (report.cluster.lifecycle.state === 'no-contact')
    return condition.isBlind ? [keepStart(describe('outage', noContactKey, 'no node answers', null))] : []
  const outages = outagesInReport(report)
    .filter((outage) => condition.outages?.includes(outageKey(outage)) ?? condition.affectsCalls)
    .map((outage) => describe('outage', outageKey(outage), outage.problem, outage.since))
  const findings = failingFindings(report)
    .filter((finding) => problemsIn([finding]).some((key) => condition.problems.includes(key)))
    .flatMap((finding) =>
      subjectsOf(finding)
        .map((key) => describe('finding', key, finding.summary, null))
        .filter(({ title }) => title !== '' || outages.length === 0)
        .map((one) => ({ ...one, title: one.title || finding.summary })),
    )
    // A finding that the previous run has let pass, for example with a lower severity, was no incident until now.
    .map((one) =>
      Date.parse(one.since) <= (record.previousRunAt ?? -Infinity) ? { ...one, since: now } : one,
    )
  const isUnknown = !condition.isBlind && !condition.affectsCalls && condition.problems.length === 0
  const unknown = isUnknown ? [describeUnknown('the check has no result', now, now)] : []
  return [...outages, ...findings, ...unknown].slice(0, maxProblems).map(keepStart)
}

/** Takes over what the history has learned about the problems that go on, from the runs of any profile. */
export const updateFromRecord = (times: IncidentTimes, record: ProblemRecord): IncidentTimes => {
  const recorded = Map.groupBy(record.problems, ({ key }) => key)
  const update = (problem: Problem): Problem => {
    const { key, lastSeenAt, title } = problem
    const same = recorded
      .get(key)
      ?.find(({ since, until }) => since <= lastSeenAt && (until === null || until > lastSeenAt))
    return same === undefined ? problem : { ...same, since: problem.since, title: same.title || title }
  }
  return { ...times, problems: times.problems.map((one) => (isOngoing(one) ? update(one) : one)) }
}

/** The times of an incident that an earlier release has opened: what the history has of it, or else the time since its start. */
export const restoreTimes = (
  { outages = [], problems, isBlind }: AlertCondition,
  {
    since,
    checkedAt,
    answer,
  }: { readonly since: string; readonly checkedAt: string; readonly answer: string },
  record: ProblemRecord,
): IncidentTimes => {
  const isOwn = ({ kind, key, title }: Problem): boolean =>
    kind === 'outage'
      ? outages.includes(key) || (isBlind && key === noContactKey)
      : title !== '' &&
        problems.includes(key.replace(/\/[^/ #]+(?=[ #]|$)(#?)/u, (_, hash) => (hash ? ' #' : '')))
  const own = record.problems.filter((one) => isOwn(one) && one.lastSeenAt >= since)
  const start = own[0]?.since ?? null
  if (start !== null && start <= checkedAt) return { ...noTimes, problems: own }
  const earlier = describeUnknown(answer, since, checkedAt)
  return { ...noTimes, problems: [{ ...earlier, until: start }, ...own] }
}

/** Adds the problems that a run shows, and ends those that it would have shown. */
export const followProblems = (
  times: IncidentTimes,
  shown: readonly Problem[],
  report: Report,
): IncidentTimes => {
  const now = report.run.endedAt
  const problems = times.problems.map((problem): Problem => {
    if (!isOngoing(problem)) return problem
    if (shown.some(({ key }) => key === problem.key)) return { ...problem, lastSeenAt: now }
    return isHidden(problem, report) ? problem : { ...problem, until: now }
  })
  return addProblems({ ...times, problems }, shown)
}

/** Adds problems, unless one with the same key goes on. */
export const addProblems = (times: IncidentTimes, shown: readonly Problem[]): IncidentTimes => {
  const distinct = [...new Map(shown.map((one) => [one.key, one])).values()]
  const added = distinct.filter(({ key }) => !times.problems.some((one) => one.key === key && isOngoing(one)))
  const kept = times.problems.filter(
    (one) => !added.some(({ key, since }) => key === one.key && since === one.since),
  )
  const all = [...kept, ...added].toSorted((a, b) => Date.parse(a.since) - Date.parse(b.since))
  const omitted = all.filter((one) => !isOngoing(one)).slice(0, Math.max(all.length - maxProblems, 0))
  if (omitted.length === 0) return { ...times, problems: all }
  const problems = all.filter((one) => !omitted.includes(one))
  const end = Math.max(...omitted.map(({ until }) => Date.parse(until ?? '')))
  return { problems, omittedMs: times.omittedMs + measure(all, 0, end) - measure(problems, 0, end) }
}

/** Ends all problems that go on, because their incident is no longer reported. */
export const endProblems = (times: IncidentTimes, now: string): IncidentTimes => ({
  ...times,
  problems: times.problems.map((one) => ({ ...one, until: one.until ?? now })),
})

/** The end of the last problem; null while one goes on. */
export const findEnd = ({ problems }: IncidentTimes): string | null =>
  problems.some(isOngoing) ? null : (findLatest(problems.flatMap(({ until }) => until ?? [])) ?? null)

/** How long an incident has had a problem. The time between a recovery and a relapse does not count. */
export const measureDuration = (
  { problems, omittedMs }: IncidentTimes,
  since: string,
  now: number,
): number => {
  const end = Math.max(now, ...problems.map(({ lastSeenAt, until }) => Date.parse(until ?? lastSeenAt)))
  return omittedMs + measure(problems, Date.parse(since), end)
}

const measure = (problems: readonly Problem[], from: number, to: number): number =>
  measureUnion(
    problems.map(({ since, until }) => ({
      since: Date.parse(since),
      until: until === null ? to : Date.parse(until),
    })),
    { since: from, until: to },
  )

const isOngoing = ({ until }: Problem): boolean => until === null

/** Whether a problem that fails no gate goes on: the run could not have shown it, or shows it with a waiver or under its cause. */
const isHidden = ({ kind, key }: Problem, report: Report): boolean => {
  if (key === unknownKey) return false
  if (report.cluster.lifecycle.state === 'no-contact') return true
  if (kind === 'outage')
    return (
      outagesInReport(report).map(outageKey).includes(key) || (isServiceOutage(key) && !hasReadCalls(report))
    )
  const outcome = report.checks.find(({ id }) => key.startsWith(`${id}/`))?.outcome
  const uncounted = report.findings.filter(
    (finding) => finding.causedBy !== null || isHiddenByWaiver(finding),
  )
  return outcome === 'unknown' || outcome === 'error' || uncounted.flatMap(subjectsOf).includes(key)
}
