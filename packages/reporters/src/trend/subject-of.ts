import type { TrendSeries } from '@restate-preflight/engine'
import { namesOf } from '../node-names.ts'

/** The node, log or service that a series is about, for people; null for the cluster. */
export const trendSubjectOf = (
  { node, log, service }: TrendSeries,
  all: readonly TrendSeries[],
): string | null => {
  if (service !== undefined) return service
  if (log !== null) return `log ${log}`
  return node === null ? null : namesOf(all.map((one) => ({ id: one.node ?? '', name: one.name })))(node)
}
