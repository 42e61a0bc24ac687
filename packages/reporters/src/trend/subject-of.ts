import type { TrendSeries } from '@restate-preflight/engine'
import { namesOf } from '../node-names.ts'

/** The node, log or service that a series is about, for people; null for the cluster. */
export const trendSubjectOf = (
  { node, log, service, code }: TrendSeries,
  all: readonly TrendSeries[],
): string | null => {
  if (service !== undefined) return service
  if (log !== null) return `log ${log}`
  if (node === null) return null
  const name = namesOf(all.map((one) => ({ id: one.node ?? '', name: one.name })))(node)
  return code === undefined ? name : `${name}: ${code}`
}
