import { type ClusterState, nodeName, type NodeState } from '@restate-preflight/core'
import { isCounted, isHiddenByWaiver, formatUtcSecond, standingOf } from '@restate-preflight/core/host'
import { outagesInReport, type Report, type StatusReport, type Verdict } from '@restate-preflight/engine'
import { type Headline, headlineOf, shortAnswerOf } from '@restate-preflight/reporters'
import type { LiveCluster } from './live.ts'
import { withoutEnded } from './open-problems.ts'

/** What health endpoints and lists show about a cluster. */
export interface ClusterSummary {
  /** Its name in the configuration. */
  readonly name: string
  /** What the dashboard calls it. */
  readonly title: string
  /** Whether the last check passed the gate and is recent. */
  readonly healthy: boolean
  /** Null until the first check ends. */
  readonly verdict: Verdict | null
  /** The verdict for people, for example `5 of 8 partitions are stalled because n1 (N2) hangs`. */
  readonly answer: string
  /** Whether the last check that ended is too old, because checks fail or hang. */
  readonly outdated: boolean
  /** Whether a check that has not finished has found nodes in another state. Then `answer` shows this, not the last verdict. */
  readonly changing: boolean
  readonly state: ClusterState | null
  readonly nodes: readonly { readonly id: string; readonly name: string | null; readonly state: NodeState }[]
  /** Number of outages in the last check, also those that do not fail its gate. */
  readonly outages: number
  /** Number of findings that count. */
  readonly findings: number
  /** Number of findings that would count without their waivers. */
  readonly waived: number
  /** Number of findings that the profile shows, but does not count. */
  readonly advisory: number
  readonly checkedAt: string | null
  /** The last results of its less frequent schedules. They do not affect `healthy`. */
  readonly others: readonly OtherResult[]
}

interface OtherResult {
  readonly profile: string
  readonly passed: boolean
  /** Whether it failed for a reason of its own, which no later check has seen end, and nodes have not changed their state since. */
  readonly needsAttention: boolean
  readonly verdict: Verdict
  readonly answer: string
  readonly run: string
  readonly checkedAt: string
}

/** `maxAgeMs` is the age from which a result is outdated, because checks no longer end. */
export const summaryOf = (
  { name, status, report, others }: LiveCluster,
  maxAgeMs: number,
  now: number,
): ClusterSummary => {
  const checkedAt = report?.run.endedAt ?? null
  const isOutdated = checkedAt !== null && now - Date.parse(checkedAt) > maxAgeMs
  const change = isOutdated ? null : changeSince(report, status)
  return {
    name,
    title: titleOf(name, report),
    healthy: report !== null && report.gate.passed && !isOutdated,
    verdict: report?.verdict ?? null,
    answer:
      report === null
        ? 'not checked yet'
        : isOutdated
          ? `not checked since ${formatUtcSecond(checkedAt)}`
          : (change ?? shortAnswerOf(report)),
    outdated: isOutdated,
    changing: change !== null,
    state: status?.cluster.lifecycle.state ?? null,
    nodes: (status?.cluster.nodes ?? []).map(({ id, name, state }) => ({ id, name, state })),
    outages: report === null ? 0 : outagesInReport(report).length,
    findings: report?.findings.filter(isCounted).length ?? 0,
    waived: report?.findings.filter(isHiddenByWaiver).length ?? 0,
    advisory: report?.findings.filter((finding) => standingOf(finding) === 'advisory').length ?? 0,
    checkedAt,
    others: others.map((other) => summarizeOther(other, report)),
  }
}

const summarizeOther = (other: Report, report: Report | null): OtherResult => {
  const { gate, verdict, run } = other
  const open = gate.passed ? null : report === null ? other : withoutEnded(other, report)
  const answer = shortAnswerOf(open ?? other)
  const isOwn = report === null || (answer !== shortAnswerOf(report) && changeSince(other, report) === null)
  return {
    profile: run.profile,
    passed: gate.passed,
    needsAttention: open !== null && isOwn,
    verdict,
    answer,
    run: run.id,
    checkedAt: run.endedAt,
  }
}

/** What is different in the newer state, if nodes have changed. The findings of the report may contradict it. */
const changeSince = (report: Report | null, status: StatusReport | null): string | null => {
  if (report === null || status === null) return null
  const earlier = new Map(report.cluster.nodes.map(({ id, state }) => [id, state]))
  const [first, ...others] = status.cluster.nodes.filter(({ id, state }) => earlier.get(id) !== state)
  if (first === undefined) return null
  const change =
    others.length === 0
      ? `${nodeName(first)} is now ${first.state}`
      : `${others.length + 1} nodes have changed their state`
  return `${status.cluster.impact.problem ?? change} (check not finished)`
}

/** The headline of a report with the title of the cluster. */
export const namedHeadline = (name: string, report: Report): Headline =>
  headlineOf(report, titleOf(name, report))

/** The configured name, because several clusters may have the same own name. Without a configuration, the own name. */
const titleOf = (name: string, report: Report | null): string =>
  report?.run.cluster === null ? (report.cluster.name ?? name) : name
