import type { Finding, Severity } from '@restate-preflight/core'
import { compareSeverity, isCounted, isHiddenByWaiver, worstSeverity } from '@restate-preflight/core/host'
import {
  hasReadCalls,
  isServiceOutage,
  outageKey,
  outagesInReport,
  type Report,
} from '@restate-preflight/engine'

/** What is wrong with a cluster, reduced to what alerts compare. Texts are left out, because they contain times and counters. */
export interface AlertCondition {
  readonly severity: Severity
  /** Whether nothing is known about the cluster, because no node answers or no check ends. */
  readonly isBlind: boolean
  readonly affectsCalls: boolean
  readonly stoppedPartitions: number
  /** The keys of the outages: see `outageKey`. Missing in conditions that earlier versions have stored. */
  readonly outages?: readonly string[]
  /** The handlers among them. Missing in conditions that earlier versions have stored. */
  readonly handlers?: readonly { readonly key: string; readonly service: string; readonly handler: string }[]
  /** The findings that fail the gate, sorted: see `problemsIn`. */
  readonly problems: readonly string[]
  /** The titles of those that end in the same way after a repair and after the retention of their calls. Missing if there are none. */
  readonly expiring?: readonly string[]
  /** The titles of those that report a change, which the next run no longer sees. Missing if there are none. */
  readonly events?: readonly string[]
}

/** Null if the gate passes. */
export const alertConditionOf = (report: Report): AlertCondition | null => {
  if (report.gate.passed) return null
  const { impact, lifecycle } = report.cluster
  const failing = failingFindings(report)
  const expiring = failing.filter(({ canExpire }) => canExpire).map(({ summary }) => summary)
  const events = failing.filter(({ isEvent }) => isEvent).map(({ summary }) => summary)
  const isBlind = lifecycle.state === 'no-contact' && impact.problem !== null
  return {
    severity:
      impact.problem === null
        ? (worstSeverity(failing.map(({ severity }) => severity)) ?? 'medium')
        : 'critical',
    isBlind,
    affectsCalls: impact.problem !== null && !isBlind,
    stoppedPartitions: impact.stoppedPartitions,
    outages: [...new Set(outagesInReport(report).map(outageKey))],
    handlers: outagesInReport(report).flatMap((outage) => {
      const { service, handler } = outage
      return service === undefined || handler === undefined
        ? []
        : { key: outageKey(outage), service, handler }
    }),
    problems: problemsIn(failing),
    ...(expiring.length > 0 && { expiring }),
    ...(events.length > 0 && { events }),
  }
}

/** The findings that fail the gate. Rules such as `max-findings-low` do not name their checks. */
export const failingFindings = ({ gate, findings, verdict }: Report): readonly Finding[] => {
  const counted = verdict === 'failing' ? findings.filter(isCounted) : []
  const reasons = gate.reasons.filter(({ rule }) => rule === 'fail-on' || rule === 'restarts-allowed')
  const checks = reasons.flatMap((reason) => reason.checks)
  const isTooMany = (severity: Severity) =>
    gate.reasons.some(({ rule }) => rule === `max-findings-${severity}`)
  return counted.filter(
    ({ check, severity }) => checks.length === 0 || checks.includes(check) || isTooMany(severity),
  )
}

/**
 * One key for each check and node, for example `health/node-alive N2`. So a second node that fails is a new problem, but a partition that moves
 * is not.
 */
export const problemsIn = (findings: readonly Finding[]): readonly string[] => {
  const keys = findings.flatMap(({ check, key, targets }) => {
    const about = key === null ? check : `${check} #${key}`
    const nodes = targets.filter(({ kind }) => kind === 'node')
    return nodes.length === 0 ? [about] : nodes.map(({ id }) => `${about} ${id}`)
  })
  return [...new Set(keys)].toSorted()
}

/** The problems that only a waiver keeps from counting. */
export const waivedProblems = ({ findings }: Report): readonly string[] =>
  problemsIn(findings.filter(isHiddenByWaiver))

/** How a condition differs from the reported one; null if it does not. A problem is only gone if its check ran. */
export const changeBetween = (
  before: AlertCondition,
  now: AlertCondition,
  report: Report,
): 'worse' | 'better' | 'changed' | 'waived' | null => {
  if (now.isBlind) return before.isBlind ? null : 'worse'
  if (before.isBlind) return 'changed'
  const [known, current] = [
    [...before.problems, ...outagesBefore(before, now)],
    [...now.problems, ...(now.outages ?? [])],
  ]
  const added = current.filter((key) => !known.includes(key))
  const gone = known.filter((key) => !current.includes(key))
  const difference = compareImpact(now, before) || compareSeverity(now.severity, before.severity)
  if (difference > 0) return 'worse'
  if (difference === 0 && added.length > 0) return gone.length === 0 ? 'worse' : 'changed'
  if (difference === 0 && gone.length === 0) return null
  if (waivedProblems(report).some((key) => gone.includes(key))) return 'waived'
  const isKnown = report.verdict !== 'inconclusive' && gone.every((key) => wasChecked(key, report))
  return isKnown ? 'better' : 'changed'
}

/** Positive if more calls are affected now. An outage of the cluster itself weighs more than any number of broken handlers. */
export const compareImpact = (now: AlertCondition, before: AlertCondition): number => {
  const moreOutages = (ofServices: boolean) =>
    (now.outages ?? []).filter((key) => isServiceOutage(key) === ofServices).length -
    outagesBefore(before, now).filter((key) => isServiceOutage(key) === ofServices).length
  return now.stoppedPartitions - before.stoppedPartitions || moreOutages(false) || moreOutages(true)
}

/** An earlier version has only stored whether calls are affected. That is taken for the present outages, except for further handlers. */
const outagesBefore = ({ outages, affectsCalls }: AlertCondition, now: AlertCondition): readonly string[] => {
  if (outages !== undefined || !affectsCalls) return outages ?? []
  const same = (now.outages ?? []).filter((key, index) => index === 0 || !isServiceOutage(key))
  return same.length > 0 ? same : ['cluster']
}

/**
 * Why a run could not have seen all of a condition about services; null if it could. `unread`: the query of the calls has failed.
 * `unexamined`: services may no longer be checked at all.
 */
export const whyOverlooked = (
  report: Report,
  { outages = [], problems }: AlertCondition,
): 'unread' | 'unexamined' | null => {
  if (hasReadCalls(report)) return null
  if (report.scope?.services.status === 'not-examined')
    return outages.some(isServiceOutage) ? 'unexamined' : null
  return [...outages, ...problems].every((key) => wasChecked(key, report)) ? null : 'unread'
}

/** Whether a run could have shown the problem or the outage with this key. */
export const wasChecked = (problem: string, { checks, scope }: Report): boolean => {
  if (isServiceOutage(problem)) return hasReadCalls({ scope })
  const [id = ''] = problem.split(' ')
  const outcomes = checks.filter((check) => check.id === id).map(({ outcome }) => outcome)
  // Only the IDs of checks have a slash. The profile may no longer have the check.
  return (
    !id.includes('/') ||
    (outcomes.length > 0 && !outcomes.some((one) => one === 'unknown' || one === 'error'))
  )
}

/**
 * Whether the gate fails because of a check that compares with an earlier run, for example because a policy was lost. The next run may
 * pass, because it is compared with this one.
 */
export const failsByChange = (report: Report): boolean =>
  failingFindings(report).some(({ evidence }) =>
    // After a clock was set back, the earlier run has the later time.
    evidence.some(({ readAt }) => readAt < report.run.startedAt || readAt > report.run.endedAt),
  )

/** The condition of a cluster about which nothing is known. */
export const unknownCondition = (severity: Severity): AlertCondition => ({
  severity,
  isBlind: true,
  affectsCalls: false,
  stoppedPartitions: 0,
  outages: [],
  problems: [],
})
