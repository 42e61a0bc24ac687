import { facts, valueOf } from '@restate-preflight/core'
import { isCounted } from '@restate-preflight/core/host'
import { simulate } from '@restate-preflight/testkit/simulation'
import { comparable } from '@restate-preflight/testkit/comparable'
import { describe, expect, it, vi } from 'vitest'
import { checkSimulated } from './simulated.ts'
import { summary } from './summary.ts'

const startsAt = new Date('2026-01-01T12:00:00Z')

const noSnapshots = 'info health/snapshots-taken no-destination not-needed'

describe('a simulated cluster', () => {
  it.each([
    ['1.8.1', 1, [], [noSnapshots]],
    ['1.7.12', 1, [], [noSnapshots]],
    // It reports no settings.
    ['1.6.2', 1, [], []],
  ] as const)('of %s is healthy', async (version, coverage, unknown, infos) => {
    await using cluster = await simulate({ startsAt, version })
    const { report } = await checkSimulated(cluster, { costly: true })
    expect(summary(report)).toEqual({
      state: 'serving',
      nodes: ['n1 serving', 'n2 serving', 'n3 serving'],
      ...{ verdict: 'ok', grade: 'A', exitCode: 0, coverage },
      ...{ counted: [], others: infos, unknown, error: [] },
    })
    expect(report.cluster.versions).toEqual([version])
  })

  it('includes costly facts in comparisons only if requested, and settings regardless of names and addresses', async () => {
    await using cluster = await simulate({ startsAt, clusterName: 'one-of-many' })
    const usual = Object.keys(comparable((await checkSimulated(cluster)).recording))
    const whole = comparable((await checkSimulated(cluster, { costly: true })).recording)
    expect(Object.keys(whole).filter((fact) => !usual.includes(fact))).toEqual([
      'node.cached-nodes-config',
      'node.cached-partition-table',
      'node.cached-logs',
      'node.gossip',
    ])
    expect(whole['node.gossip']?.['n2']).toEqual(['n1 alive', 'n2 alive', 'n3 alive'])
    expect(whole['node.settings']?.['n2']).toMatchObject({
      isNamedAsTheCluster: true,
      metadataServers: ['http:', 'http:', 'http:'],
      'gossip-tick-interval': '100ms',
      'worker.snapshots.destination': null,
    })
  })

  it('is checked with less than 15 RPCs per node, and the probes, if it has 24 partitions', async () => {
    await using cluster = await simulate({ startsAt, partitions: 24 })
    // The collector waits for the store, however busy the machine is, and does not turn to other nodes or the caches.
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    const { report } = await checkSimulated(cluster, { sleep: () => new Promise(() => undefined) }).finally(
      () => vi.useRealTimers(),
    )
    const ofIngresses = ['/restate/health', '/restate/invocation/ID/output'].map((path) =>
      cluster.asked().get(path),
    )
    expect(ofIngresses).toEqual([3, 3 * 24])
    expect(report.run.rpcs - 3 - 3 * 24).toBeLessThan(15 * 3)
  })

  it('loses its features if a node of 1.6 joins, like a real one', async () => {
    await using cluster = await simulate({ startsAt })
    const { recording } = await checkSimulated(cluster)
    await cluster.upgrade('n2', '1.6.2')
    await cluster.advance(60_000)
    const { report } = await checkSimulated(cluster, { since: recording })
    expect(report.cluster.versions.toSorted()).toEqual(['1.6.2', '1.8.1'])
    expect(report.findings.filter(isCounted).map(({ check, message }) => `${check} ${message}`)).toContain(
      'consistency/features-kept features-lost',
    )
  })

  it('of 1.6 is healthy after an upgrade, and has no features, like a real one', async () => {
    await using cluster = await simulate({ startsAt, version: '1.6.2' })
    for (const { name } of cluster.nodes) await cluster.upgrade(name, '1.7.12')
    await cluster.settle()
    const { report, recording } = await checkSimulated(cluster)
    expect(summary(report)).toMatchObject({ state: 'serving', verdict: 'ok' })
    expect(valueOf(recording, facts.nodesConfiguration)?.features).toEqual([])
  })

  it('waits for a metadata leader that hangs, and for no other node', async () => {
    await using cluster = await simulate({ startsAt })
    const reads = async () => {
      const { recording } = await checkSimulated(cluster, {
        through: ['n2'],
        alone: true,
        confirm: 'off',
        patienceMs: 400,
      })
      return Object.values(recording.facts[facts.stored.id] ?? {}).every(
        ({ status }) => status === 'collected',
      )
    }
    await cluster.hang('n1')
    await cluster.advance(5_000)
    expect(await reads()).toBe(false)
    await cluster.resume('n1')
    await cluster.settle()
    expect(await reads()).toBe(true)
    // Other nodes lead now, so nothing waits for it any more.
    await cluster.hang('n1')
    await cluster.advance(5_000)
    expect(await reads()).toBe(true)
  })

  it('hears a node with a wrong advertised address, but does not reach it', async () => {
    await using cluster = await simulate({
      nodes: [{}, {}, {}, { name: 'misled', advertisedAddress: 'http://127.0.0.1:9' }],
      startsAt,
    })
    const { report } = await checkSimulated(cluster, { through: ['n1', 'misled'], costly: true })
    const findings = report.findings.filter(({ check }) => check === 'consistency/gossip-matches-polling')
    expect(findings.map(({ message }) => message)).toEqual(['heard-but-not-reached'])
    expect(findings[0]?.details).toContain(
      `gossip shows misled (N${cluster.node('misled').id}) as alive, but it does not answer`,
    )
  })

  it('has an isolated node during a network partition, and serves again afterwards', async () => {
    await using cluster = await simulate({ startsAt })
    const through = ['n1', 'n2', 'n3']
    await cluster.partition(['n1', 'n2'], ['n3'])
    await cluster.advance(20_000)
    const { report } = await checkSimulated(cluster, { through, costly: true, patienceMs: 1_000 })
    // Each side neither hears nor reaches the other.
    expect(report.checks.find(({ id }) => id === 'consistency/gossip-matches-polling')?.outcome).toBe('pass')
    expect(report.cluster.nodes.map(({ name, state }) => `${name} ${state}`).toSorted()).toEqual([
      'n1 serving',
      'n2 serving',
      'n3 isolated',
    ])
    expect(report.verdict).toBe('failing')
    await cluster.heal()
    await cluster.settle()
    expect(summary((await checkSimulated(cluster, { through })).report)).toMatchObject({
      state: 'serving',
      verdict: 'ok',
    })
  })

  it('gives a removed node that comes back a new ID', async () => {
    await using cluster = await simulate({ startsAt, nodes: 4 })
    const before = cluster.node('n3').id
    await cluster.remove('n3')
    await cluster.settle()
    expect(cluster.node('n3').id).toBeNull()
    await cluster.start('n3')
    await cluster.settle()
    expect(cluster.node('n3').id).not.toBe(before)
    await cluster.advance(60_000)
    const { report } = await checkSimulated(cluster)
    // To remove a node, the simulation trims logs without a snapshot.
    expect(new Set(report.findings.filter(isCounted).map(({ check }) => check))).toEqual(
      new Set(['health/trimmed-logs-have-snapshots']),
    )
    expect(report.cluster.nodes.map(({ name, state }) => `${name} ${state}`).toSorted()).toEqual([
      'n1 serving',
      'n2 serving',
      'n3 serving',
      'n4 serving',
    ])
  })
})
