// @module-tag depth
import { startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { check, preflight, problems, status } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

/** Each node has only some of the roles, and most of them have an address of another kind. */
const nodes = {
  n1: { roles: ['admin', 'metadata-server'], host: '[::1]' },
  n2: { roles: ['metadata-server'] },
  n3: { roles: ['metadata-server', 'log-server'], host: 'localhost' },
  n4: { roles: ['log-server'], host: 'unix' },
  n5: { roles: ['worker', 'http-ingress'] },
  n6: { roles: ['worker', 'http-ingress', 'log-server', 'admin'] },
} as const

describe('a cluster with dedicated roles and all kinds of addresses', () => {
  stopAfterFailure()
  let cluster: LocalCluster

  beforeAll(async () => {
    cluster = await startCluster({
      driver: 'processes',
      nodes: Object.entries(nodes).map(([name, node]) => ({ name, ...node })),
    })
  })
  afterAll(() => cluster.stop())

  it('is recognized as ready to be provisioned', async () => {
    const { lifecycle, provisioning } = (await status(cluster.addresses.join(','))).cluster as Awaited<
      ReturnType<typeof status>
    >['cluster'] & { readonly provisioning: { readonly lines: readonly { readonly status: string }[] } }
    expect(lifecycle.state).toBe('unprovisioned')
    expect(provisioning.lines.filter((line) => line.status !== 'ok')).toEqual([])
    await cluster.provision()
    await cluster.waitUntilServing({ settled: false })
  })

  it.each(Object.keys(nodes))('has no findings through %s', async (name) => {
    const report = await check(cluster.node(name).address)
    expect(problems(report)).toEqual([])
    expect(report).toMatchObject({ errors: [], coverage: 1, gate: { exitCode: 0 } })
    expect(report.cluster.nodes.map((node) => node.state)).toEqual(Array(6).fill('serving'))
  })

  it.each(Object.keys(nodes))('can do without %s', async (name) => {
    const { exitCode, stdout } = await preflight([
      ...['can-i', 'stop', name, '--wait', '2m', '-s', cluster.addresses[0] ?? ''],
    ])
    expect({ exitCode, stdout }).toEqual({ exitCode: 0, stdout: expect.stringMatching(/^✓ Yes/) })
  })

  it('has no admin node if both are down, until one is started', async () => {
    await solve(cluster, {
      args: ['health/admin-ready'],
      faults: [
        {
          fault: 'All nodes with the admin role are down',
          finds: ['health/admin-ready no-admin'],
          provoke: () => Promise.all([cluster.node('n1').kill(), cluster.node('n6').kill()]),
          byHand: { after: () => cluster.node('n1').start() },
        },
      ],
    })
  })
})
