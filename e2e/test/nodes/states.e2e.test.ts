// @module-tag clusters
// @module-tag slow
import { rename } from 'node:fs/promises'
import { join } from 'node:path'
import { startCluster, type LocalCluster, type LocalNode } from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { eventually } from '../../src/eventually.ts'
import {
  clusterStatesIn,
  isForward,
  never,
  nodeStatesIn,
  observe,
  serves,
  tell,
  type Observation,
} from './observe.ts'
import { operatorOf } from '../../src/operator.ts'
import {
  check,
  findingOf,
  isRecording,
  preflight,
  problems,
  stateOf,
  stepsText,
} from '../../src/preflight.ts'
import { startWithSlowExit } from './slow-exit.ts'
import { stopAfterFailure } from '../../src/stop-after-failure.ts'
import { metadataLeader } from '../../src/metadata-leader.ts'

/** One cluster of processes, broken in several ways. Each step leaves it as the next one expects it. */
describe('the states of a cluster of processes', () => {
  stopAfterFailure()
  let cluster: LocalCluster
  let all = ''
  const node = (name: string) => cluster.node(name)
  const members = () => [node('n1'), node('n2'), node('n3')]

  beforeAll(async () => {
    cluster = await startCluster({
      driver: 'processes',
      nodes: [
        { name: 'n1', deferred: true },
        { name: 'n2', deferred: true },
        { name: 'n3', deferred: true },
        { name: 'n4', roles: ['worker', 'log-server'], deferred: true },
        {
          name: 'stranger',
          roles: ['worker'],
          env: { RESTATE_CLUSTER_NAME: 'another-cluster' },
          deferred: true,
        },
      ],
    })
    all = members()
      .map(({ address }) => address)
      .join(',')
  })
  afterAll(() => cluster.stop())

  it('are unprovisioned once the processes have started', async () => {
    await Promise.all([node('n1').start(), node('n3').start()])
    const closely = watchClosely(node('n2'), 'awaiting-provisioning')
    await node('n2').start()
    await vi.waitFor(async () => {
      const report = await check(all, { args: ['--confirm', 'off'] })
      expect(report.cluster.lifecycle.state).toBe('unprovisioned')
    }, eventually)
    await tellForward('a process starts', [closely], [node('n2')])
  })

  it('only move forward from provisioning until the cluster serves', async () => {
    const whole = observe(all, {
      until: serves,
      wrong: never('degraded', 'split', 'no-contact', 'metadata-unavailable'),
    })
    const closely = [node('n2'), node('n3')].map((each) => watchClosely(each, 'serving'))
    await cluster.provision({ node: 'n1' })
    const seen = await whole
    tell('a bootstrap', seen, members())
    await tellForward('a bootstrap', closely, [node('n2'), node('n3')])
    expect(clusterStatesIn(seen).at(-1)).toBe('serving')
    for (const { address } of members()) expect(nodeStatesIn(seen, address)).toSatisfy(isForward)
  })

  it('only move forward while a node is added', async () => {
    const closely = watchClosely(node('n4'), 'serving')
    const whole = observe(all, {
      until: (sighting) => sighting.nodes[node('n4').address] === 'serving' && serves(sighting),
      wrong: never('unprovisioned', 'split', 'no-contact', 'metadata-unavailable'),
    })
    await node('n4').start()
    tell('a node is added', await whole, [node('n4')])
    await tellForward('a node is added', [closely], [node('n4')])
  })

  it('are reconfiguring while a worker drains, until it is active again', async () => {
    const id = (await cluster.nodeIds()).get('n4') ?? ''
    const setWorker = (state: string) =>
      operatorOf(() => cluster).ctl('nodes', 'set-worker-state', '--worker-state', state, '--node', id)
    const wrong = never('unprovisioned', 'split', 'no-contact', 'metadata-unavailable')
    await setWorker('draining')
    const draining = await observe(all, {
      until: ({ because }) => because.endsWith(`(${id}) is being drained`),
      wrong,
    })
    tell('a worker drains', draining, [node('n4')])
    expect(clusterStatesIn(draining).at(-1)).toBe('reconfiguring')
    expect(stepsText(draining.changes.at(-1)?.report.cluster.lifecycle.nextSteps ?? [])).toContain(
      `--node ${id} --worker-state active`,
    )
    const deploy = ['gate', 'pre-deploy', '--wait', '90s', '-s', all, '--', 'true']
    const { exitCode } = await preflight(deploy)
    await setWorker('active')
    tell('it is active again', await observe(all, { until: serves, wrong }), [node('n4')])
    // A deployment is safe while replicas move.
    expect(exitCode).toBe(0)
  })

  it('are never serving or unprovisioned while the metadata leader is stopped', async () => {
    const leader = await metadataLeader(cluster)
    await leader.pause()
    const stopped = await observe(all, {
      // Another leader is elected. After that, only one member does not answer.
      until: ({ cluster: state, atMs }) => state === 'degraded' && atMs > 4_000,
      wrong: never('unprovisioned', 'serving', 'split'),
      args: ['--rpc-timeout', '3s'],
    })
    tell('the leader is stopped', stopped, [leader])
    expect(nodeStatesIn(stopped, leader.address)).toEqual(['hung'])
    await leader.resume()
    const back = await observe(all, {
      until: serves,
      wrong: never('unprovisioned', 'split'),
    })
    tell('the leader goes on', back, [leader])
    expect(nodeStatesIn(back, leader.address)).not.toContain('unreachable')
    expect(nodeStatesIn(back, leader.address).at(-1)).toBe('serving')
  })

  it('do not include a node of another cluster, which cannot start and is reported as unreachable', async () => {
    const stranger = node('stranger')
    await using _ = await startWithSlowExit(stranger, node('n1'))
    await vi.waitFor(async () => expect(await stranger.logs()).toMatch(/cluster name mismatch/), eventually)
    await stranger.kill()
    const report = await cluster.whileNothingMoves(
      () => check(`${node('n1').address},${stranger.address}`, { scenario: 'wrong-cluster-name' }),
      { settled: isRecording },
    )
    expect(report.cluster.nodes.map(({ name }) => name).toSorted()).toEqual(['n1', 'n2', 'n3', 'n4'])
    expect(report.errors).toContainEqual(
      expect.objectContaining({ code: 'RP2101', target: stranger.address }),
    )
    const finding = findingOf(report, 'provisioning/addresses-answer')
    expect(finding.targets).toEqual([{ kind: 'address', id: stranger.address }])
    expect(stepsText(finding.actions)).toContain(`Start the node at ${stranger.address}`)
  })

  it('are never unprovisioned while all nodes restart at once', async () => {
    const nodes = cluster.nodes.slice(0, 4)
    let restarted = false
    const watching = observe(all, {
      until: (sighting) => restarted && serves(sighting),
      wrong: never('unprovisioned', 'provisioning', 'split'),
    })
    await Promise.all(nodes.map((each) => each.kill()))
    await Promise.all(nodes.map((each) => each.start()))
    restarted = true
    tell('all are started again', await watching, nodes)
  })

  it('are metadata-unavailable, and never serving or unprovisioned, after two of three members were killed', async () => {
    await Promise.all([node('n2').kill(), node('n3').kill()])
    const lost = await observe(all, {
      // Members refresh their view every 5 s: until then the survivor may still name the old leader.
      until: ({ cluster: state, atMs }) => state === 'metadata-unavailable' && atMs > 6_000,
      wrong: never('serving', 'unprovisioned'),
    })
    tell('two of three are killed', lost, members())
    expect(nodeStatesIn(lost, node('n2').address)).toEqual(['unreachable'])
  })

  it('are metadata-unavailable with one of three members after a full stop, and serving with all of them', async () => {
    await Promise.all(cluster.nodes.map((each) => each.kill()))
    await node('n1').start()
    const alone = await observe(node('n1').address, {
      until: ({ cluster: state, atMs }) => state === 'metadata-unavailable' && atMs > 3_000,
      wrong: never('unprovisioned', 'provisioning', 'serving', 'degraded'),
    })
    tell('one of three is back', alone, members())
    // For some milliseconds, its process reports nothing. Once it is known to be a member, the state does not go back.
    expect(clusterStatesIn(alone).lastIndexOf('forming')).toBeLessThanOrEqual(0)
    const report = await check(node('n1').address, { scenario: 'one-member-back' })
    expect(report.cluster.lifecycle.state).toBe('metadata-unavailable')
    expect(stateOf(report, 'n1')).toBe('joining')
    expect(stepsText(report.cluster.lifecycle.nextSteps)).not.toContain('restatectl provision')
    const restored = observe(all, {
      until: serves,
      wrong: never('unprovisioned', 'split'),
    })
    await Promise.all(['n2', 'n3', 'n4'].map((name) => node(name).start()))
    tell('the others are back', await restored, cluster.nodes.slice(0, 4))
  })

  it('do not include a removed node any more', async () => {
    const n3 = node('n3')
    const id = (await cluster.nodeIds()).get('n3')
    const watching = observe(all, {
      args: ['--select', 'consistency/same-version-same-body,consistency/lifecycle-goes-forward'],
      until: ({ nodes, cluster: state }) => nodes[n3.address] === undefined && state === 'serving',
      wrong: (sighting) =>
        never('unprovisioned', 'split')(sighting) ??
        // Members that apply the removal record their own time, which does not count as a difference.
        sighting.report.findings.find(({ check: id }) => id === 'consistency/same-version-same-body')
          ?.details,
    })
    await cluster.removeNode('n3')
    tell('a node is removed', await watching, [n3])
    await n3.untilGone()
    const report = await cluster.whileNothingMoves(
      () => check(node('n1').address, { scenario: 'node-removed' }),
      { settled: isRecording },
    )
    // Two members of the metadata store are left, and both are needed. To remove the node, logs were trimmed without a snapshot.
    expect(problems(report)).toEqual(
      expect.arrayContaining([
        expect.stringMatching(/^health\/survives-node-loss metadata /),
        expect.stringMatching(/^health\/trimmed-logs-have-snapshots no-snapshot /),
      ]),
    )
    expect(report.findings.flatMap(({ targets }) => targets.map((target) => target.id))).not.toContain(id)
    expect(report.cluster.nodes.map(({ name }) => name).toSorted()).toEqual(['n1', 'n2', 'n4'])
  })

  it('are metadata-unavailable after a graceful stop of one of two members, until it is back', async () => {
    const [n1, n2] = [node('n1'), node('n2')]
    const closely = watchTheEnd(n2)
    await n2.stopGracefully()
    const stopped = await observe(n1.address, {
      until: ({ cluster: state, atMs }) => state === 'metadata-unavailable' && atMs > 6_000,
      wrong: never('unprovisioned', 'provisioning', 'forming', 'bootstrapping', 'serving'),
    })
    tell('a member is stopped', stopped, [n1, n2])
    await tellTheEnd(closely, n2)
    const report = await check(n1.address, { scenario: 'one-of-two-members' })
    expect(report.cluster.lifecycle.state).toBe('metadata-unavailable')
    expect(stepsText(report.cluster.lifecycle.nextSteps)).not.toContain('restatectl provision')
    const back = observe(n1.address, { until: serves, wrong: never('unprovisioned') })
    await n2.start()
    tell('the member is back', await back, [n1, n2])
  })

  it('are degraded after the loss of a log store, and a finding reports the loss', async () => {
    const n4 = node('n4')
    await n4.kill()
    await rename(join(n4.dataDir, 'log-store'), join(n4.dataDir, 'log-store.lost'))
    // It may or may not answer before it notices the loss. Both are fine.
    await n4.start().catch(() => undefined)
    await n4.untilGone()
    const report = await check(node('n1').address, { scenario: 'log-store-lost' })
    expect(report.cluster.lifecycle.state).toBe('degraded')
    expect(stateOf(report, 'n4')).toBe('unreachable')
    expect(findingOf(report, 'health/log-storage-intact')).toMatchObject({
      message: 'data-loss',
      severity: 'critical',
    })
  })

  it('are shutting-down, then no-contact at the end', async () => {
    for (const each of [node('n1'), node('n2')]) {
      const closely = watchTheEnd(each)
      await each.stopGracefully()
      await tellTheEnd(closely, each)
    }
  })
})

/** Polls a single node until it is gone. */
const watchTheEnd = (node: LocalNode): Promise<Observation> =>
  observe(node.address, {
    args: ['--single-address'],
    until: ({ cluster }) => cluster === 'no-contact',
    wrong: never('unprovisioned'),
  })

/** Its port closes within a second, so `shutting-down` is rarely seen. No other state may follow it. */
const tellTheEnd = async (watching: Promise<Observation>, node: LocalNode): Promise<void> => {
  const seen = await watching
  tell(`${node.name} is stopped, asked alone`, seen, [node])
  const states = nodeStatesIn(seen, node.address)
  expect(states.slice(0, -1)).not.toContain('shutting-down')
}

/** Polls a single node until it has this state. */
const watchClosely = (node: LocalNode, state: string) =>
  observe(node.address, {
    args: ['--single-address'],
    until: ({ nodes }) => nodes[node.address] === state,
  })

/** States that only last for milliseconds may be missed. The order of the observed states is fixed. */
const tellForward = async (
  what: string,
  observations: readonly Promise<Observation>[],
  nodes: readonly LocalNode[],
): Promise<void> => {
  for (const [index, node] of nodes.entries()) {
    const observation = await observations[index]
    if (observation === undefined) throw new Error(`${node.name} was not observed`)
    tell(`${what}, ${node.name} asked alone`, observation, [node])
    expect(nodeStatesIn(observation, node.address)).toSatisfy(isForward)
  }
}
