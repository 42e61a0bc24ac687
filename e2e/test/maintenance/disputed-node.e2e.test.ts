// @module-tag advice
import { readFile } from 'node:fs/promises'
import { availableVersions, startCluster } from '@restate-preflight/local-cluster'
import { expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { check, preflight } from '../../src/preflight.ts'

it('can-i does not rely on a node that answers, but that gossip counts as dead', async () => {
  await using cluster = await startCluster({ nodes: 3 })
  await cluster.provision({ partitions: 2 })
  await cluster.waitUntilServing({ settled: false })
  const canStop = async (...args: readonly string[]) => {
    const { stdout } = await preflight([
      'can-i',
      'stop',
      ...args,
      '-s',
      cluster.addresses.join(','),
      '-o',
      'json',
    ])
    return JSON.parse(stdout) as { readonly answer: string }
  }
  const n3 = cluster.node('n3')
  await n3.kill()
  // It gossips so rarely that the others give it up between two messages.
  await n3.start({ env: { RESTATE_GOSSIP_TICK_INTERVAL: '3s' } })
  await vi.waitFor(async () => {
    expect(await canStop('n2')).toMatchObject({
      answer: 'not-now',
      rule: 'node-disputed',
      because: expect.stringMatching(/^the cluster would need n3 \(N\d\), but gossip on /),
    })
  }, eventually)
  expect((await canStop('n2', '--wait', '20s')).answer).not.toBe('yes')

  await n3.kill()
  await n3.start()
  expect((await canStop('n2', '--wait', '2m')).answer).toBe('yes')
})

interface SavedClocks {
  readonly facts: {
    readonly 'node.clock': Readonly<
      Record<string, { readonly value: Readonly<Record<'minAheadMs' | 'maxAheadMs', number>> }>
    >
  }
}

// All nodes use the clock of this machine, so each true offset is 0.
it.each(availableVersions())(
  'the clocks of Restate %s are read, with and without the admin role',
  async (version) => {
    await using cluster = await startCluster({
      version,
      nodes: [{}, { roles: ['worker', 'log-server'] }],
    })
    await cluster.provision({ partitions: 1 })
    await cluster.waitUntilServing({ settled: false })
    const report = await check(cluster.addresses.join(','), { args: ['health/clocks-agree'] })
    expect(report.checks).toContainEqual(
      expect.objectContaining({ id: 'health/clocks-agree', outcome: 'pass' }),
    )
    const { facts } = JSON.parse(await readFile(report.snapshotFile, 'utf8')) as SavedClocks
    const clocks = Object.values(facts['node.clock']).map(({ value }) => value)
    expect(clocks.map(({ minAheadMs, maxAheadMs }) => minAheadMs <= 0 && maxAheadMs >= 0)).toEqual([
      true,
      true,
    ])
  },
)
