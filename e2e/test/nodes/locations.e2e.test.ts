// @module-tag depth
import { startCluster, type LocalCluster } from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import { operatorOf } from '../../src/operator.ts'
import { check, findingOf, preflight, status, type Report } from '../../src/preflight.ts'
import { solve } from '../../src/solve.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'

const at = (location: string) => ({ env: { RESTATE_LOCATION: location } })

/** One cluster. Its steps fix the problems that were found, as the findings advise. */
describe('a cluster with data in two zones', () => {
  stopAfterFailure()
  let cluster: LocalCluster
  let address = ''
  let unlocated = ''

  beforeAll(async () => {
    cluster = await startCluster({
      nodes: [at('eu.a'), at('eu.a'), at('eu.b'), { roles: ['log-server', 'worker'] }],
    })
    address = cluster.addresses[0] ?? ''
    await cluster.provision({ logReplication: '{zone: 2}', partitionReplication: '{zone: 2}', partitions: 2 })
    await vi.waitUntil(async () => (await cluster.nodeIds()).size === 4, eventually)
    unlocated = (await cluster.nodeIds()).get('n4') ?? ''
  })
  afterAll(() => cluster.stop())

  const { ctl, idOf, replicasOf, restart } = operatorOf(() => cluster)
  const judged = (): Promise<Report> =>
    check(address, { args: ['--select', 'consistency/*', '--confirm', 'off', '--settle', '0'] })

  it('gets no logs while a log server has no location, and the finding names this server', async () => {
    // Logs are created about 6 s after provisioning.
    await vi.waitUntil(
      async () => (await cluster.node('n1').logs()).includes('node location for node'),
      eventually,
    )
    const report = await judged()
    expect(report.cluster.lifecycle.state).not.toBe('serving')
    expect(findingOf(report, 'consistency/log-servers-located')).toMatchObject({
      severity: 'critical',
      targets: [{ kind: 'node', id: unlocated }],
      details: expect.stringContaining(`The location of n4 (${unlocated}) is empty.`),
    })
  })

  it('is not serving, and wait shows what is pending', async () => {
    await vi.waitFor(async () => {
      const waited = await preflight(['wait', '--for', 'serving', '--timeout', '5s', '-s', address])
      expect(waited.exitCode).toBe(4)
      // After a minute, missing logs count as lost.
      expect(waited.stderr).toMatch(/\+\d+\.\d s {2}(bootstrapping|degraded) +waiting for/)
    }, eventually)
  })

  it('serves once this server is read-only, and reports two of three metadata servers in one zone', async () => {
    await solve(cluster, {
      ask: ['n1'],
      args: ['consistency/*'],
      counters: 'after-repair',
      faults: [
        {
          fault: 'Data is replicated over zones, and a log server of the new cluster has none',
          finds: ['consistency/log-servers-located not-located', 'consistency/partition-has-log log-missing'],
        },
      ],
    })
    await vi.waitUntil(async () => (await status(address)).cluster.lifecycle.state === 'serving', eventually)
    const report = await judged()
    expect(report.checks).toContainEqual(
      expect.objectContaining({ id: 'consistency/log-servers-located', outcome: 'pass' }),
    )
    const ids = await cluster.nodeIds()
    const majority = findingOf(report, 'consistency/members-span-locations')
    expect(majority.targets.map(({ id }) => id)).toEqual([
      'cluster',
      ...[ids.get('n1'), ids.get('n2')].toSorted(),
    ])
    // Both zones have a copy of every record, so the cluster cannot lose either of them.
    expect(findingOf(report, 'consistency/nodesets-span-locations')).toMatchObject({
      message: 'no-place-to-lose',
      severity: 'info',
    })
    const outcomes = new Map(report.checks.map(({ id, outcome }) => [id, outcome]))
    expect(outcomes.get('consistency/replica-set-complete')).toBe('pass')
  })

  it('can write again after a node has started with the wrong location, once this is corrected', async () => {
    // A new leader seals its log, which then has no nodeset that could be checked. So n3 must lead nothing when it restarts.
    const restarted = await idOf('n3')
    for (const partition of ['0', '1']) {
      const leader = (await replicasOf(Number(partition))).find((id) => id !== restarted) ?? ''
      await ctl('partitions', 'leadership', 'pin', '--node', leader, partition)
      // The sequencer follows the leader.
      const moved = new RegExp(String.raw`^\s*${partition}\s.* replicated .* ${leader}:\d`, 'm')
      await vi.waitFor(async () => expect(await ctl('logs', 'list')).toMatch(moved), eventually)
    }
    await solve(cluster, {
      ask: ['n1'],
      args: ['consistency/nodesets-span-locations', 'consistency/replica-set-complete'],
      counters: 'before-fault',
      faults: [
        {
          fault: 'A node starts with the location of another zone',
          finds: [
            'consistency/nodesets-span-locations too-few-places',
            'consistency/replica-set-complete too-few-replicas',
          ],
          provoke: () => restart('n3', at('eu.a')),
          byHand: { before: () => restart('n3') },
        },
      ],
    })
    await ctl('partitions', 'leadership', 'unpin', '0-1')
  })

  it('can lose a zone after log servers and metadata servers were added in a third one', async () => {
    const env = {
      RESTATE_LOCATION: 'eu.c',
      RESTATE_ROLES: '["worker","log-server","metadata-server"]',
    }
    const add = async () => {
      await restart('n4', { env })
      await ctl('nodes', 'set-storage-state', '--node', unlocated, '--storage-state', 'read-write')
    }
    await solve(cluster, {
      ask: ['n1'],
      args: ['consistency/*'],
      counters: 'before-fault',
      faults: [
        {
          fault: 'Data is in two zones, and logs need both',
          finds: ['consistency/nodesets-span-locations no-place-to-lose'],
          choices: { N: '4', NODES: 'N1,N2,N3,N4' },
          repeat: true,
          byHand: { before: add },
        },
        {
          fault: 'Two of three metadata servers are in the same zone',
          finds: ['consistency/members-span-locations majority-in-one-place'],
          repeat: true,
          // The new node is also a metadata server.
          byHand: {},
        },
      ],
    })
  })
})

describe('a cluster of five nodes with data in two regions', () => {
  stopAfterFailure()
  let cluster: LocalCluster
  beforeAll(async () => {
    const locations = ['eu.a', 'eu.b', 'us.a', 'us.b', 'us.c']
    cluster = await startCluster({ nodes: locations.map(at) })
    const replication = '{region: 2, node: 3}'
    await cluster.provision({ logReplication: replication, partitionReplication: replication, partitions: 2 })
    await cluster.waitUntilServing({ settled: false })
  })
  afterAll(() => cluster.stop())

  const canStop = async (...args: readonly string[]) => {
    const { stdout } = await preflight([
      ...['can-i', 'stop', ...args, '-s', cluster.addresses.join(','), '-o', 'json'],
    ])
    return (JSON.parse(stdout) as { readonly answer: string }).answer
  }

  it('passes, and can lose a zone but not a region', async () => {
    expect((await check(cluster.addresses[0] ?? '')).gate.reasons).toEqual([])
    expect(await canStop('--zone', 'eu.a', '--wait', '2m')).toBe('yes')
    expect(await canStop('n1', 'n2')).toBe('no')
  })

  it('keeps its metadata and its logs without a zone', async () => {
    await cluster.node('n1').kill()
    // Until the others notice it, the cluster looks as before.
    const dead = "select name from nodes where name = 'n1' and state = 'dead'"
    await vi.waitFor(async () => expect(await cluster.sql(dead)).toHaveLength(1), eventually)
    await cluster.waitUntilServing({ settled: false })
    expect(await canStop('n2')).not.toBe('yes')
  })
})
