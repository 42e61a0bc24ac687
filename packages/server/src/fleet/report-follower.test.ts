import type { Report } from '@restate-preflight/engine'
import { expect, it } from 'vitest'
import { serveClock } from '../clock.ts'
import { reportFollower } from './report-follower.ts'
import type { SchedulerHost } from './scheduler-host.ts'

/** A history with one run, whose report only arrives when the test lets it. */
const slowHistory = () => {
  const reads: PromiseWithResolvers<Report>[] = []
  const shown: string[] = []
  const history = {
    watch: { latestRuns: async () => [{ cluster: 'shop', schedule: 'default', run: 'r1', at: 5 }] },
    report: () => reads[reads.push(Promise.withResolvers()) - 1]?.promise,
  } as unknown as SchedulerHost['history']
  const host = { history, clock: serveClock(), showRecorded: (cluster: string) => void shown.push(cluster) }
  return { reads, shown, follower: reportFollower(host, new AbortController().signal) }
}

it('returns while a report is still loading, and shows that report once', async () => {
  const { reads, shown, follower } = slowHistory()
  expect([...(await follower.follow(1))]).toEqual([['check shop default', 5]])
  await follower.follow(1)
  reads[0]?.resolve({} as Report)
  await follower.follow()
  await follower.follow()
  expect([shown, reads.length]).toEqual([['shop'], 1])
})

it('throws a late error at the next call, and then loads the report again', async () => {
  const { reads, follower } = slowHistory()
  await follower.follow(1)
  reads[0]?.reject(new Error('connection lost'))
  await expect(follower.follow(1)).rejects.toThrow('connection lost')
  await follower.follow(1)
  expect(reads).toHaveLength(2)
})

it('loads a report again if the clusters have changed while it was loading', async () => {
  const { reads, follower } = slowHistory()
  await follower.follow(1)
  follower.showAllAgain()
  reads[0]?.resolve({} as Report)
  await follower.follow(1)
  await follower.follow(1)
  expect(reads).toHaveLength(2)
})
