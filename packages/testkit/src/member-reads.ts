import { nodeKey } from '@restate-preflight/core'
import type { MemberCounters, MemberRead, RecentWrites, Timing } from '@restate-preflight/core/model'

/** Mean times by node key: one for all intervals between the reads, or one for each. Null stands for no samples. */
export type MeanTimes = { readonly [node: string]: number | null | readonly (number | null)[] }

/** How the nodes do. N1 leads. */
export interface MembersShape {
  /** Default 3. */
  readonly nodes?: number
  /** The number of reads, which are 2 s apart. Default 5. */
  readonly reads?: number
  /** Default 4. */
  readonly fsyncMs?: MeanTimes
  /** Default 3. */
  readonly readMs?: MeanTimes
  /** The recent writes by node key. Default: no node has any. */
  readonly recentWrites?: { readonly [node: string]: RecentWrites }
  /** The keys of the nodes that stay one entry behind. */
  readonly behind?: readonly string[]
}

/** A value of `facts.memberReads`. */
export const memberReads = ({
  nodes = 3,
  reads = 5,
  fsyncMs = {},
  readMs = {},
  recentWrites = {},
  behind = [],
}: MembersShape = {}): readonly MemberRead[] =>
  Array.from({ length: reads }, (_, read) => {
    const at = new Date(Date.UTC(2026, 0, 1, 12, 0, 2 * read)).toISOString()
    const countersOf = (node: string): MemberCounters => ({
      node,
      role: node === 'N1' ? 'leader' : 'follower',
      isDown: false,
      generation: 1,
      ageSeconds: 3_600,
      fsync: timingAt(read, fsyncMs[node], 4),
      reads: timingAt(read, readMs[node], 3),
      writes: null,
      failedWrites: 0,
      applied: behind.includes(node) ? 99 : 100,
      committed: behind.includes(node) ? 99 : 100,
      storeBytes: 12_000_000,
      storesAllLogs: true,
      ...(recentWrites[node] && { recentWrites: recentWrites[node] }),
    })
    return {
      takenAt: at,
      endedAt: at,
      nodes: Array.from({ length: nodes }, (_, index) => countersOf(nodeKey(index + 1))),
    }
  })

/** An interval has ten samples, and there was one before the first read. */
const timingAt = (read: number, given: MeanTimes[string] | undefined, usualMs: number): Timing => {
  const times = [given === undefined ? usualMs : given].flat()
  const past = Array.from({ length: read }, (_, index) => times[index % times.length]).filter(
    (ms) => ms != null,
  )
  return { count: 1 + 10 * past.length, seconds: past.reduce((sum, ms) => sum + ms / 100, 0) }
}
