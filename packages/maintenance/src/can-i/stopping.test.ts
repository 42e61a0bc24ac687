import { type ErrorCode, facts, valueOf } from '@restate-preflight/core'
import {
  clusterBuilder,
  type ClusterBuilder,
  seeingDead,
  withExternalMetadata,
} from '@restate-preflight/testkit'
import { describe, expect, it } from 'vitest'
import { answerFor } from '../../test/answers.ts'
import type { Step } from '../question/can-i-report.ts'
import type { RuleAnswer } from '../question/question.ts'
import { largestWithinReach } from './reach.ts'

const ask = (builder: ClusterBuilder, step: Step, nodes: readonly number[]): RuleAnswer =>
  answerFor(builder, { step, nodes: new Set(nodes) })

const restart = (builder: ClusterBuilder, downtimeMs?: number, node = 2): RuleAnswer =>
  answerFor(builder, { step: 'restart', nodes: new Set([node]), downtimeMs })

describe('can-i stop', () => {
  it('says yes, how many leaders move, and that no other node can stop', () => {
    expect(ask(clusterBuilder(), 'stop', [1])).toMatchObject({
      answer: 'yes',
      because: 'everything keeps working on n2 (N2) and n3 (N3)',
      blockers: [],
      alreadyBroken: [],
      waitFor: [],
      pause: null,
      notes: [
        '2 partitions move to another leader (about 5 s).',
        'Until n1 (N1) is back, no other node can stop safely.',
      ],
      nextSteps: [],
    })
  })

  it('does not take a node for down that only hangs for this machine', () => {
    const stalled = (builder: ClusterBuilder) =>
      builder.lose(facts.ident, 'N1', 'RP3001').lose(facts.clusterState, 'N1', 'RP3001')
    expect(ask(stalled(clusterBuilder().down('N3')), 'stop', [1]).answer).toBe('no')
    expect(ask(stalled(clusterBuilder()), 'stop', [1]).answer).toBe('yes')
    const hung = stalled(clusterBuilder()).change(facts.clusterState, seeingDead(1), 'N2')
    expect(ask(hung, 'stop', [1]).because).toBe('n1 (N1) is already down')
  })

  it('says no while another node is down, and to bring it back', () => {
    expect(ask(clusterBuilder().down('N3'), 'stop', [2])).toMatchObject({
      answer: 'no',
      because: 'the metadata store would lose its quorum (1 of 3 servers left, 2 needed)',
      blockers: [
        { subsystem: 'metadata', count: 1, examples: [] },
        { subsystem: 'logs', count: 4 },
        { subsystem: 'partitions', count: 1, examples: ['1'] },
      ],
      nextSteps: [
        {
          text: 'Bring n3 (N3) back, then ask again:',
          command: 'restate-preflight can-i stop n2 --wait 5m',
        },
      ],
    })
  })

  it('counts a metadata server that votes although the admin nodes cannot reach it', () => {
    const builder = clusterBuilder({ nodes: 4 }).down('N4')
    for (const admin of ['N1', 'N3']) builder.change(facts.clusterState, seeingDead(2), admin)
    expect(ask(builder, 'stop', [2])).toMatchObject({
      answer: 'no',
      because: 'the metadata store would lose its quorum (2 of 4 servers left, 3 needed)',
    })
  })

  it('does not take nodes for dead that only this machine cannot reach', () => {
    const reached = (code: ErrorCode) =>
      clusterBuilder().down('N2', code).down('N3', code).lose(facts.clusterState, 'N1', 'RP4001')
    expect(ask(reached('RP2103'), 'stop', [2, 3]).answer).toBe('no')
    expect(ask(reached('RP2103'), 'stop', [2])).toMatchObject({
      answer: 'unknown',
      because:
        'this machine cannot reach n2 (N2) and n3 (N3), and no admin node reports which nodes are alive',
    })
    expect(ask(reached('RP2101'), 'stop', [2, 3]).answer).toBe('yes')
  })

  it('waits for a replica that has fallen behind the leader, unless all of them are behind', () => {
    const behind = (tails: Readonly<Record<number, string>>) => {
      const builder = clusterBuilder()
      for (const node of ['N1', 'N2', 'N3'])
        builder.change(
          facts.clusterState,
          (view) => ({
            ...view,
            nodes: view.nodes.map((seen) =>
              seen.state === 'alive'
                ? {
                    ...seen,
                    partitions: seen.partitions.map((own) => ({
                      ...own,
                      targetTailLsn: tails[seen.id] ?? own.targetTailLsn,
                    })),
                  }
                : seen,
            ),
          }),
          node,
        )
      return builder
    }
    const late = { answer: 'not-now', waitFor: ['n2 (N2) to catch up with its partitions'] }
    expect(ask(behind({ 2: '5000000' }), 'stop', [1])).toMatchObject(late)
    expect(ask(behind({ 1: '200000', 2: '5000000', 3: '200000' }), 'stop', [1])).toMatchObject(late)
    expect(ask(behind({ 1: '200000', 2: '200000', 3: '200000' }), 'stop', [1]).answer).toBe('yes')
  })

  it('says that an external metadata store was not seen to accept writes', () => {
    expect(ask(withExternalMetadata(clusterBuilder()), 'stop', [1])).toMatchObject({
      answer: 'yes',
      notes: [
        '2 partitions move to another leader (about 5 s).',
        'The metadata is stored outside of the cluster. The store answers reads, but was not seen to accept writes, which a node needs to start. Check that it is not full.',
        'Until n1 (N1) is back, no other node can stop safely.',
      ],
    })
  })

  it('answers no while an external metadata store does not answer', () => {
    const silent = withExternalMetadata(clusterBuilder())
    for (const node of ['N1', 'N2', 'N3']) silent.lose(facts.linearizableRead, node, 'RP4099')
    expect(ask(silent, 'stop', [1])).toMatchObject({
      answer: 'no',
      because: 'the metadata store outside of the cluster does not answer',
    })
    expect(ask(silent.down('N3'), 'restart', [3]).answer).toBe('yes')
  })

  it('says no while the metadata servers run, but do not answer', () => {
    const silent = clusterBuilder()
    for (const node of ['N1', 'N2', 'N3']) silent.lose(facts.linearizableRead, node, 'RP4099')
    expect(ask(silent, 'stop', [1])).toMatchObject({
      answer: 'no',
      because: 'the metadata store does not answer',
      nextSteps: [{ command: 'restate-preflight status' }],
    })
  })

  it.each([
    ['has never heard from a leader', { configuration: { version: 0, members: {} }, leader: null }],
    ['does not know the leader', { leader: null }],
  ])('does not count on a metadata server that %s', (_, view) => {
    const builder = clusterBuilder().change(facts.metadataServer, (own) => ({ ...own, ...view }), 'N3')
    expect(ask(builder, 'stop', [1])).toMatchObject({
      answer: 'not-now',
      waitFor: ['the metadata server of n3 (N3)'],
    })
    expect(ask(builder, 'stop', [3]).answer).toBe('yes')
  })

  it('says yes to a restart that stops something, if that is accepted', () => {
    const builder = clusterBuilder().down('N3')
    expect(restart(builder)).toMatchObject({ answer: 'no', pause: null })
    expect(restart(builder, 120_000)).toMatchObject({
      answer: 'yes',
      because: 'everything continues when n2 (N2) is back',
      blockers: [],
      pause: {
        maxMs: 120_000,
        stops: [
          {
            subsystem: 'metadata',
            reason: 'the metadata store has no quorum (1 of 3 servers left, 2 needed)',
          },
          { subsystem: 'logs' },
          { subsystem: 'partitions' },
        ],
      },
    })
  })

  it('does not promise that an accepted pause repairs an impossible replication', () => {
    const { defaultProvider } = valueOf(clusterBuilder().build(), facts.logs) ?? expect.unreachable()
    const builder = clusterBuilder({ nodes: 1 }).change(facts.logs, (logs) => ({ ...logs, defaultProvider }))
    expect(restart(builder, 120_000, 1)).toMatchObject({
      answer: 'yes',
      because:
        'calls may not work when n1 (N1) is back, because there are too few log servers for the log replication',
    })
  })

  it('shows how to restart the only node', () => {
    const builder = clusterBuilder({ nodes: 1 })
    expect(ask(builder, 'restart', [1])).toMatchObject({
      answer: 'no',
      nextSteps: [{ command: 'restate-preflight can-i restart n1 --downtime 2m' }],
    })
    expect(restart(builder, 120_000, 1).answer).toBe('yes')
  })

  it('never accepts the loss of logs that are only in memory', () => {
    const builder = clusterBuilder({ nodes: 1 }).change(facts.logs, (logs) => ({
      ...logs,
      logs: logs.logs.map((log) => ({
        ...log,
        chain: log.chain.map((segment) => ({
          ...segment,
          loglet: { kind: 'in-memory' as const, params: '' },
        })),
      })),
    }))
    expect(restart(builder, 120_000, 1)).toMatchObject({ answer: 'no', nextSteps: [] })
  })

  it('says that a node that is down can stop', () => {
    expect(ask(clusterBuilder().down('N3'), 'restart', [3])).toMatchObject({
      answer: 'yes',
      because: 'n3 (N3) is already down',
    })
  })

  it('says that a node that is down can restart if the partitions cannot be read without it', () => {
    const noQuorum = clusterBuilder().down('N2').down('N3')
    for (const partition of ['0', '1', '2', '3']) noQuorum.lose(facts.epoch, partition, 'RP4001')
    expect(ask(noQuorum, 'restart', [3])).toMatchObject({
      answer: 'yes',
      because: 'n3 (N3) is already down',
      alreadyBroken: [{ subsystem: 'metadata' }, { subsystem: 'logs' }],
    })
    expect(ask(noQuorum, 'stop', [1]).answer).toBe('no')
  })

  it('says unknown if the metadata could not be read', () => {
    expect(ask(clusterBuilder().lose(facts.logs), 'stop', [1]).answer).toBe('unknown')
  })

  it('does not trust old views of the replicas', () => {
    const old = clusterBuilder()
    for (const node of ['N1', 'N2', 'N3'])
      old.change(facts.clusterState, (view) => ({ ...view, refreshedAgoMs: 600_000 }), node)
    expect(ask(old, 'stop', [1]).answer).toBe('unknown')
  })

  describe('for the only replica of a partition', () => {
    const oneCopy = (destination: string | null | undefined) => {
      const builder = clusterBuilder().change(
        facts.epoch,
        (epoch) => epoch && { ...epoch, current: { ...epoch.current, replicaSet: [2] } },
        '1',
      )
      const settings = destination === undefined ? {} : { 'worker.snapshots.destination': destination }
      for (const node of ['N1', 'N2', 'N3']) builder.set(facts.settings, settings, node)
      return builder
    }

    it('says yes if other nodes need only its log, and that calls wait for them', () => {
      expect(ask(oneCopy(null), 'stop', [2])).toMatchObject({
        answer: 'yes',
        notes: expect.arrayContaining([
          'Partition 1 has no other replica. Its calls wait until another node has applied its log.',
        ]),
      })
      expect(ask(oneCopy(null), 'stop', [1]).notes.join()).not.toContain('replica')
    })

    it.each([
      ['have', 's3:#1'],
      ['may have', undefined],
    ])('does not hope that a snapshot repository answers if other nodes %s one', (_, destination) => {
      expect(ask(oneCopy(destination), 'stop', [2])).toMatchObject({ answer: 'unknown', notes: [] })
      expect(ask(oneCopy(destination), 'stop', [1]).answer).toBe('yes')
      expect(restart(oneCopy(destination), 120_000)).toMatchObject({
        answer: 'yes',
        pause: { stops: [{ examples: ['1'] }] },
      })
    })

    it('leaves its node out of the largest sets if other nodes need a repository', () => {
      const { situation } = answerFor(oneCopy('s3:#1'), { step: 'stop', nodes: new Set(), withLargest: true })
      const largest = 'parts' in situation ? largestWithinReach(situation.parts) : null
      expect(largest?.sets).toEqual([['N1'], ['N3']])
    })
  })

  it('says no for the last node with an ingress, and does not claim that calls work without any', () => {
    const withIngress = (...ids: readonly number[]) =>
      clusterBuilder().change(facts.nodesConfiguration, (configuration) => ({
        ...configuration,
        nodes: configuration.nodes.map((node) => ({
          ...node,
          roles: node.roles.filter((role) => role !== 'http-ingress' || ids.includes(node.id)),
        })),
      }))
    expect(ask(withIngress(1), 'stop', [1])).toMatchObject({
      answer: 'no',
      because: 'no ingress would be left, so no calls are accepted',
      nextSteps: [{ text: 'Run a second node with the role `http-ingress`.' }],
    })
    // A restart is how a node gets the role.
    expect(ask(withIngress(), 'restart', [1])).toMatchObject({
      answer: 'yes',
      because: 'something is broken already, but nothing else stops',
      alreadyBroken: [{ subsystem: 'ingress' }],
    })
  })

  it('does not count on running nodes that cannot reach each other', () => {
    const parted = (nodes: number) =>
      clusterBuilder({ nodes, partitions: 1 })
        .change(facts.clusterState, seeingDead(3), 'N1')
        .change(facts.clusterState, seeingDead(1), 'N3')
    expect(ask(parted(3), 'stop', [2])).toMatchObject({
      answer: 'not-now',
      because: 'n1 (N1) cannot reach n3 (N3), and without n2 (N2), the cluster needs both',
      waitFor: ['n1 (N1) to reach n3 (N3)'],
      nextSteps: [
        { command: 'restatectl nodes list' },
        { command: 'restate-preflight can-i stop n2 --wait 5m' },
      ],
    })
    expect(ask(parted(3), 'stop', [1]).answer).toBe('yes')
    const threeCopies = parted(5).change(facts.logs, (logs) => ({
      ...logs,
      logs: logs.logs.map((log) => ({
        ...log,
        chain: log.chain.map((segment) =>
          segment.loglet.kind === 'replicated'
            ? { ...segment, loglet: { ...segment.loglet, replication: { node: 3 } } }
            : segment,
        ),
      })),
    }))
    expect(ask(threeCopies, 'stop', [2]).answer).toBe('yes')
  })

  it('does not advise to give up replication across zones', () => {
    const replication = { zone: 2 }
    const twoZones = clusterBuilder({ nodes: 4 })
      .change(facts.nodesConfiguration, (configuration) => ({
        ...configuration,
        nodes: configuration.nodes.map((node) => ({ ...node, location: node.id < 4 ? 'eu.a' : 'eu.b' })),
      }))
      .change(facts.logs, (logs) => ({
        ...logs,
        defaultProvider: { kind: 'replicated' as const, replication, targetNodesetSize: 0 },
        logs: logs.logs.map((log) => ({
          ...log,
          chain: log.chain.map((segment) =>
            segment.loglet.kind === 'replicated'
              ? { ...segment, loglet: { ...segment.loglet, replication, nodeset: [1, 2, 4] } }
              : segment,
          ),
        })),
      }))
    expect(ask(twoZones, 'stop', [4])).toMatchObject({
      answer: 'no',
      because: '4 logs would have too few log servers (1 zone left, 2 needed)',
      nextSteps: [{ text: expect.stringContaining('Run nodes in more zones or regions') }],
    })
  })

  it.each<readonly [string, ClusterBuilder, readonly number[], RegExp]>([
    ['a single node', clusterBuilder({ nodes: 1 }), [1], /calls wait until it is back/],
    ['two nodes at once', clusterBuilder(), [1, 2], /can-i stop --max/],
    [
      'a metadata store of two members',
      clusterBuilder({ nodes: 2 }),
      [1],
      /three nodes with the role `metadata-server`/,
    ],
  ])('has a way out for %s', (_, builder, nodes, way) => {
    const { answer, nextSteps } = ask(builder, 'stop', nodes)
    expect(answer).toBe('no')
    expect(nextSteps.map(({ text, command = '' }) => `${text} ${command}`).join('\n')).toMatch(way)
  })
})
