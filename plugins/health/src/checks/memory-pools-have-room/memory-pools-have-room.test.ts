import { facts } from '@restate-preflight/core'
import type { MemoryPoolMetrics } from '@restate-preflight/core/model'
import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { memoryPoolsHaveRoom } from './memory-pools-have-room.ts'

const withPools = (memoryPools: readonly MemoryPoolMetrics[] | null) =>
  clusterBuilder().change(facts.metrics, (metrics) => ({ ...metrics, memoryPools }), 'N2')

checkTester(memoryPoolsHaveRoom, {
  passes: [
    { name: 'pools with free memory', snapshot: clusterBuilder() },
    {
      name: 'a pool just below the limit, and one without a limit',
      snapshot: withPools([
        { name: 'gossip', usedBytes: 899, capacityBytes: 1_000 },
        { name: 'invoker', usedBytes: 10 ** 12, capacityBytes: null },
      ]),
    },
    {
      name: 'usage that the configuration allows',
      snapshot: withPools([{ name: 'gossip', usedBytes: 990, capacityBytes: 1_000 }]),
      options: { usedPercent: 100 },
    },
  ],
  finds: [
    {
      name: 'pools that are nearly full',
      snapshot: withPools([
        { name: 'gossip', usedBytes: 900, capacityBytes: 1_000 },
        { name: 'invoker', usedBytes: 2_000, capacityBytes: 2_000 },
      ]),
      findings: [
        {
          message: 'full',
          targets: ['N2'],
          magnitude: 2,
          data: { pools: ['gossip 90%', 'invoker 100%'], limit: 90 },
        },
      ],
    },
  ],
  skipped: [{ name: 'Restate 1.6', snapshot: clusterBuilder({ version: '1.6.2' }) }],
  unknown: [{ name: 'a node that exports no pools', snapshot: withPools(null), targets: ['N2'] }],
})
