// @module-tag depth
import { dirname } from 'node:path'
import { findFreePorts, startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { startRelay } from '@restate-preflight/local-cluster/harness'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { check, findingOf, preflight, stepsText } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

/** There must be no advice to change nodes that may belong to another team. Only the node itself may get its original data back. */
const harmful = /(?<!(?:empty|original) data )director|disk|delete|restatectl provision/i

/** One cluster, which loses the address of a node, then the addresses of all nodes. */
describe('a cluster whose addresses change', () => {
  stopAfterFailure()
  let cluster: LocalCluster
  let ids: ReadonlyMap<string, string>

  beforeAll(async () => {
    cluster = await startCluster({ driver: 'processes', nodes: 3 })
    await cluster.provision({ node: 'n1' })
    await cluster.waitUntilServing({ settled: false })
    ids = await cluster.nodeIds()
  })
  afterAll(() => cluster.stop())

  const separateAddresses = (other: LocalCluster): Promise<void> => {
    const args = ['provisioning/one-cluster', '-s', other.addresses[0] ?? '']
    return solve(cluster, {
      ask: ['n1'],
      args,
      faults: [
        {
          fault: 'A check gets the addresses of two clusters',
          finds: ['provisioning/one-cluster several-clusters'],
          byHand: { after: async () => args.splice(1) },
        },
      ],
    })
  }
  const chooseFreeAddress = async (): Promise<void> => {
    const free = `127.0.0.1:${(await findFreePorts(1))[0]}`
    const own = [cluster.node('n1').address, cluster.node('n2').address, `http://${free}`]
    const env = {
      RESTATE_BIND_ADDRESS: free,
      RESTATE_ADVERTISED_ADDRESS: `http://${free}`,
      // A node exits if it asks the other cluster for metadata.
      RESTATE_METADATA_CLIENT__ADDRESSES: JSON.stringify(own),
    }
    /** The node exits if it asks the other cluster for metadata after all. Then an operator starts it again. */
    const startThere = () =>
      vi.waitFor(async () => {
        const n3 = cluster.node('n3')
        if (!n3.running) await n3.start({ env })
        const [row] = await cluster.sql("select address from nodes where name = 'n3' and state = 'alive'")
        expect(row?.['address']).toContain(free)
      }, eventually)
    await solve(cluster, {
      args: ['health/node-alive'],
      faults: [
        {
          fault: 'A node is down, and another cluster has taken over its address',
          finds: ['health/node-alive other-cluster'],
          byHand: { after: startThere },
        },
      ],
    })
  }

  it('names another cluster that took over the address of a node, without harmful advice', async () => {
    const n3 = cluster.node('n3')
    await n3.kill()
    for (const [clusterName, advised] of [
      ['another-team', separateAddresses],
      [cluster.name, chooseFreeAddress],
    ] as const) {
      await using other = await startCluster({ driver: 'processes', clusterName, nodes: 1 })
      await other.provision()
      await other.waitUntilServing({ settled: false })
      const { hostname, port } = new URL(n3.address)
      await using _taken = await startRelay(other.addresses[0] ?? '', {
        from: { host: hostname, port: Number(port) },
      })
      const [first = ''] = cluster.addresses
      for (const given of [first, cluster.addresses.join(',')]) {
        // On a busy machine, a node may not answer in time.
        const report = await vi.waitFor(async () => {
          const seen = await check(given)
          expect(findingOf(seen, 'health/node-alive')).toMatchObject({
            message: 'other-cluster',
            causedBy: null,
            targets: [{ kind: 'node', id: ids.get('n3') }],
            details: expect.stringContaining(`"${clusterName}"`),
          })
          return seen
        }, eventually)
        expect(report.cluster.lifecycle.state).toBe('degraded')
        expect(report.cluster.nodes.map(({ name }) => name).toSorted()).toEqual(['n1', 'n2', 'n3'])
        const advice = stepsText([
          ...report.cluster.lifecycle.nextSteps,
          ...report.findings.flatMap(({ actions }) => actions),
        ])
        expect(advice).not.toMatch(harmful)
      }
      await advised(other)
    }
    await n3.kill()
    await n3.start()
    // It registers its old address again.
    await cluster.waitUntilServing({ settled: false })
  })

  it('recovers by following the advice if all nodes have new addresses', async () => {
    const baseDir = dirname(cluster.node('n1').dataDir)
    for (const node of cluster.nodes) await node.kill()

    const env = { RESTATE_BASE_DIR: baseDir }
    await using after = await startCluster({
      driver: 'processes',
      nodes: 3,
      clusterName: cluster.name,
      env,
    })
    const all = after.addresses.join(',')
    const moves = cluster.nodes.map(({ name, address }) => ({
      name,
      from: address,
      to: after.node(name).address,
    }))
    const report = await vi.waitFor(async () => {
      const seen = await check(all, { args: ['--settle', '0'] })
      expect(findingOf(seen, 'health/metadata-quorum')).toMatchObject({ message: 'moved', causedBy: null })
      return seen
    }, eventually)
    expect(report.gate.exitCode).toBe(1)
    const { state, nextSteps } = report.cluster.lifecycle
    expect(state).toBe('metadata-unavailable')
    for (const { name, from, to } of moves) {
      const step = nextSteps.find(({ text }) => text.includes(`(${ids.get(name)})`))
      // n3 has had two addresses, and the others may have been stopped before they read the latest one.
      const old = name === 'n3' ? 'http:\\S+' : from
      expect(step?.text).toMatch(new RegExp(`forward ${old} to ${to}\\.$`))
    }

    await solve(after, {
      args: ['health/metadata-quorum'],
      faults: [
        {
          fault: 'All nodes start with new addresses',
          finds: ['health/metadata-quorum moved'],
          byHand: {
            after: async () => {
              const forwards = await Promise.all(
                moves
                  .slice(0, 2)
                  .map(({ from, to }) =>
                    startRelay(to, { from: { host: '127.0.0.1', port: Number(new URL(from).port) } }),
                  ),
              )
              const waited = await preflight(['wait', '--for', 'serving', '--timeout', '2m', '-s', all])
              for (const each of forwards) await each[Symbol.asyncDispose]()
              expect(waited).toMatchObject({ exitCode: 0 })
            },
          },
        },
      ],
    })
    const healed = await preflight(['status', '-s', after.addresses[0] ?? '', '-o', 'json'])
    const { cluster: seen } = JSON.parse(healed.stdout) as Awaited<ReturnType<typeof check>>
    expect(seen.nodes.map(({ address }) => address).toSorted()).toEqual(after.addresses.toSorted())
  })
})
