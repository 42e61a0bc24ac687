/**
 * Whether the disk and the network of each node are slow.
 * @packageDocumentation
 */

import type { Instant, MemberCounters, Slowness } from '../model/index.ts'
import { type ReadInterval, intervalsIn, meanMs, type Series } from './intervals.ts'
import { memberThresholds as limits } from './thresholds.ts'

export interface ReadNode {
  readonly now: MemberCounters
  readonly series: Series
}

/** `suspect`: slow only once, as after any pause, or without a peer to compare with. Undefined without samples. */
export type Pace = Slowness | 'suspect' | 'quick' | undefined

/** The counters are newer than the median, so they show a new fault and a repair first. Neither shows a stall. */
export const judgeDisks = (nodes: readonly ReadNode[], at: Instant): readonly Pace[] => {
  const means = judgeMeans(nodes, 'disk')
  const current = nodes.map(({ now }) => now)
  return nodes.map((node, index) => {
    if (node.now.isDown) return undefined
    const mean = means[index]
    const median = mean === 'quick' ? undefined : judgeMedian(node.now, current)
    const stall = findStall(node, current, at)
    const { weakBefore } = node.now
    // A disk that was steadily slow stays so until it is measured again. A stall ends with time.
    const isSteady = weakBefore?.cause === 'disk' && weakBefore.stalls === undefined
    const kept = isSteady && !isMeasured(mean ?? median) ? weakBefore : undefined
    const slowness = [mean, median, kept, stall].filter((pace) => typeof pace === 'object').find(standsOut)
    return slowness ? { ...slowness, ...(stall && { stalled: stall.stalled }) } : (mean ?? median)
  })
}

/** Quantiles can make steady slowness look like one long write. If the last fsyncs of a stalled disk were slow too, another read decides. */
export const mayStaySlow = (nodes: readonly ReadNode[], disks: readonly Pace[]): boolean =>
  judgeMeans(nodes, 'disk').some((mean, index) => {
    const disk = disks[index]
    return mean === 'suspect' && typeof disk === 'object' && disk.stalls !== undefined
  })

/** A node can go for seconds without reading the store. Its median then decides, unless a newer read shows a repair. */
export const judgeLinks = (nodes: readonly ReadNode[]): readonly Pace[] => {
  const means = judgeMeans(nodes, 'network')
  return nodes.map(({ now, series }, index) => {
    const mean = means[index]
    const othersMs = Math.min(
      ...nodes.flatMap((peer) => (peer.now === now ? [] : (peer.now.recentReadMs ?? []))),
    )
    const median = { cause: 'network', ms: now.recentReadMs ?? 0, othersMs } as const
    if (isMeasured(mean) || median.ms < limits.readMs || !standsOut(median)) return mean
    return mean === 'suspect' || series.length >= limits.patientReads ? median : 'suspect'
  })
}

/** Writes to the store are not judged, because they wait for the disks of other nodes. */
const judgeMeans = (nodes: readonly ReadNode[], cause: Slowness['cause']): readonly Pace[] => {
  const all = nodes.map(({ series }) => intervalsIn(series, cause === 'disk' ? 'fsync' : 'reads'))
  const isSlow = (interval: ReadInterval): boolean =>
    (meanMs([interval]) ?? 0) >= (cause === 'disk' ? limits.fsyncMs : limits.readMs)
  return all.map((own) => {
    const [before, last] = [own.at(-2), own.at(-1)]
    if (last === undefined) return undefined
    if (!isSlow(last)) return 'quick'
    if (before === undefined || !isSlow(before)) return 'suspect'
    const others = all
      .filter((other) => other !== own)
      .flatMap((other) => meanMs(other.filter(({ from }) => from >= before.from && from <= last.from)) ?? [])
    if (others.length === 0 && nodes.length > 1) return 'suspect'
    return { cause, ms: meanMs([last]) ?? 0, othersMs: others.length === 0 ? null : Math.min(...others) }
  })
}

export const isMeasured = (pace: Pace): pace is Slowness | 'quick' => pace !== undefined && pace !== 'suspect'

/** Whether a node is slow, also compared with its peers. */
export const standsOut = (pace: Pace): boolean =>
  typeof pace === 'object' && pace.othersMs !== null && pace.ms >= limits.peerFactor * pace.othersMs

const judgeMedian = (own: MemberCounters, all: readonly MemberCounters[]): Pace => {
  if (own.recentWrites === undefined) return undefined
  const { medianMs: ms, longestMs } = own.recentWrites
  if ((ms ?? longestMs) < limits.fsyncMs) return 'quick'
  if (ms === null) return 'suspect'
  // If all disks become slow at once, their medians follow at different times.
  const others = writesOfPeers(own, all).map((peer) =>
    2 * peer.longestMs >= ms ? peer.longestMs : (peer.medianMs ?? peer.longestMs),
  )
  if (others.length === 0) return all.length > 1 ? 'suspect' : { cause: 'disk', ms, othersMs: null }
  return { cause: 'disk', ms, othersMs: Math.min(...others) }
}

/** The stall in this read, or an earlier one that still counts. */
const findStall = (
  { now: own, series }: ReadNode,
  all: readonly MemberCounters[],
  at: Instant,
): Slowness | undefined => {
  const { weakBefore: before, recentWrites } = own
  const earlier =
    before?.stalled && msBetween(before.stalled.lastAt, at) <= limits.stallCountsMs[frequency(before.stalled)]
      ? { ...before, stalls: frequency(before.stalled) }
      : undefined
  const { longestMs: ms = 0, medianMs } = recentWrites ?? {}
  if (ms < (medianMs === null ? limits.onlyWriteMs : limits.stallMs)) return earlier
  const othersMs = Math.min(...writesOfPeers(own, all).map(({ longestMs }) => longestMs))
  // Not every write is timed, so the reads in between may have missed their stalls.
  const known = series.findLast((read) => read?.weakBefore?.stalled)?.weakBefore?.stalled
  const isRecent = known !== undefined && msBetween(known.lastAt, at) <= limits.stallCountsMs.repeatedly
  const stalled = { firstAt: isRecent ? known.firstAt : at, lastAt: at }
  const stall = { cause: 'disk', ms, othersMs, stalls: frequency(stalled), stalled } as const
  return standsOut(stall) ? stall : earlier
}

const frequency = ({ firstAt, lastAt }: NonNullable<Slowness['stalled']>): 'once' | 'repeatedly' =>
  msBetween(firstAt, lastAt) > limits.separateMs ? 'repeatedly' : 'once'

/** Earlier reads can be from another machine, whose clock is ahead. */
const msBetween = (a: Instant, b: Instant): number => Math.abs(Date.parse(b) - Date.parse(a))

const writesOfPeers = (own: MemberCounters, all: readonly MemberCounters[]) =>
  all.flatMap((peer) => (peer === own ? [] : (peer.recentWrites ?? [])))
