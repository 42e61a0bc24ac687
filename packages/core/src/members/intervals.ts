import { derived } from '../facts/derived.ts'
import type { MemberCounters, MemberRead, NodeTimings, Timing } from '../model/index.ts'

/** The counters of a node in each read; undefined where they are missing, or belong to an earlier process. */
export type Series = readonly (MemberCounters | undefined)[]

/** What a node has done between the read with the index `from` and the next one. */
export interface ReadInterval extends Timing {
  readonly from: number
}

export const readNodeSeries = (reads: readonly MemberRead[], { node, generation }: MemberCounters): Series =>
  reads.map((read) => {
    const own = byNode(read).get(node)
    return generation !== null && own?.generation === generation ? own : undefined
  })

const byNode = derived(({ nodes }: MemberRead) => new Map(nodes.map((own) => [own.node, own])))

/** The intervals with samples, the oldest first. None if the last read lacks the metric. A counter that falls was reset. */
export const intervalsIn = (series: Series, timing: keyof NodeTimings): readonly ReadInterval[] =>
  series.at(-1)?.[timing] == null
    ? []
    : series.flatMap((own, from) => {
        const [before, after] = [own?.[timing], series[from + 1]?.[timing]]
        if (before == null || after == null) return []
        const [count, seconds] = [after.count - before.count, after.seconds - before.seconds]
        return count > 0 && seconds >= 0 ? { from, count, seconds } : []
      })

export const countSamples = (intervals: readonly Timing[]): number =>
  intervals.reduce((sum, { count }) => sum + count, 0)

/** The mean time, to a hundredth of a millisecond; null without samples. */
export const meanMs = (intervals: readonly Timing[]): number | null => {
  const seconds = intervals.reduce((sum, own) => sum + own.seconds, 0)
  return intervals.length === 0 ? null : Math.round((100_000 * seconds) / countSamples(intervals)) / 100
}
