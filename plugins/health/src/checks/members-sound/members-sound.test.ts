import { facts } from '@restate-preflight/core'
import type { MemberRead } from '@restate-preflight/core/model'
import { clusterBuilder, memberReads, type MembersShape } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { membersSound } from './members-sound.ts'

const measured = (shape: MembersShape) => clusterBuilder().set(facts.memberReads, memberReads(shape)).build()
const idle = { N1: null, N2: null, N3: null }
const quick = { medianMs: 3, longestMs: 40 }
const writing = (medianMs: number | null, longestMs: number, peers = quick): MembersShape => ({
  fsyncMs: idle,
  recentWrites: { N1: peers, N2: peers, N3: { medianMs, longestMs } },
})
const withReads = (shape: MembersShape, change: (read: MemberRead) => MemberRead) =>
  clusterBuilder().set(facts.memberReads, memberReads(shape).map(change)).build()
const withoutStatistics = (shape: MembersShape) =>
  withReads(shape, (read) => ({
    ...read,
    nodes: read.nodes.map((own) => (own.node === 'N3' ? { ...own, lacksStatistics: true } : own)),
  }))
const withSlowMedian = (readMs: number | null | readonly (number | null)[], peersMs = 3) =>
  withReads({ readMs: { N3: readMs } }, (read) => ({
    ...read,
    nodes: read.nodes.map((own) => ({ ...own, recentReadMs: own.node === 'N3' ? 243 : peersMs })),
  }))

checkTester(membersSound, {
  passes: [
    { name: 'a slow median of reads, and a quick read since then', snapshot: withSlowMedian(3) },
    { name: 'slow medians of reads on all nodes', snapshot: withSlowMedian(null, 200) },
    { name: 'the longest write on a crowded machine', snapshot: measured(writing(7, 230)) },
    { name: 'the same as the only write', snapshot: measured(writing(null, 230)) },
    {
      name: 'a pause of all disks',
      snapshot: measured(writing(3, 2_900, { medianMs: 3, longestMs: 2_000 })),
    },
    {
      name: 'the first median that shows a common fault',
      snapshot: measured(writing(300, 310, { medianMs: 3, longestMs: 305 })),
    },
    {
      name: 'a slow median, and quick fsyncs since then',
      snapshot: measured({ ...writing(700, 710), fsyncMs: {} }),
    },
    { name: 'quick writes without statistics', snapshot: withoutStatistics(writing(3, 9)) },

    { name: 'a member that is 15 ms away', snapshot: measured({ readMs: { N3: 33 } }) },
    { name: 'a slower type of disk', snapshot: measured({ fsyncMs: { N3: 64 } }) },
    { name: 'one hiccup', snapshot: measured({ fsyncMs: { N3: [4, 4, 4, 900] } }) },
    { name: 'a disk that has recovered', snapshot: measured({ fsyncMs: { N3: [700, 700, 700, 4] } }) },
    { name: 'a busy machine', snapshot: measured({ fsyncMs: { N1: 90, N2: 150, N3: 280 } }) },
    {
      name: 'a slow node whose peers were only measured earlier',
      snapshot: measured({ readMs: { N1: [3, null, null, null], N2: null, N3: 300 } }),
    },
    {
      name: 'a follower that has not refreshed its status yet',
      snapshot: measured({ reads: 4, behind: ['N3'] }),
    },
  ],
  finds: [
    {
      name: 'a distant node that reads once during the check',
      snapshot: withSlowMedian([243, null, null, null]),
      findings: [{ message: 'slow-network', targets: ['N3'] }],
    },
    {
      name: 'a distant node that does not read during the check',
      snapshot: withSlowMedian(null),
      findings: [{ message: 'slow-network', targets: ['N3'] }],
    },
    {
      name: 'a slow disk of a quiet cluster',
      snapshot: measured(writing(701, 710)),
      findings: [{ message: 'slow-disk', targets: ['N3'], data: { time: '701 ms (others: 3 ms)' } }],
    },
    {
      name: 'a slow disk without statistics',
      snapshot: withoutStatistics(writing(501, 510)),
      findings: [{ message: 'slow-disk', targets: ['N3'] }],
    },
    {
      name: 'an idle disk without statistics',
      snapshot: withoutStatistics({ fsyncMs: idle }),
      findings: [{ message: 'disk-not-measured', targets: ['N3'], severity: 'info' }],
    },
    {
      name: 'a stall between quick fsyncs',
      snapshot: measured({ ...writing(3, 2_900), fsyncMs: {} }),
      findings: [{ message: 'stalling-disk', targets: ['N3'], severity: 'medium' }],
    },
    {
      name: 'the first stall that frequent checks see',
      snapshot: withReads(writing(3, 2_900), (read) => ({ ...read, isFrequent: true })),
      findings: [{ message: 'stalling-disk', targets: ['N3'], severity: 'low' }],
    },

    {
      name: 'a slow disk',
      snapshot: measured({ fsyncMs: { N1: 710 } }),
      findings: [{ message: 'slow-disk', targets: ['N1'], data: { time: '710 ms (others: 4 ms)' } }],
    },
    {
      name: 'a disk that is too slow to have a sample in each interval',
      snapshot: measured({ fsyncMs: { N2: [null, 3_500] } }),
      findings: [{ message: 'slow-disk', targets: ['N2'] }],
    },
    {
      name: 'two slow disks',
      snapshot: measured({ fsyncMs: { N1: 710, N2: 600 } }),
      findings: [
        { message: 'slow-disk', targets: ['N1'] },
        { message: 'slow-disk', targets: ['N2'] },
      ],
    },
    {
      name: 'a slow link',
      snapshot: measured({ readMs: { N3: 400 } }),
      findings: [{ message: 'slow-network', targets: ['N3'] }],
    },
    {
      name: 'a follower that stays behind',
      snapshot: measured({ behind: ['N3'] }),
      findings: [{ message: 'stuck', targets: ['N3'] }],
    },
    {
      name: 'disks that are equally slow',
      snapshot: measured({ fsyncMs: { N1: 700, N2: 400, N3: 900 } }),
      findings: [{ message: 'all-disks-slow', targets: ['cluster'], data: { time: '400 ms' } }],
    },
    {
      name: 'the slow disk of a single node',
      snapshot: measured({ nodes: 1, fsyncMs: { N1: 700 } }),
      findings: [{ message: 'all-disks-slow', targets: ['cluster'] }],
    },
    {
      name: 'a store that is slow for all',
      snapshot: measured({ readMs: { N1: 200, N2: 400, N3: 400 } }),
      findings: [{ message: 'all-requests-slow', targets: ['cluster'] }],
    },
  ],
  skipped: [
    { name: 'an idle cluster', snapshot: measured({ fsyncMs: idle, readMs: idle }) },
    {
      name: 'a snapshot of an earlier release',
      snapshot: clusterBuilder().build(),
    },
  ],
})
