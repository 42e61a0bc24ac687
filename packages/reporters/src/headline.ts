import type { Report, Verdict } from '@restate-preflight/engine'
import { clusterTitle } from './phrases.ts'

/** The first lines of every report format. */
export interface Headline {
  /** Whether the cluster works: `shop: 5 of 8 partitions are stalled because n1 (N2) hangs`. */
  readonly answer: string
  /** The impact on callers, in sentences. */
  readonly effect: string
}

export const headlineOf = (report: Report): Headline => {
  const { impact } = report.cluster
  const name = clusterTitle(report)
  return {
    answer: `${name}${impact.problem === null ? '' : ':'} ${answerOf(report)}`,
    effect: impact.effect,
  }
}

/** The answer without the name of the cluster. */
export const answerOf = ({ cluster, verdict }: Report): string => cluster.impact.problem ?? answers[verdict]

const answers: Readonly<Record<Verdict, string>> = {
  ok: 'works',
  degraded: 'works, with findings',
  failing: 'needs attention',
  inconclusive: 'could not be checked completely',
}
