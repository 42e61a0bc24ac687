import { once } from 'node:events'
import { describe, expect, it } from 'vitest'
import { aged, sourceOf, testClock } from '../../test/runs.ts'
import type { SnapshotSource } from '../source.ts'
import { type Decide, done } from './decide.ts'
import { drive } from './drive.ts'
import type { Timeline } from './timeline.ts'

const request = { needs: new Set<string>() }
const { signal } = new AbortController()

/** Reads once a second until it has this number of reads. */
const reading =
  (count: number): Decide<Timeline, string> =>
  (timeline, { nowMs, isAborted }) => {
    const { length } = timeline.reads
    if (length === 0) return { kind: 'read', request }
    if (length === count || isAborted) return done(timeline)
    return { kind: 'read', request, atMs: nowMs + 1_000, progress: `${length} of ${count}` }
  }

const offsets = ({ startedMs, reads }: Timeline): readonly number[] =>
  reads.map((read) => read.startedMs - startedMs)

describe('drive', () => {
  it('reads when the decision asks for it, and shows its progress', async () => {
    const shown: string[] = []
    const timeline = await drive(reading(3), {
      source: sourceOf(aged(1)).source,
      clock: testClock().clock,
      signal,
      onProgress: (progress) => shown.push(progress),
    })
    expect(offsets(timeline)).toEqual([0, 1_000, 2_000])
    expect(shown).toEqual(['1 of 3', '2 of 3'])
  })

  it('does not wait for the snapshots of a recording', async () => {
    const source = { ...sourceOf(aged(1)).source, live: false }
    expect(offsets(await drive(reading(3), { source, clock: testClock().clock, signal }))).toEqual([0, 0, 0])
  })

  it('asks the decision again instead of reading if the pause was interrupted', async () => {
    const controller = new AbortController()
    const timeline = await drive(reading(3), {
      source: sourceOf(aged(1)).source,
      clock: testClock().clock,
      signal: controller.signal,
      onProgress: () => controller.abort(),
    })
    expect(timeline.reads.map(({ isCutShort }) => isCutShort)).toEqual([false])
  })

  it('gives the decision that takes over only the later reads', async () => {
    const { source, requests } = sourceOf(aged(1))
    const first: Decide<Timeline, string> = ({ reads }) =>
      reads.length < 2 ? { kind: 'read', request } : { kind: 'read', request, handOver: reading(2) }
    expect(offsets(await drive(first, { source, clock: testClock().clock, signal }))).toEqual([0, 1_000])
    expect(requests).toHaveLength(4)
  })

  it('cuts a read short at its deadline', async () => {
    const hanging: SnapshotSource = {
      live: true,
      collect: async (asked) => {
        await once(asked.signal, 'abort')
        return aged(1).build()
      },
    }
    const decide: Decide<boolean> = ({ reads: [read] }, { nowMs }) =>
      read === undefined ? { kind: 'read', request, deadlineMs: nowMs + 1 } : done(read.isCutShort)
    expect(await drive(decide, { source: hanging, clock: testClock().clock, signal })).toBe(true)
  })
})
