// @module-tag clusters
import { writeFile } from 'node:fs/promises'
import { startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { skippedFor, whyNoOwnNetwork } from '@restate-preflight/local-cluster/harness'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { behindPortForward, forwardNode, type ForwardedNode } from './port-forward.ts'
import { check, findingOf, fixture, preflight, problems } from '../../src/preflight.ts'
import { startRecordingProxy } from './recording-proxy.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

const skipped = skippedFor(whyNoOwnNetwork())
const queryPath = '/restate.cluster_ctrl.ClusterCtrlSvc/Query'

/** All requests that restate-preflight may ever send to a node. */
const reads = new Set([
  '/restate.node_ctl_svc.NodeCtlSvc/GetIdent',
  '/restate.node_ctl_svc.NodeCtlSvc/GetMetadata',
  '/restate.metadata_proxy_svc.MetadataProxySvc/Get',
  '/restate.metadata_proxy_svc.MetadataProxySvc/GetVersion',
  '/restate.metadata_server_svc.MetadataServerSvc/Status',
  '/restate.metadata_server_svc.MetadataServerSvc/Get',
  '/restate.metadata_server_svc.MetadataServerSvc/GetVersion',
  '/restate.cluster_ctrl.ClusterCtrlSvc/GetClusterState',
  // Only fixed texts, each of which is a select.
  queryPath,
])

/** Advice that must not be given for healthy nodes. */
const advice = /\b(?:re)?start\b|\bremove/i

/** The steps build on each other. */
describe('a cluster behind a proxy', () => {
  stopAfterFailure()
  let cluster: LocalCluster
  let forwarded: readonly ForwardedNode[] = []
  let ids: ReadonlyMap<string, string>

  beforeAll(async () => {
    cluster = await startCluster({ driver: 'processes', nodes: 3 })
    forwarded = await Promise.all(cluster.nodes.map(forwardNode))
  })
  afterAll(async () => {
    for (const node of forwarded) await node[Symbol.asyncDispose]()
    await cluster.stop()
  })

  it('receives reads only, and each request is counted', async () => {
    const proxies = await Promise.all(cluster.addresses.map(startRecordingProxy))
    try {
      const through = proxies.map(({ address }) => address).join(',')
      const read = (...args: readonly string[]) => {
        for (const proxy of proxies) proxy.paths.length = 0
        return check(through, { args: ['--single-address', '--settle', '0', ...args] })
      }
      for (const provisioned of [false, true]) {
        if (provisioned) {
          await cluster.provision({ node: 'n1' })
          await cluster.waitUntilServing({ settled: false })
          ids = await cluster.nodeIds()
        }
        // An unprovisioned cluster is a finding, which is re-checked, on a busy machine more than once.
        const report = await read('--confirm', provisioned ? 'off' : 'findings')
        const paths = proxies.flatMap((proxy) => proxy.paths)
        expect(paths.length).toBeGreaterThan(10)
        expect(paths.filter((path) => !reads.has(path))).toEqual([])
        // A request that is cancelled before it is sent is also counted.
        expect(report.run.rpcs).toBeGreaterThanOrEqual(paths.length)
        expect(report.run.rpcs).toBeLessThanOrEqual(paths.length + 10)
        expect(paths.length).toBeLessThanOrEqual((provisioned ? 1 : 4) * 50)
      }
      const selected = ['consistency/gossip-matches-polling', 'consistency/settings-agree']
      // On a busy machine, gossip can be late, and nodes may not answer in time.
      await vi.waitFor(async () => {
        const { run, checks, errors } = await read(...selected, '--confirm', 'off')
        const paths = proxies.flatMap((proxy) => proxy.paths)
        expect(paths.filter((path) => !reads.has(path))).toEqual([])
        // One for the gossip of each admin, and one for the settings of all nodes.
        expect(
          paths.filter((path) => path === queryPath),
          JSON.stringify({ errors, paths }),
        ).toHaveLength(4)
        expect(run.effects).toEqual(['linearizable-read', 'local-read'])
        expect(checks.flatMap(({ outcome }) => (outcome === 'skipped' ? [] : [outcome]))).toEqual([
          'pass',
          'pass',
        ])
      }, eventually)
    } finally {
      for (const proxy of proxies) proxy.close()
    }
  })

  /** Only n1 can be reached, and not at its advertised address. */
  const throughOne = () => {
    const [n1] = forwarded
    if (n1 === undefined) throw new Error('a cluster of three nodes')
    return { within: behindPortForward({ 5122: n1 }) }
  }

  it('passes through a port-forward if it is healthy, and lists the nodes that cannot be reached', async ({
    skip,
  }) => {
    skip(skipped !== undefined)
    const report = await check('http://localhost:5122', throughOne())
    expect(problems(report)).toEqual([])
    expect(report.gate).toMatchObject({ exitCode: 0, reasons: [] })
    expect(report.cluster.lifecycle).toMatchObject({ state: 'serving', nextSteps: [] })
    const others = ['n2', 'n3'].map((name) => ids.get(name)).toSorted()
    expect(report.errors.map(({ code, target }) => `${code} ${target}`).toSorted()).toEqual(
      others.map((id) => `RP6006 ${id}`),
    )
    const text = await preflight(['check', '-s', 'http://localhost:5122', '-o', 'pretty'], throughOne())
    expect(text.exitCode).toBe(0)
    expect(text.stdout).toContain('This machine cannot reach')
    for (const id of others) expect(text.stdout).toContain(`(${id})`)
    expect(text.stdout).not.toMatch(advice)
  })

  it('is read completely if its addresses are mapped', async ({ skip }) => {
    skip(skipped !== undefined)
    const ports = cluster.addresses.map((address, index) => [address, 15_120 + index] as const)
    const config = fixture('port-forward.config.json')
    const addressMap = Object.fromEntries(ports.map(([at, port]) => [at, `http://localhost:${port}`]))
    await writeFile(
      config,
      JSON.stringify({ clusters: { far: { addresses: cluster.addresses, addressMap } } }),
    )
    const within = behindPortForward(
      Object.fromEntries(forwarded.map((node, index) => [15_120 + index, node])),
    )
    const args = ['--config', config, '--cluster', 'far', '-o', 'json']
    const { exitCode, stdout } = await preflight(['check', ...args], { within })
    expect(exitCode).toBe(0)
    expect(JSON.parse(stdout)).toMatchObject({ errors: [], coverage: 1 })
    const listed = await preflight(['metadata', 'list', ...args], { within })
    expect(listed).toMatchObject({ exitCode: 0 })
  })

  it('reports a node that hangs or dies, and no other', async ({ skip }) => {
    skip(skipped !== undefined)
    const n3 = cluster.node('n3')
    for (const end of ['pause', 'kill'] as const) {
      await n3[end]()
      // The node that can be reached must notice it first.
      await vi.waitFor(async () => {
        const report = await check('http://localhost:5122', throughOne())
        expect(report.gate.exitCode).toBe(1)
        expect(findingOf(report, 'health/node-alive')).toMatchObject({
          severity: expect.stringMatching(/high|critical/),
          targets: [{ kind: 'node', id: ids.get('n3') }],
        })
      }, eventually)
    }
  })
})
