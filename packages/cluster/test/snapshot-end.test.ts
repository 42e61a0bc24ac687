import { simulate } from '@restate-preflight/testkit/simulation'
import { expect, it } from 'vitest'
import { openCluster, parseAddress } from '../src/index.ts'

it.each([
  { name: 'with nodes', hasNodes: true },
  { name: 'without nodes', hasNodes: false },
])('ends a snapshot $name after the Admin API was read', async ({ hasNodes }) => {
  await using simulated = await simulate({ nodes: 1, services: {} })
  let nowMs = simulated.now().getTime()
  await using cluster = openCluster({
    addresses: hasNodes ? simulated.addresses.map((address) => parseAddress(address)) : [],
    now: () => new Date(nowMs),
    admin: async () => {
      nowMs += 5_000
      return { url: simulated.adminUrl ?? '' }
    },
  })
  const { takenAt, endedAt } = await cluster.collect()
  expect(Date.parse(endedAt) - Date.parse(takenAt)).toBe(5_000)
})
