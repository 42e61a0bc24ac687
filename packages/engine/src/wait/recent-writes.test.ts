import { facts } from '@restate-preflight/core'
import { clusterBuilder, testTime, withExternalMetadata } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { waitFor } from './wait-for.ts'

/** Waits for a cluster with an external store, on which this many writes have failed at each time. None succeeds. */
const waitWhile = (failedAt: (ms: number) => number) => {
  let nowMs = 0
  const deadline = new AbortController()
  const collect = async () => ({
    ...withExternalMetadata(clusterBuilder())
      .set(facts.writeCounts, [
        { node: 'N1', generation: 1, completed: 9, failed: failedAt(nowMs), isRecent: true },
      ])
      .build(),
    endedAt: new Date(Date.parse(testTime) + nowMs).toISOString(),
  })
  const sleep = async (ms: number) => {
    nowMs += ms
    if (nowMs >= 30_000) deadline.abort('deadline')
  }
  return waitFor({
    source: { live: true, collect },
    conditions: [{ kind: 'state', word: 'serving' }],
    holdMs: 0,
    signal: deadline.signal,
    clock: { now: () => nowMs, random: () => 0.5, sleep },
  })
}

it('is not serving while metadata writes fail, although two polls in a row can see no failure', async () => {
  expect(await waitWhile((ms) => 1 + Math.floor(ms / 1_500))).toMatchObject({
    end: 'deadline',
    reason: expect.stringContaining('the metadata store refuses writes'),
  })
})

it('is serving once recent failures have not gone on', async () => {
  expect(await waitWhile(() => 3)).toMatchObject({ end: 'met' })
})

it('is serving at once without failures', async () => {
  expect(await waitWhile(() => 0)).toMatchObject({ end: 'met', polls: 1 })
})
