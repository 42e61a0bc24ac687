/**
 * The one model of the members of the metadata store. Checks, `can-i`, reports and the history all use it.
 * @packageDocumentation
 */

import { derived } from '../facts/derived.ts'
import type { Member, MemberRead, Slowness } from '../model/index.ts'
import { settlingSeconds } from '../model/state.ts'
import { intervalsIn, meanMs, countSamples, readNodeSeries } from './intervals.ts'
import {
  isMeasured,
  judgeDisks,
  judgeLinks,
  mayStaySlow,
  type Pace,
  type ReadNode,
  standsOut,
} from './paces.ts'
import { memberThresholds as limits } from './thresholds.ts'

/** What the reads of `facts.memberReads` show. */
export interface Members {
  readonly members: readonly Member[]
  /** The time of the fastest node, if all are equally slow. That makes none of them weak. */
  readonly allSlow: Slowness | null
  /** Whether another read can give the first figures, or can confirm that a member is slow or stuck. */
  readonly needsRead: boolean
}

/** Judges each node by its own counters and its recent writes, and compares it with its peers in the same seconds. */
export const membersOf: (reads: readonly MemberRead[]) => Members = derived(
  (reads: readonly MemberRead[]): Members => {
    const nodes = (reads.at(-1)?.nodes ?? []).map((now) => ({ now, series: readNodeSeries(reads, now) }))
    const [disks, links] = [judgeDisks(nodes, reads.at(-1)?.takenAt ?? ''), judgeLinks(nodes)]
    const members = nodes.map((node, index) =>
      memberOf(node, { disk: disks[index], network: links[index] }, reads),
    )
    // An object store is slower than a member may be, and its clients cannot change that.
    const isOwnStore = nodes.some(({ now }) => now.role !== 'client')
    return {
      members,
      allSlow: sharedSlowness(disks) ?? (isOwnStore ? sharedSlowness(links) : null),
      needsRead:
        (reads.length === 1 && nodes.some(({ now }) => (now.fsync ?? now.reads) !== null)) ||
        [...disks, ...links].includes('suspect') ||
        mayStaySlow(nodes, disks) ||
        nodes.some(
          (node, index) =>
            progressOf(node, reads) === 'suspect' || (!standsOut(disks[index]) && mayHang(node, nodes)),
        ),
    }
  },
)

type Paces = Readonly<Record<Slowness['cause'], Pace>>

const memberOf = (node: ReadNode, byCause: Paces, reads: readonly MemberRead[]): Member => {
  const { now, series } = node
  const progress = progressOf(node, reads)
  const paces = [byCause.disk, byCause.network]
  const remembered =
    now.weakBefore?.cause === 'network' && !isMeasured(byCause.network) && !now.isDown ? now.weakBefore : null
  const slowness = paces.filter((pace) => typeof pace === 'object').find(standsOut) ?? remembered
  const withoutSamples = now.lacksStatistics ? 'no-statistics' : 'no-samples'
  const failed = (now.failedWrites ?? NaN) - (series.at(-2)?.failedWrites ?? NaN)
  const states = [
    ['down', now.isDown],
    ['stuck', progress === 'stuck'],
    ['weak', slowness !== null],
    ['unknown', progress === 'suspect' || paces.includes('suspect') || !paces.some(Boolean)],
  ] as const
  return {
    node: now.node,
    role: now.role,
    state: states.find(([, applies]) => applies)?.[0] ?? 'sound',
    slowness,
    ...(!isMeasured(byCause.disk) && { unmeasuredDisk: byCause.disk ?? withoutSamples }),
    ...(now.recentWrites && { longestWriteMs: now.recentWrites.longestMs }),
    behind: now.applied === null ? null : Math.max(0, committedIn(reads.at(-1)) - now.applied),
    advances: progress === undefined || progress === 'suspect' ? null : progress === 'advances',
    fsyncMs: meanMs(intervalsIn(series, 'fsync').slice(-1)),
    readMs: meanMs(intervalsIn(series, 'reads').slice(-1)),
    writeMs: meanMs(intervalsIn(series, 'writes').slice(-1)),
    failedWrites: failed >= 0 ? failed : null,
    storeBytes: now.storeBytes,
  }
}

const sharedSlowness = (paces: readonly Pace[]): Slowness | null => {
  const known = paces.filter((pace) => pace !== undefined)
  const alike = known.filter((pace) => typeof pace === 'object').filter((pace) => !standsOut(pace))
  return alike.length < known.length ? null : (alike.toSorted((a, b) => a.ms - b.ms)[0] ?? null)
}

/** A member that has just started is still connecting to the leader. */
const progressOf = (
  { now, series }: ReadNode,
  reads: readonly MemberRead[],
): 'advances' | 'stuck' | 'suspect' | undefined => {
  const { applied, ageSeconds } = now
  if (applied === null) return undefined
  const behindSince = reads.find(
    (read, index) => series[index]?.applied === applied && committedIn(read) > applied,
  )
  if (behindSince === undefined) return 'advances'
  if ((ageSeconds ?? 0) < settlingSeconds) return undefined
  const stillMs = Date.parse(reads.at(-1)?.takenAt ?? '') - Date.parse(behindSince.endedAt)
  if (stillMs >= limits.stuckMs) return 'stuck'
  // After each write, some member seems to be behind. One that kept up when the reads began is not worth waiting for.
  return behindSince === reads[0] ? 'suspect' : 'advances'
}

const committedIn = (read: MemberRead | undefined): number =>
  Math.max(0, ...(read?.nodes ?? []).map(({ committed }) => committed ?? 0))

/** An fsync that takes longer than an interval leaves no sample in it. */
const mayHang = ({ now, series }: ReadNode, nodes: readonly ReadNode[]): boolean =>
  now.fsync !== null &&
  series[0]?.storesAllLogs === true &&
  intervalsIn(series, 'fsync').length === 0 &&
  nodes.some((peer) => countSamples(intervalsIn(peer.series, 'fsync')) >= limits.busyFsyncs)
