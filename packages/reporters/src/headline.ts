import { list } from '@restate-preflight/core'
import type { Report, Scope, StatusReport } from '@restate-preflight/engine'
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
    effect: `${report.cluster.impact.effect} ${notExaminedText(report)}`.trim(),
  }
}

/** The answer without the name of the cluster. */
export const answerOf = (report: Report): string => clauseOf(report) ?? predicateOf(report)

/** What a good result does not cover, in sentences. Empty if it covers everything, or if the report opens with a problem. */
export const notExaminedText = ({ scope, cluster }: StatusReport): string => {
  if (scope === undefined || cluster.impact.problem !== null) return ''
  const parts = (['nodes', 'calls', 'services'] as const).map((name) => ({ name, ...scope[name] }))
  const byReason = Map.groupBy(
    parts.filter((part) => part.status === 'not-examined'),
    ({ reason }) => reason,
  )
  const clauses = [...byReason].map(
    ([reason, same]) => `${list(same.map(({ name }) => name))}, because ${reason}`,
  )
  return [
    ...(clauses.length === 0 ? [] : [`Not examined: ${clauses.join('; ')}.`]),
    ...parts.flatMap((part) => (part.status === 'examined' ? (part.leftOut ?? []) : [])),
  ].join(' ')
}

/** An answer with its own subject; null if the cluster is the subject. */
const clauseOf = ({ cluster, verdict, scope }: Report): string | null => {
  if (cluster.impact.problem !== null) return cluster.impact.problem
  if (verdict !== 'ok' || wasExamined('calls', scope)) return null
  return wasExamined('nodes', scope) ? 'the nodes are healthy' : 'the services are healthy'
}

const predicateOf = ({ verdict, scope }: Report): string =>
  ({
    ok: 'works',
    degraded: wasExamined('calls', scope) ? 'works, with findings' : 'has findings',
    failing: 'needs attention',
    inconclusive: 'could not be checked completely',
  })[verdict]

/** A report of an earlier version has no scope, and keeps its words. */
const wasExamined = (part: keyof Scope, scope: Scope | undefined): boolean =>
  scope?.[part].status !== 'not-examined'
