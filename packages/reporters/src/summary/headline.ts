import { counted, type Finding, list } from '@restate-preflight/core'
import { isBuiltinServiceCheck, isCounted, isCustomCheck } from '@restate-preflight/core/host'
import {
  historyFailureTexts,
  isServiceOutage,
  outagesInReport,
  type Report,
  type Scope,
} from '@restate-preflight/engine'
import { clusterTitle } from '../phrases.ts'
import { stoppingChecks } from './plugin-lines.ts'
import {
  describeRefusals,
  describeUnprovenCalls,
  describeWaived,
  findAdvisoryProblem,
} from './reservations.ts'

/** The first lines of every report format. They claim no more than the run has examined. */
export interface Headline {
  /** Whether the cluster works: `shop: 5 of 8 partitions are stalled because n1 (N2) hangs`. */
  readonly answer: string
  /** The impact on callers, and what was not examined, in sentences. */
  readonly effect: string
}

/** The first line, and the impact on callers. An outage that the first line does not name comes before its impact. */
export const buildHeadline = (report: Report, title: string): Headline => {
  const { problem, effect } = report.cluster.impact
  const separator = findTopic(report) === null ? ' ' : ': '
  return {
    answer: `${title}${separator}${answerOf(report)}`,
    effect: problem === null || leadsWithOutage(report) ? effect : `Also, ${problem}. ${effect}`.trim(),
  }
}

/** Formats for programs call a cluster by its own name. */
export const headlineForPrograms = (report: Report): Headline => {
  const title = clusterTitle({ ...report, run: { ...report.run, cluster: null } })
  const { answer, effect } = buildHeadline(report, title)
  const sentences = [effect, caveatsOf(report), ...(report.customChecks?.notes ?? [])]
  return { answer, effect: sentences.filter((text) => text !== '').join(' ') }
}

/** The answer without the name of the cluster. */
export const answerOf = (report: Report): string => {
  const topic = findTopic(report) ?? predicateOf(report)
  return typeof topic === 'string' ? topic : asClause(topic.summary)
}

/** The answer for a list of clusters. No findings follow there, so it names the worst finding instead of "has findings". */
export const shortAnswerOf = (report: Report): string => {
  const worst = report.verdict === 'degraded' ? report.findings.find(isCounted) : undefined
  const topic = findTopic(report) ?? worst ?? predicateOf(report)
  return typeof topic === 'string' ? topic : topic.summary
}

/** Whether the first line names an outage. It does not if something else has stopped the gate. */
export const leadsWithOutage = (report: Report): boolean => {
  if (report.cluster.impact.problem === null) return false
  if (report.gate.passed) return true
  const stopping = stoppingChecks(report)
  if (stopping.length > 0 && stopping.every(isCustomCheck)) return namesNodeOfOutage(stopping, report)
  const [outage] = outagesInReport(report)
  if (outage === undefined || !isServiceOutage(outage)) return true
  if (stopping.some(isBuiltinServiceCheck)) return true
  return !report.findings.some(
    ({ check, advisory, waiver }) => isBuiltinServiceCheck(check) && (advisory === true || waiver !== null),
  )
}

const namesNodeOfOutage = (checks: readonly string[], { findings, cluster }: Report): boolean =>
  findings
    .filter(({ check }) => checks.includes(check))
    .flatMap(({ targets }) => targets)
    .some(({ kind, id }) => kind === 'node' && cluster.impact.nodes.includes(id))

/** What a result does not cover, in sentences: an outage that does not count, and the parts that were not examined. */
export const caveatsOf = (report: Report): string => {
  const { gate, findings, run } = report
  if (!leadsWithOutage(report)) return notExaminedText(report)
  if (!gate.passed) return ''
  const where = findings.some(({ waiver }) => waiver !== null) ? '' : ` in the profile ${run.profile}`
  return `This outage does not affect the result${where}. ${notExaminedText(report)}`.trim()
}

/** The parts of the cluster that a run has not seen, in sentences. */
export const notExaminedText = ({ scope }: Pick<Report, 'scope'>): string => {
  if (scope === undefined) return ''
  const parts = (['nodes', 'calls', 'services'] as const).map((name) => ({ name, ...scope[name] }))
  const byReason = Map.groupBy(
    parts.filter((part) => part.status === 'not-examined'),
    ({ reason }) => reason,
  )
  const clauses = [...byReason].map(
    ([reason, same]) =>
      `${list(same.map(({ name }) => (name === 'calls' ? 'ingress' : name)))}, because ${reason}`,
  )
  return [
    ...(clauses.length === 0 ? [] : [`Not checked: ${clauses.join('; ')}.`]),
    ...parts.flatMap((part) => (part.status === 'examined' ? (part.leftOut ?? []) : [])),
  ].join(' ')
}

/** What the answer is about: a finding, or a clause with its own subject. Null if the cluster is the subject. */
const findTopic = (report: Report): Finding | string | null => {
  const { cluster, verdict, scope, findings, evidence } = report
  if (leadsWithOutage(report)) return cluster.impact.problem
  const counting = findings.filter(isCounted)
  if (verdict === 'failing') {
    const stopping = stoppingChecks(report)
    return counting.find(({ check }) => stopping.length === 0 || stopping.includes(check)) ?? null
  }
  if (verdict === 'inconclusive') {
    const open = counting.find(({ isInconclusive }) => isInconclusive)
    if (open !== undefined) return open
    const isOfHistory = report.gate.reasons[0]?.rule === 'require-history'
    return isOfHistory && report.history !== undefined ? historyFailureTexts[report.history.failed] : null
  }
  const unproven = describeUnprovenCalls(report)
  if (unproven !== null) return unproven
  const advisory = findAdvisoryProblem(report)
  if (advisory !== undefined) return advisory
  const waived = describeWaived(report)
  if (waived !== null) return asClause(waived)
  if (report.history?.failed === 'read') return historyFailureTexts.read
  const refusals = describeRefusals(report)
  if (refusals !== null) return refusals
  if (verdict === 'ok' && evidence?.isNeeded === false) return passedChecksText(report)
  if (verdict === 'degraded' && cluster.store?.weakness != null)
    return `the store works, but ${cluster.store.weakness}`
  if (verdict !== 'ok') return null
  if (scope?.services.status === 'examined' && scope.services.leftOut !== undefined)
    return `${wasExamined('nodes', scope) ? 'the nodes are healthy, but ' : ''}the services could not be checked completely`
  const { succeeded = 0, failed = 0 } = cluster.services?.ended ?? {}
  if (succeeded === 0 && failed > 0) return 'nothing is stuck'
  const isInDoubt = scope?.calls.status === 'examined' && scope.calls.isInDoubt === true
  if (wasExamined('calls', scope) && !isInDoubt) return null
  if (wasExamined('nodes', scope)) return 'the nodes are healthy'
  if (!wasExamined('services', scope)) return 'the checks that ran have passed'
  return succeeded > 0 ? 'the services work' : 'nothing is stuck'
}

/** `37 consistency checks passed`. Checks that are not about calls do not show that the cluster works. */
const passedChecksText = ({ checks }: Report): string => {
  const passed = checks.filter(({ outcome }) => outcome === 'pass' || outcome === 'finding')
  const [plugin, ...others] = new Set(passed.map((check) => check.plugin))
  return `${counted(passed.length, others.length === 0 ? `${plugin} check` : 'check')} passed`
}

/** A title can begin with a name, such as that of a service, which keeps its capital. */
const asClause = (title: string): string => title.replace(commonWord, (word) => word.toLowerCase())

const commonWord =
  /^(?:The|There|Only|Not|An?|Another|Other|No|New|All|Some|Many|Provisioning|Placement|(?:Partition|Log|Node|Call|Server|Member|Leader|Admin|Append|Outage)s?) /

const predicateOf = ({ verdict, scope, evidence }: Report): string =>
  ({
    ok: 'works',
    degraded:
      wasExamined('calls', scope) && evidence?.isNeeded !== false ? 'works, with findings' : 'has findings',
    failing: 'does not pass the gate',
    inconclusive: 'could not be checked completely',
  })[verdict]

/** A report of an earlier version has no scope, and keeps its words. */
const wasExamined = (part: keyof Scope, scope: Scope | undefined): boolean =>
  scope?.[part].status !== 'not-examined'
