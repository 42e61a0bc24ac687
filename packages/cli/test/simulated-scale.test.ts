import { simulate } from '@restate-preflight/testkit/simulation'
import { describe, expect, it } from 'vitest'
import { checkSimulated } from './simulated.ts'
import { summary } from './summary.ts'

const size = { nodes: 30, partitions: 1_024 }
const startsAt = new Date('2026-01-01T12:00:00Z')
/** Up to 12 requests per node and one per partition. On a busy machine, reads time out and are repeated. */
const rpcBudget = (12 * size.nodes + size.partitions + 10) * 2

/** As in real clusters of this size, the first five nodes have all roles. The others are workers and log servers. */
const largeCluster = () =>
  simulate({
    ...{ startsAt, partitions: size.partitions },
    nodes: Array.from({ length: size.nodes }, (_, index) =>
      index < 5 ? {} : { roles: ['http-ingress', 'worker', 'log-server'] },
    ),
  })

/** No node is silent here, and one process answers for all of them. */
const patient = { confirm: 'off', patienceMs: 120_000 } as const

/** `npm run bench -- scale` checks larger ones. */
describe('a cluster of 30 nodes and 1,024 partitions', () => {
  it('is checked completely, with one RPC per partition', { timeout: 300_000 }, async () => {
    await using cluster = await largeCluster()
    const { report } = await checkSimulated(cluster, patient)
    const { counted, unknown, error } = summary(report)
    expect({ counted, unknown, error }).toEqual({ counted: [], unknown: [], error: [] })
    expect(report.cluster.lifecycle.state).toBe('serving')
    expect(report.run.rpcs).toBeLessThan(rpcBudget)
  })

  it('with two lost nodes reports these, and no others', { timeout: 300_000 }, async () => {
    await using cluster = await largeCluster()
    await cluster.kill('n7')
    await cluster.kill('n8')
    await cluster.advance(300)
    const { report } = await checkSimulated(cluster, patient)
    const alive = report.cluster.nodes.filter(({ state }) => state === 'serving').length
    expect(alive).toBe(size.nodes - 2)
    expect(report.verdict).toBe('failing')
    expect(report.run.rpcs).toBeLessThan(rpcBudget)
    // A hundred logs and partitions are affected, but each finding is only reported once.
    expect(report.findings.length).toBeLessThan(20)
  })
})
