// @module-tag depth
import { startCluster, whyNoContainers } from '@restate-preflight/local-cluster'
import { describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { withHost } from '../../src/hosts-file.ts'
import { never, nodeStatesIn, observe, serves, tell } from './observe.ts'
import {
  check,
  findingOf,
  isRecording,
  preflight,
  problems,
  stateOf,
  stepsText,
} from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'

const reason = await whyNoContainers()

// Skipped only if no container engine is running, which the title shows, and never with CI=true.
describe.skipIf(reason !== undefined)(
  `a container that is cut off from its peers${reason === undefined ? '' : ` (skipped: ${reason})`}`,
  () => {
    it('is isolated although it reports itself as alive, and serves again once the network is restored', async () => {
      await using cluster = await startCluster({ driver: 'containers', nodes: 3 })
      const all = cluster.addresses.join(',')
      const [n1, n2, n3] = cluster.nodes
      if (!n1 || !n2 || !n3) throw new Error('a cluster of three nodes')
      await cluster.provision({ node: 'n1' })
      await observe(all, { until: serves, wrong: never('degraded', 'split') })

      const watching = observe(all, {
        until: ({ nodes }) => nodes[n3.address] === 'isolated',
        wrong: never('unprovisioned', 'split', 'no-contact'),
      })
      const inspect = async () => {
        const cut = await watching
        tell('a node is cut off', cut, cluster.nodes)
        for (const each of [n1, n2]) expect(nodeStatesIn(cut, each.address)).toEqual(['serving'])
        // On a busy machine, other nodes may not answer in time either.
        await vi.waitFor(async () => {
          const report = await check(all, {
            scenario: 'containers-isolated',
            args: ['--settle', '0', '--rpc-timeout', '3s'],
          })
          expect(report.cluster.lifecycle.state).toBe('degraded')
          expect(stateOf(report, 'n3')).toBe('isolated')
          expect(findingOf(report, 'health/node-alive')).toMatchObject({
            message: 'isolated',
            // Critical if partitions or a quorum depend on it.
            severity: expect.stringMatching(/^(?:high|critical)$/),
            confirmation: 'confirmed',
          })
        }, eventually)

        // From this node alone, it looks like a store without a quorum. Nodes that were not asked are not blamed.
        const alone = await check(n3.address, {
          scenario: 'containers-isolated-asked-alone',
          args: ['--rpc-timeout', '5s', '--confirm', 'off', '--single-address'],
        })
        const { state, nextSteps } = alone.cluster.lifecycle
        expect(state).toBe('metadata-unavailable')
        expect(nextSteps).toEqual([
          { text: 'To check the other metadata servers too, remove --single-address.' },
          { text: 'Do not provision again. That would create a second cluster.' },
        ])
      }
      const restore = async () => {
        await n3.rejoin()
        const healed = await observe(all, {
          until: serves,
          wrong: never('unprovisioned', 'split', 'no-contact'),
        })
        tell('the network is restored', healed, cluster.nodes)
        expect(nodeStatesIn(healed, n3.address).at(-1)).toBe('serving')
      }
      await solve(cluster, {
        args: ['--rpc-timeout', '3s'],
        faults: [
          {
            fault: 'The network between a node and the others fails',
            finds: [
              'health/node-alive isolated',
              'health/one-metadata-leader views-differ',
              'consistency/admin-views-agree views-differ',
            ],
            provoke: () => n3.isolate(),
            byHand: { before: inspect, after: restore },
          },
        ],
      })
      await cluster.waitUntilServing({ settled: isRecording })
      const whole = await check(n1.address, { scenario: 'containers-healed' })
      expect(problems(whole)).toEqual([])

      // The name of all nodes still leads to one that works.
      await n1.kill()
      const named = await check('http://restate-cluster:5122', {
        args: ['--settle', '0', '--confirm', 'off'],
        within: await withHost('restate-cluster', cluster.addresses),
      })
      expect(stateOf(named, 'n1')).not.toBe('serving')
      for (const name of ['n2', 'n3']) expect(stateOf(named, name)).toBe('serving')
    })
  },
)

// By default, each node only has its own metadata address. If both had both addresses, the result would be a race: a node
// that is still joining may ask the store of the other cluster, which rejects its fingerprint, and the node exits.
describe('two separately provisioned nodes with the same cluster name', () => {
  it('are a split with both fingerprints, without advice to provision', async () => {
    const clusterName = 'local-split'
    await using first = await startCluster({ clusterName, nodes: [{ name: 'n1' }] })
    await using second = await startCluster({ clusterName, nodes: [{ name: 'n2' }] })
    const all = [...first.addresses, ...second.addresses].join(',')
    const watching = observe(all, {
      until: ({ cluster, nodes }) =>
        cluster === 'split' && Object.values(nodes).every((state) => state === 'serving'),
      wrong: never('serving'),
    })
    for (const cluster of [first, second]) await cluster.restatectl(['provision', '--yes'])
    tell('each is provisioned by itself', await watching, [...first.nodes, ...second.nodes])
    const report = await check(all, { scenario: 'split' })
    expect(report.cluster.lifecycle.state).toBe('split')
    const finding = findingOf(report, 'provisioning/one-cluster')
    expect(finding).toMatchObject({ message: 'split', severity: 'critical' })
    const fingerprints = await Promise.all([...first.addresses, ...second.addresses].map(fingerprintThrough))
    expect(new Set(fingerprints).size).toBe(2)
    for (const fingerprint of fingerprints) expect(finding.details).toContain(fingerprint)
    const advice = stepsText([
      ...report.cluster.lifecycle.nextSteps,
      ...report.findings.flatMap(({ actions }) => actions),
    ])
    expect(advice).not.toContain('restatectl provision')
    expect(report.cluster.lifecycle.nextSteps[0]?.text).toContain('Do not provision anything')
    const waited = await preflight(['wait', '--for', 'serving', '-s', all])
    expect(waited).toMatchObject({ exitCode: 4 })
    expect(waited.stdout).toContain('waiting cannot help: the cluster is split')
  })
})

const fingerprintThrough = async (address: string): Promise<string> => {
  const report = await check(address, { args: ['--confirm', 'off', '--single-address'] })
  const { fingerprint } = report.cluster
  if (fingerprint === null) throw new Error(`${address} knows of no cluster`)
  return fingerprint
}
