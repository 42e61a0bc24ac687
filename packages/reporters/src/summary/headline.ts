import { counted, list } from '@restate-preflight/core'
import { isCounted } from '@restate-preflight/core/host'
import { historyFailureTexts, type Report, type Scope } from '@restate-preflight/engine'
import { clusterTitle } from '../phrases.ts'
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

/** The headline for a message that has no other lines, such as an alert. */
export const headlineOf = (report: Report, title = clusterTitle(report)): Headline => {
  const clause = clauseOf(report)
  const sentences = [report.cluster.impact.effect, caveatsOf(report), ...(report.customChecks?.notes ?? [])]
  return {
    answer: clause === null ? `${title} ${predicateOf(report)}` : `${title}: ${clause}`,
    effect: sentences.filter((text) => text !== '').join(' '),
  }
}

/** Formats for programs call a cluster by its own name. */
export const headlineForPrograms = (report: Report): Headline =>
  headlineOf(report, clusterTitle({ ...report, run: { ...report.run, cluster: null } }))

/** The answer without the name of the cluster. */
export const answerOf = (report: Report): string => clauseOf(report) ?? predicateOf(report)

/** What a result does not cover, in sentences: an outage that does not count, and the parts that were not examined. */
export const caveatsOf = (report: Report): string => {
  const { gate, cluster, findings, run } = report
  if (cluster.impact.problem === null) return notExaminedText(report)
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

/** An answer with its own subject; null if the cluster is the subject. */
const clauseOf = (report: Report): string | null => {
  const { cluster, verdict, scope, findings, evidence } = report
  if (cluster.impact.problem !== null) return cluster.impact.problem
  const counting = findings.filter(isCounted)
  if (verdict === 'failing') return counting[0] === undefined ? null : asClause(counting[0].summary)
  if (verdict === 'inconclusive') {
    const open = counting.find(({ isInconclusive }) => isInconclusive)
    if (open !== undefined) return asClause(open.summary)
    const isOfHistory = report.gate.reasons[0]?.rule === 'require-history'
    return isOfHistory && report.history !== undefined ? historyFailureTexts[report.history.failed] : null
  }
  const unproven = describeUnprovenCalls(report)
  if (unproven !== null) return unproven
  const advisory = findAdvisoryProblem(report)
  if (advisory !== undefined) return asClause(advisory.summary)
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
