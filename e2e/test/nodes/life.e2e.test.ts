// @module-tag clusters
import { startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { check, findingOf, isRecording, problems, stateOf, status, stepsText } from '../../src/preflight.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

/** The lifecycle of a cluster of processes. Each step leaves the cluster as the next one expects it. */
describe('a cluster during its lifecycle', () => {
  stopAfterFailure()
  let cluster: LocalCluster
  let address = ''

  beforeAll(async () => {
    cluster = await startCluster({ nodes: 3, clusterName: 'shop' })
    address = cluster.addresses[0] ?? ''
  })
  afterAll(() => cluster.stop())

  it('is reported as unprovisioned, with the next steps', async () => {
    const report = await check(cluster.addresses.join(','), { scenario: 'unprovisioned' })
    expect(report.cluster.lifecycle.state).toBe('unprovisioned')
    expect(report.cluster.nodes.map(({ state }) => state)).toEqual(Array(3).fill('awaiting-provisioning'))
    expect(report).toMatchObject({ verdict: 'failing', gate: { exitCode: 1 } })
    expect(problems(report)).toEqual(['provisioning/cluster-provisioned not-provisioned cluster'])
    expect(stepsText(findingOf(report, 'provisioning/cluster-provisioned').actions)).toContain(
      'restatectl provision',
    )
  })

  it('passes during the bootstrap only once all partitions have leaders', async () => {
    await cluster.provision()
    const early = await check(address, {
      scenario: 'bootstrapping',
      args: ['--settle', '0', '--confirm', 'off'],
    })
    // A fast machine may have elected all leaders by now.
    if (early.gate.exitCode === 0) expect(early.cluster.partitions).toMatchObject({ led: 4, stopped: [] })
    // A slow machine may need longer than the default to elect the first leaders.
    const { gate, cluster: seen } = await check(address, { args: ['--settle', '90s'] })
    expect(gate).toMatchObject({ exitCode: 0, reasons: [] })
    expect(seen.partitions).toMatchObject({ count: 4, led: 4, stopped: [] })
  })

  it('is healthy, and is only read from', async () => {
    // Restate may still add replicas after the first leaders were elected.
    const report = await vi.waitFor(async () => {
      const seen = await cluster.whileNothingMoves(() => check(address, { scenario: 'healthy' }), {
        settled: isRecording,
      })
      expect(seen.cluster.lifecycle.state).toBe('serving')
      return seen
    }, eventually)
    expect(report.findings.filter(({ severity }) => severity !== 'info')).toEqual([])
    expect(report).toMatchObject({
      verdict: 'ok',
      grade: { letter: 'A', score: 100 },
      coverage: 1,
      gate: { exitCode: 0 },
    })
    // A simulated cluster shows the exact number. On a busy machine, a real one is read several times.
    expect(report.run.rpcs).toBeGreaterThan(0)
    expect(
      report.run.effects.filter((effect) => effect !== 'local-read' && effect !== 'linearizable-read'),
    ).toEqual([])
  })

  it('is degraded after one node was killed, and the report names the node', async () => {
    await cluster.node('n3').kill()
    const report = await check(address, { scenario: 'node-killed' })
    // F while the node still leads partitions that no other node has taken over.
    expect(report).toMatchObject({
      verdict: 'failing',
      grade: { letter: expect.stringMatching(/^[DF]$/) },
      gate: { exitCode: 1 },
      cluster: { lifecycle: { state: 'degraded' } },
    })
    expect(stateOf(report, 'n3')).toBe('unreachable')
    expect(findingOf(report, 'health/node-alive')).toMatchObject({
      message: 'no-answer',
      severity: expect.stringMatching(/^(high|critical)$/),
      confirmation: 'confirmed',
    })
    expect(findingOf(report, 'health/node-alive').targets).toHaveLength(1)
  })

  it('is degraded while a node hangs, which is not reported as dead', async () => {
    await cluster.node('n3').start()
    await cluster.waitUntilServing({ settled: isRecording })
    await cluster.node('n2').pause()
    const report = await check(address, { scenario: 'node-hung', args: ['--rpc-timeout', '3s'] })
    expect(report).toMatchObject({ verdict: 'failing', gate: { exitCode: 1 } })
    expect(stateOf(report, 'n2')).toBe('hung')
    const finding = findingOf(report, 'health/node-alive')
    expect(finding).toMatchObject({ message: 'hung', confirmation: 'confirmed' })
    // It is critical while the node leads partitions that no other node has taken over.
    expect(['high', 'critical']).toContain(finding.severity)
    await cluster.node('n2').resume()
    if (isRecording) await cluster.waitUntilServing()
  })

  it('is metadata-unavailable without a quorum, without advice to provision', async () => {
    await cluster.node('n2').kill()
    await cluster.node('n3').kill()
    // Members refresh their view every 5 s; until then the survivor still names the old leader.
    await vi.waitUntil(
      async () => (await status(address)).cluster.lifecycle.state === 'metadata-unavailable',
      eventually,
    )
    const report = await check(address, {
      scenario: 'quorum-lost',
      // Takes half a minute.
      args: isRecording ? ['--confirm', 'all'] : [],
    })
    expect(report).toMatchObject({
      verdict: 'failing',
      grade: { letter: 'F' },
      gate: { exitCode: 1 },
      cluster: { lifecycle: { state: 'metadata-unavailable' } },
    })
    expect(findingOf(report, 'health/metadata-quorum').severity).toBe('critical')
    expect(stepsText(report.cluster.lifecycle.nextSteps)).not.toContain('restatectl provision')
  })

  it('has the state no-contact and is inconclusive once all nodes are gone', async () => {
    await Promise.all(cluster.nodes.map((node) => node.kill()))
    const report = await check(address, { scenario: 'no-contact' })
    expect(report).toMatchObject({
      verdict: 'inconclusive',
      grade: { letter: null },
      gate: { exitCode: 3 },
      cluster: { lifecycle: { state: 'no-contact' } },
      findings: [],
    })
    expect(report.errors.map(({ code }) => code)).toContain('RP2101')
  })
})
