import { type SimulatedCluster, simulate } from '@restate-preflight/testkit/simulation'
import { expect, it } from 'vitest'
import { checkSimulated } from './simulated.ts'

/** A read and its re-check each probe 24 partitions through 3 ingresses. */
const maxRpcs = 170 + 2 * 72

const options = { startsAt: new Date('2026-01-01T12:00:00Z'), partitions: 24 }

const hangAndResume = async (cluster: SimulatedCluster) => {
  for (const node of ['n2', 'n3']) await cluster.hang(node)
  await cluster.advance(10_000)
  for (const node of ['n2', 'n3']) await cluster.resume(node)
}

const stories: Record<string, (cluster: SimulatedCluster) => Promise<unknown>> = {
  'is healthy': async () => undefined,
  'has lost a node': (cluster) => cluster.run([{ do: 'kill', node: 'n3' }, { do: 'settle' }]),
  'has lost a node, while another hangs': (cluster) =>
    cluster.run([{ do: 'kill', node: 'n3' }, { do: 'settle' }, { do: 'hang', node: 'n2' }]),
  'has recovered from a hang': async (cluster) => {
    await hangAndResume(cluster)
    await cluster.run([{ do: 'settle' }])
  },
}

it.for(Object.entries(stories))('an audit stays within its RPCs if the cluster %s', async ([, play]) => {
  await using cluster = await simulate(options)
  await play(cluster)
  const { report } = await checkSimulated(cluster, { costly: true, patienceMs: 4_000 })
  const received = cluster
    .asked()
    .values()
    .reduce((sum, count) => sum + count, 0)
  expect(received).toBeGreaterThan(24)
  expect(Math.max(received, report.run.rpcs)).toBeLessThanOrEqual(maxRpcs)
})

it('an audit starts over once if the cluster recovers from a hang during its re-checks', async () => {
  await using cluster = await simulate(options)
  await hangAndResume(cluster)
  const { report } = await checkSimulated(cluster, { costly: true })
  // Two reads and three re-checks.
  expect(cluster.asked().get('/restate/invocation/ID/output')).toBe(5 * 72)
  expect(report.verdict).toBe('ok')
  expect(report.run.rpcs).toBeLessThanOrEqual(2 * maxRpcs)
})
