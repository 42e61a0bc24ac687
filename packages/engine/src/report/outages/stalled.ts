import { agree, type Outage } from '@restate-preflight/core'
import type { ClusterOverview } from '../report.ts'
import type { Wording } from './outage-report.ts'
import { silenceReasonOf } from './silent-nodes.ts'

/** `5 of 8 partitions are stalled because n1 (N2) hangs`. */
export const stalledWording = (
  outages: readonly Outage[],
  { partitions, metadata, nodes }: ClusterOverview,
): Wording => {
  const count = partitionsOut(outages).size
  const causes = new Set(outages.flatMap((outage) => (outage.because === 'no-progress' ? [] : outage.nodes)))
  const isPart = count < (partitions?.count ?? count)
  const who = isPart ? `${count} of ${partitions?.count} partitions` : allOf(count)
  return {
    problem: `${who} ${agree(count, 'is', 'are')} stalled because ${silenceReasonOf(nodes, causes) ?? ownReason(count, outages)}`,
    effect: [
      isPart ? 'Calls to their keys wait.' : 'All calls wait.',
      ...(metadata?.quorum.reached === false ? ['The metadata store has no quorum.'] : []),
    ].join(' '),
    nodes: [...causes],
  }
}

/** `appends from n1 (N2) do not reach n3 (N3)`. */
export const unreachedLogsWording = (
  { problem }: Outage,
  outages: readonly Outage[],
  { partitions }: ClusterOverview,
): Wording => {
  const count = partitionsOut(outages).size
  const total = partitions?.count ?? count
  return {
    problem,
    effect:
      count === total
        ? 'No partition can write to its log. All calls wait.'
        : `${count} of ${total} partitions cannot write to ${agree(count, 'its log. Calls to its', 'their logs. Calls to their')} keys wait.`,
    nodes: [...new Set(outages.flatMap(({ nodes }) => nodes))],
  }
}

/** `the only partition`, `all 8 partitions`. */
export const allOf = (count: number): string =>
  ['the only partition', 'both partitions'][count - 1] ?? `all ${count} partitions`

/** The reason if no node is down. */
const ownReason = (count: number, outages: readonly Outage[]): string => {
  const isOne = count === 1
  const reasons = new Set(outages.map(({ because }) => because))
  if (reasons.has('no-progress') || reasons.has('leader-silent'))
    return isOne ? 'its leader makes no progress' : 'their leaders make no progress'
  if (reasons.has('no-leader')) return isOne ? 'it has no leader' : 'they have no leader'
  return isOne ? 'its log does not accept writes' : 'their logs do not accept writes'
}

/** The IDs of the partitions that execute no calls. */
export const partitionsOut = (outages: readonly Outage[]): ReadonlySet<number> =>
  new Set(outages.flatMap(({ kind, partitions }) => (kind === 'partitions' ? partitions : [])))
