import { facts, type ClusterState, type ErrorCode } from '@restate-preflight/core'
import type { MetadataServerView, RegisteredNode, ReplicaView } from '@restate-preflight/core/model'
import { actionText, lifecycleOf } from '@restate-preflight/core/host'
import { describe, expect, it } from 'vitest'
import {
  beforeFirstLeader,
  addressOf,
  clusterBuilder,
  testTime,
  unprovisionedBuilder,
  type ClusterBuilder,
} from '../src/index.ts'
import { noQuorum, withLostStore } from './lost-store.ts'
import { withStranger } from './stranger.ts'

const secondsAgo = (seconds: number): string => new Date(Date.parse(testTime) - seconds * 1000).toISOString()

/** The state during the first 1.5 s after a restart of all nodes. */
const notLookedYet = (): ClusterBuilder =>
  ['N1', 'N2', 'N3'].reduce(
    (all, key) => all.change(facts.clusterState, () => ({ refreshedAgoMs: null, nodes: [] }), key),
    clusterBuilder(),
  )

const nodeThree = (change: Partial<RegisteredNode>): ClusterBuilder =>
  clusterBuilder().change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.map((node) => (node.id === 3 ? { ...node, ...change } : node)),
  }))

/** Each node is a serving admin, and none reports its view of the cluster. */
const silentAdmins = (code: ErrorCode): ClusterBuilder =>
  ['N1', 'N2', 'N3'].reduce((all, key) => all.lose(facts.clusterState, key, code), clusterBuilder())

const noLeaders = (builder: ClusterBuilder): ClusterBuilder =>
  ['N1', 'N2', 'N3'].reduce(
    (all, key) =>
      all.change(
        facts.clusterState,
        (view) => ({
          ...view,
          nodes: view.nodes.map((node) => (node.state === 'alive' ? { ...node, partitions: [] } : node)),
        }),
        key,
      ),
    builder,
  )

/** A new cluster whose partitions got their replica sets this long ago. */
const placed = (...ages: readonly number[]): ClusterBuilder =>
  ages.reduce(
    (all, seconds, id) =>
      all.change(
        facts.epoch,
        (epoch) => epoch && { ...epoch, current: { ...epoch.current, modifiedAt: secondsAgo(seconds) } },
        String(id),
      ),
    young(clusterBuilder({ partitions: ages.length })),
  )

/** Changes how one admin, or each, sees the replicas of the partitions on one node, or on each. */
const seenReplicas = (
  change: Partial<ReplicaView>,
  { by = ['N1', 'N2', 'N3'], on = [1, 2, 3] }: { by?: readonly string[]; on?: readonly number[] } = {},
): ClusterBuilder =>
  by.reduce(
    (all, key) =>
      all.change(
        facts.clusterState,
        (view) => ({
          ...view,
          nodes: view.nodes.map((node) =>
            node.state === 'alive' && on.includes(node.id)
              ? { ...node, partitions: node.partitions.map((replica) => ({ ...replica, ...change })) }
              : node,
          ),
        }),
        key,
      ),
    clusterBuilder(),
  )

/** N1 was paused and has not yet heard what happened meanwhile, so only N1 still sees itself as the leader. */
const ledBeforeItsStop = (): ClusterBuilder =>
  seenReplicas({ effectiveMode: 'follower' }, { by: ['N2', 'N3'], on: [1] })

/** A cluster whose nodes have just joined. */
const young = (builder: ClusterBuilder): ClusterBuilder =>
  builder.change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    modifiedAt: secondsAgo(5),
  }))

/** N3 is registered as a member of the metadata store, and its server reports this status. */
const server = (view: Partial<MetadataServerView>): ClusterBuilder =>
  clusterBuilder().change(facts.metadataServer, (before) => ({ ...before, ...view }), 'N3')

/** Recorded on 1.7.12, in the second after N3 was registered. */
const standby = () => server({ status: 'standby', configuration: null, leader: null, raft: null })
const withoutConfiguration = () => server({ configuration: { version: 0, members: {} }, leader: null })

/** It only learns its ID from nodes_config, which needs a quorum to be read. */
const firstBack = (builder: ClusterBuilder): ClusterBuilder =>
  noQuorum(builder).change(
    facts.ident,
    (ident) => ({ ...ident, status: 'starting-up' as const, nodeId: null }),
    'N3',
  )

describe('the state of a cluster', () => {
  const cases: readonly (readonly [ClusterState, string, ClusterBuilder])[] = [
    ['serving', 'a healthy cluster', clusterBuilder()],
    ['serving', 'a cluster without partitions', clusterBuilder({ partitions: 0 })],
    [
      'serving',
      'a cluster of which only one node was asked',
      clusterBuilder().down('N2', 'RP6005').down('N3', 'RP6005'),
    ],
    ['no-contact', 'a cluster whose nodes do not answer', clusterBuilder().down('N1').down('N2').down('N3')],
    ['unprovisioned', 'nodes that all wait', unprovisionedBuilder()],
    ['unprovisioned', 'nodes of which one is down', unprovisionedBuilder().down(addressOf(3))],
    ['split', 'nodes with two fingerprints', clusterBuilder().set(facts.fingerprint, '99', 'N3')],
    [
      'provisioning',
      'a store without partition table',
      clusterBuilder().set(facts.stored, null, 'partition_table'),
    ],
    ['metadata-unavailable', 'nodes whose metadata store is empty', withLostStore()],
    ['metadata-unavailable', 'a store without quorum', noQuorum(clusterBuilder())],
    ['metadata-unavailable', 'the first of three members after a full stop', firstBack(clusterBuilder())],
    ['degraded', 'a node that is down', clusterBuilder().down('N3')],
    ['degraded', 'a node that hangs', clusterBuilder().down('N3', 'RP3001')],
    [
      'degraded',
      'logs that cannot be written to, although all nodes answer',
      ['N2', 'N3'].reduce(
        (builder, key) =>
          builder.change(facts.ident, (ident) => ({ ...ident, logServerStatus: 'stopping' as const }), key),
        clusterBuilder(),
      ),
    ],
    ['degraded', 'an orphan next to a healthy cluster', withStranger(600)],
    ['degraded', 'leaderless partitions long after the start', noLeaders(clusterBuilder())],
    [
      'bootstrapping',
      'partitions without logs',
      young(beforeFirstLeader(clusterBuilder())).change(facts.logs, (logs) => ({ ...logs, logs: [] })),
    ],
    [
      'bootstrapping',
      'partitions without a replica set',
      young(beforeFirstLeader(clusterBuilder())).set(facts.epoch, null, '0'),
    ],
    [
      'degraded',
      'an epoch that was lost just after a start',
      young(clusterBuilder()).set(facts.epoch, null, '0'),
    ],
    [
      'degraded',
      'logs that were lost just after a start',
      young(clusterBuilder()).change(facts.logs, (logs) => ({ ...logs, logs: [] })),
    ],
    [
      'degraded',
      'a partition that lost its replica set long after the start',
      clusterBuilder().set(facts.epoch, null, '0'),
    ],
    [
      'degraded',
      'a log that was lost long after the start',
      clusterBuilder().change(facts.logs, (logs) => ({ ...logs, logs: logs.logs.slice(1) })),
    ],
    ['bootstrapping', 'leaderless partitions of a new cluster', young(noLeaders(clusterBuilder()))],
    [
      'bootstrapping',
      'leaderless partitions of a new cluster of which one node was asked',
      young(noLeaders(clusterBuilder())).down('N2', 'RP6005').down('N3', 'RP6005'),
    ],
    [
      'degraded',
      'a node that is down while a new cluster has no leaders yet',
      young(noLeaders(clusterBuilder())).down('N3'),
    ],
    [
      'bootstrapping',
      'an ingress that has not found the first leaders yet',
      placed(5, 4).unanswered('N2', [1]),
    ],
    ['serving', 'first leaders that answer', placed(5, 4)],
    ['degraded', 'an ingress that still does not reach them', placed(11, 11).unanswered('N2', [1])],
    ['degraded', 'an unreached partition that was just moved', placed(600, 4).unanswered('N2', [1])],
    ['degraded', 'admins that have just started, and have not looked for leaders yet', notLookedYet()],
    ['degraded', 'admins that do not report leaders', silentAdmins('RP3001')],
    ['degraded', 'admins that did not answer before the end of the run', silentAdmins('RP6001')],
    ['serving', 'admins that were not asked', silentAdmins('RP6005')],
    ['serving', 'a leader that only one admin has seen so far', ledBeforeItsStop()],
    [
      'degraded',
      'a leader of an older epoch than the one in the store',
      ledBeforeItsStop().change(facts.epoch, (epoch) => epoch && { ...epoch, epoch: '4' }, '0'),
    ],
    [
      'serving',
      'a leader that all admins saw before another claimed the partition',
      clusterBuilder().change(facts.epoch, (epoch) => epoch && { ...epoch, epoch: '4' }, '0'),
    ],
    [
      'degraded',
      'a leader of an older epoch than another admin has seen',
      seenReplicas({ effectiveMode: 'follower', lastObservedLeaderEpoch: '4' }, { by: ['N2'], on: [2] }),
    ],
    [
      'serving',
      'a leader whose successor is already leading',
      seenReplicas({ effectiveMode: 'leader', lastObservedLeaderEpoch: '4' }, { by: ['N2'] }),
    ],
    [
      'degraded',
      'leaderless partitions after a node was restarted',
      young(noLeaders(clusterBuilder())).change(facts.nodesConfiguration, (configuration) => ({
        ...configuration,
        nodes: configuration.nodes.map((node) => ({
          ...node,
          currentGeneration: { id: node.id, generation: 2 },
        })),
      })),
    ],
    ['forming', 'a stranger that may still join', withStranger(2)],
    ['forming', 'a new member whose metadata server still stands by', young(standby())],
    ['forming', 'a new member whose metadata server has no configuration yet', young(withoutConfiguration())],
    ['serving', 'a metadata server that has been in standby for long, which the checks judge', standby()],
    [
      'reconfiguring',
      'a partition whose replicas move',
      clusterBuilder().change(facts.epoch, (epoch) => epoch && { ...epoch, next: epoch.current }, '0'),
    ],
    [
      'degraded',
      'a dead node whose replicas move: the cause before the consequence',
      clusterBuilder()
        .down('N3')
        .change(facts.epoch, (epoch) => epoch && { ...epoch, next: epoch.current }, '0'),
    ],
  ]

  it.each(cases)('is %s: %s', (state, _, builder) => {
    expect(lifecycleOf(builder.build())).toMatchObject({ state })
  })

  it('is serving if only one of several admins has not looked for leaders yet', () => {
    const one = clusterBuilder().change(facts.clusterState, () => ({ refreshedAgoMs: null, nodes: [] }), 'N1')
    expect(lifecycleOf(one.build()).state).toBe('serving')
  })

  it('has a next step if every node serves but something is missing', () => {
    const { nextSteps } = lifecycleOf(noLeaders(clusterBuilder()).build())
    expect(nextSteps).toEqual([
      { text: expect.any(String), command: `restate-preflight check -s ${addressOf(1)}` },
    ])
  })

  it('names the admins that do not report leaders, and what to do', () => {
    expect(lifecycleOf(silentAdmins('RP3001').build())).toMatchObject({
      because:
        'no admin node reports the partition leaders (n1 (N1): RP3001, n2 (N2): RP3001, n3 (N3): RP3001)',
      waitsFor: ['an admin node to report the partition leaders'],
      nextSteps: [{ command: 'restate-preflight explain RP3001' }],
    })
  })

  it('is explained by a node that does not answer, not by what is unknown because of it', () => {
    const only = clusterBuilder().forget(facts.clusterState, 'N2').forget(facts.clusterState, 'N3').down('N1')
    expect(lifecycleOf(only.build()).because).toBe('n1 (N1) is unreachable')
  })

  it('does not rely on a leader that only reports itself if another node has claimed the partition', () => {
    const askedAlone = (builder: ClusterBuilder) => builder.down('N2', 'RP6005').down('N3', 'RP6005')
    const claimedBy = (id: number, generation: number) =>
      askedAlone(clusterBuilder()).change(
        facts.epoch,
        (epoch) => epoch && { ...epoch, epoch: '4', leader: { nodeId: { id, generation }, partitionId: 0 } },
        '0',
      )
    const contested = {
      state: 'degraded',
      because:
        'only the leader itself reports that it leads 1 partition, and the metadata store names another node',
      waitsFor: ['another admin node to report the partition leaders'],
    }
    expect(lifecycleOf(claimedBy(2, 1).build())).toMatchObject(contested)
    expect(lifecycleOf(claimedBy(1, 2).build())).toMatchObject(contested)
    // It is about to lead again in its own new epoch.
    expect(lifecycleOf(claimedBy(1, 1).build()).state).toBe('serving')
    expect(lifecycleOf(askedAlone(clusterBuilder()).build()).state).toBe('serving')
  })

  it('does not depend on leaders if no admin was asked for them', () => {
    const workerAlone = clusterBuilder()
      .down('N1', 'RP6005')
      .down('N2', 'RP6005')
      .forget(facts.clusterState, 'N3')
    expect(lifecycleOf(workerAlone.build())).toMatchObject({
      state: 'serving',
      because: '1 of 3 nodes were checked and are serving; the partition leaders were not checked',
    })
    expect(lifecycleOf(clusterBuilder({ partitions: 0 }).build()).because).toBe('all 3 nodes are serving')
  })

  it('uses the singular for a single node', () => {
    expect(lifecycleOf(clusterBuilder({ nodes: 1 }).build()).because).toBe('the only node is serving')
  })

  it.each([
    [
      'a move to complete by itself',
      clusterBuilder().change(facts.epoch, (epoch) => epoch && { ...epoch, next: epoch.current }, '0'),
      'the replicas of 1 partition to be moved',
      [],
    ],
    [
      'an operator to end the draining of a worker',
      nodeThree({ workerState: 'draining', address: `${addressOf(3)}/` }),
      'n3 (N3) to be removed or set to active again',
      [
        {
          text: `n3 (N3) at ${addressOf(3)} is being removed. To get the next step:`,
          command: 'restate-preflight can-i remove N3',
        },
        {
          text: 'To keep it instead:',
          command: 'restatectl nodes set-worker-state --node N3 --worker-state active',
        },
      ],
    ],
  ])('is reconfiguring and waits for %s', (_, builder, waitsFor, nextSteps) => {
    expect(lifecycleOf(builder.build())).toMatchObject({
      state: 'reconfiguring',
      waitsFor: [waitsFor],
      nextSteps,
    })
  })

  it('is serving during a rolling upgrade, and names the remaining nodes', () => {
    expect(lifecycleOf(nodeThree({ binaryVersion: '1.7.12' }).build())).toMatchObject({
      state: 'serving',
      waitsFor: [],
      nextSteps: [{ text: 'Finish the upgrade: n1 (N1) and n2 (N2) run 1.8.1, n3 (N3) runs 1.7.12.' }],
    })
  })

  it('continues the removal of a node that was stopped for it', () => {
    expect(lifecycleOf(nodeThree({ workerState: 'draining' }).down('N3').build()).nextSteps).toMatchObject([
      { command: 'restate-preflight can-i remove N3' },
    ])
  })

  it('suggests provisioning an unprovisioned cluster on one node only', () => {
    const { nextSteps } = lifecycleOf(unprovisionedBuilder().build())
    const text = nextSteps.map(actionText).join('\n')
    expect(text).toContain(`restatectl provision --address ${addressOf(1)}`)
    expect(text).toContain('on this node only')
  })

  it.each(cases.filter(([state]) => state !== 'unprovisioned' && state !== 'provisioning'))(
    'never suggests provisioning when it is %s: %s',
    (_, __, builder) => {
      const steps = lifecycleOf(builder.build()).nextSteps.map(actionText)
      expect(steps.join('\n')).not.toContain('restatectl provision')
    },
  )
})
