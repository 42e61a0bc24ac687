// @module-tag clusters
import { randomBytes, randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { startCluster, type LocalCluster, mountDisk } from '@restate-preflight/local-cluster'
import {
  answerMs,
  callAll,
  type Counter,
  counterIn,
  graceMs,
  snapshotSettings,
  startObjectStore,
  suspects,
  verdictOn,
} from '@restate-preflight/local-cluster/harness'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { operatorOf } from '../../src/operator.ts'
import { check, findingOf, fixture, preflight, stepsText } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

/** Exit 0 means that every partition has a leader that executes calls. Run in parallel, because the tests mostly wait. */
describe.concurrent('a cluster that executes no calls', () => {
  it('fails if an active leader applies nothing', async () => {
    await using cluster = await startCluster({ nodes: 1 })
    await cluster.provision()
    await cluster.waitUntilServing()
    const { ctl } = operatorOf(() => cluster)
    await ctl('logs', 'forced-seal', '0', '100000')
    await delay(10_000)
    await ctl('logs', 'reconfigure', '--log-id', '0')
    const report = await check(cluster.addresses[0] ?? '', { scenario: 'partition-stuck' })
    expect(report).toMatchObject({ verdict: 'failing', gate: { exitCode: 1 } })
    expect(findingOf(report, 'health/partition-makes-progress')).toMatchObject({
      severity: 'critical',
      targets: [{ kind: 'partition', id: '0' }],
    })
    expect(report.cluster.partitions?.stopped).toMatchObject([{ partition: 0, because: 'no-progress' }])
  })

  it('fails if the snapshot repository does not answer, and the finding names the store', async () => {
    await using store = await startObjectStore()
    store.pause()
    await using cluster = await startCluster({ driver: 'processes', nodes: 2, env: snapshotSettings(store) })
    await cluster.provision({ logReplication: 2, partitionReplication: 2 })
    await vi.waitFor(async () => {
      const report = await check(cluster.addresses[0] ?? '', { args: ['--settle', '5s'] })
      expect(report.gate.exitCode).toBe(1)
      const finding = findingOf(report, 'health/partition-led')
      expect(finding).toMatchObject({ message: 'no-replica-starts', severity: 'critical', causedBy: null })
      expect(stepsText(finding.actions)).toContain('the snapshot repository does not answer')
      expect(findingOf(report, 'consistency/partition-has-log').causedBy).toBe(finding.id)
    }, eventually)
    await solve(cluster, {
      args: ['health/partition-led'],
      faults: [
        {
          fault: 'The snapshot repository does not answer when the first replicas start',
          finds: ['health/partition-led no-replica-starts'],
          byHand: { after: async () => store.resume() },
        },
      ],
    })
  })

  it('fails if the disk of the only node is full, and the advice is about the disk', async ({ skip }) => {
    const mounted = mountDisk()
    if ('unavailable' in mounted) return skip(`cannot mount a disk: ${mounted.unavailable}`)
    using disk = mounted
    const env = { RESTATE_BASE_DIR: join(disk.path, 'n1') }
    await using cluster = await startCluster({ driver: 'processes', nodes: [{ env }] })
    await cluster.provision()
    await cluster.waitUntilServing({ settled: false })
    await using counter = await counterIn(cluster)
    disk.fill()
    const load = new AbortController()
    using _ = { [Symbol.dispose]: () => load.abort() }
    void counter.callUntil(load.signal, randomBytes(300_000).toString('base64'))
    await vi.waitFor(async () => {
      const { gate, findings } = await check(cluster.addresses[0] ?? '', { args: ['--settle', '0'] })
      expect(gate.exitCode).toBe(1)
      const advice = stepsText(
        findings.filter(({ causedBy }) => causedBy === null).flatMap(({ actions }) => actions),
      )
      expect(advice).toMatch(/disk/)
      expect(advice).not.toMatch(/snapshot repository/)
    }, eventually)
  })
})

/** With the default settings, a check waits while a cluster is still changing. */
describe('a cluster that is still changing', () => {
  stopAfterFailure()
  let cluster: LocalCluster
  let counter: Counter
  let address = ''
  const partitions = 4
  beforeAll(async () => {
    cluster = await startCluster({ driver: 'processes', nodes: 3, clusterName: 'shop' })
    address = cluster.addresses[0] ?? ''
  })
  afterAll(async () => {
    await counter[Symbol.asyncDispose]()
    await cluster.stop()
  })

  it('passes after it was provisioned, once all partitions have a leader', async () => {
    await cluster.provision({ partitions })
    const { gate, cluster: seen } = await check(address)
    expect(gate.reasons).toEqual([])
    expect(seen.partitions?.led).toBe(seen.partitions?.count)
    counter = await counterIn(cluster)
    await counter.callAll(cluster.node('n1'), answerMs)
  })

  it('has examined nodes, calls and services once it runs a service', async () => {
    const { gate, scope } = await check(address, { scenario: 'healthy-with-services' })
    expect(gate.exitCode).toBe(0)
    expect(scope).toMatchObject({
      nodes: { status: 'examined' },
      calls: { status: 'examined' },
      services: { status: 'examined' },
    })
  })

  it('does not pass while calls hang after two nodes were killed and restarted', async () => {
    const nodes = [cluster.node('n2'), cluster.node('n3')]
    await Promise.all(nodes.map((node) => node.kill()))
    await Promise.all(nodes.map((node) => node.start()))
    await using callers = callAll(cluster.nodes, partitions)
    const beganMs = performance.now()
    const { exitCode } = (await check(address)).gate
    const run = { beganMs, endedMs: performance.now(), exitCode, timedOut: false, allUp: true }
    const record = { calls: callers.calls, interventions: [] }
    const hanging = suspects(run, record, run.endedMs)
    // It is only a false pass if new calls of these partitions are not answered either.
    callers.begin(hanging)
    if (hanging.length > 0) await delay(graceMs + answerMs)
    expect(verdictOn(run, record)).toEqual({ kind: 'right' })
  })

  it('passes without a node whose loss is accepted, although some checks cannot run', async () => {
    await cluster.node('n3').kill()
    const passes = async () => {
      const [report, waivers] = [fixture(`${randomUUID()}.json`), fixture(`${randomUUID()}.yaml`)]
      await preflight(['check', '-s', address, '-o', `json=${report}`])
      const accept = ['--all', '--from', report, '--for', '1h', '--reason', 'in repair', '--waivers', waivers]
      await preflight(['waiver', 'add', ...accept])
      return check(address, { args: ['--waivers', waivers, '--fail-on-unknown', 'any'] })
    }
    // Until the cluster has moved its leaders, each report contains new findings.
    await expect.poll(async () => (await passes()).gate.exitCode, eventually).toBe(0)
  })
})
