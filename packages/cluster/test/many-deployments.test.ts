import { facts, valueOf } from '@restate-preflight/core'
import { deployment } from '@restate-preflight/testkit'
import { simulate } from '@restate-preflight/testkit/simulation'
import { expect, it } from 'vitest'
import { openCluster } from '../src/index.ts'

it(
  'reads 5,000 deployments with six requests, and four on new connections',
  { timeout: 60_000 },
  async () => {
    const deployments = Array.from({ length: 5_000 }, (_, index) => deployment({ id: `dp_${index}` }))
    await using simulated = await simulate({ nodes: 1, services: { deployments } })
    await using cluster = openCluster({
      addresses: [],
      admin: async () => ({ url: simulated.adminUrl ?? '' }),
    })
    const snapshot = await cluster.collect()
    expect(valueOf(snapshot, facts.deployments)).toHaveLength(5_000)
    expect(snapshot.cost.rpcs).toBe(6 + 4)
  },
)
