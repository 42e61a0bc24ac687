import { agree, counted, list } from '@restate-preflight/core'
import { isCounted } from '@restate-preflight/core/host'
import type { Report, Scope } from '@restate-preflight/engine'
import { clusterTitle } from './phrases.ts'

/** The first lines of every report format. They claim no more than the run has examined. */
export interface Headline {
  /** Whether the cluster works: `shop: 5 of 8 partitions are stalled because n1 (N2) hangs`. */
  readonly answer: string
  /** The impact on callers, and what was not examined, in sentences. */
  readonly effect: string
}

export const headlineOf = (report: Report): Headline => {
  const clause = clauseOf(report)
  return {
    answer:
      clause === null
        ? `${clusterTitle(report)} ${predicateOf(report)}`
        : `${clusterTitle(report)}: ${clause}`,
    effect: `${report.cluster.impact.effect} ${caveatsOf(report)}`.trim(),
  }
}

/** The answer without the name of the cluster. */
export const answerOf = (report: Report): string => clauseOf(report) ?? predicateOf(report)

/** What a result does not cover, in sentences: an outage that does not count, the parts that were not examined, and custom checks. */
export const caveatsOf = (report: Report): string =>
  [gapsOf(report), ...(report.customChecks?.notes ?? [])].join(' ').trim()

const gapsOf = (report: Report): string => {
  const { gate, cluster, findings, run } = report
  if (cluster.impact.problem === null) return notExaminedText(report)
  if (!gate.passed) return ''
  const where = findings.some(({ waiver }) => waiver !== null) ? '' : ` in the profile ${run.profile}`
  return `This outage does not count${where}. ${notExaminedText(report)}`.trim()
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
const clauseOf = ({ cluster, verdict, scope, findings }: Report): string | null => {
  if (cluster.impact.problem !== null) return cluster.impact.problem
  const cause = verdict === 'failing' ? findings.find(isCounted) : undefined
  if (cause !== undefined) return asClause(cause.summary)
  const open = verdict === 'ok' || verdict === 'degraded' ? unprovenCalls(cluster) : 0
  if (open > 0) return `${counted(open, 'call')} ${agree(open, 'is', 'are')} open, and none has ended`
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

/** The open calls if no call has ended, unless they have all reached a wait or leave no record. */
const unprovenCalls = ({ services }: Report['cluster']): number => {
  const handlers = services?.traffic?.handlers ?? []
  const isUnproven =
    handlers.every(({ calls, open }) => calls === open) &&
    handlers.some(({ state, isRetained }) => state === 'doubt' && isRetained)
  return isUnproven ? handlers.reduce((sum, { open }) => sum + open, 0) : 0
}

/** A title can begin with a name, such as that of a service, which keeps its capital. */
const asClause = (title: string): string => title.replace(commonWord, (word) => word.toLowerCase())

const commonWord =
  /^(?:The|There|Only|Not|An?|Another|Other|No|New|All|Some|Many|Provisioning|Placement|(?:Partition|Log|Node|Call|Server|Member|Leader|Admin|Append|Outage)s?) /

const predicateOf = ({ verdict, scope }: Report): string =>
  ({
    ok: 'works',
    degraded: wasExamined('calls', scope) ? 'works, with findings' : 'has findings',
    failing: 'does not pass the gate',
    inconclusive: 'could not be checked completely',
  })[verdict]

/** A report of an earlier version has no scope, and keeps its words. */
const wasExamined = (part: keyof Scope, scope: Scope | undefined): boolean =>
  scope?.[part].status !== 'not-examined'
