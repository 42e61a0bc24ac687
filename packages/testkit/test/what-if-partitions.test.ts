import { facts, without } from '@restate-preflight/core'
import { beforeStep, brokenBeside } from '@restate-preflight/core/host'
import type { ReplicaView } from '@restate-preflight/core/model'
import { describe, expect, it } from 'vitest'
import { clusterBuilder, type ClusterBuilder } from '../src/index.ts'
import { changeNodes, changeView, componentsIn, seeReplicas, setDestinations } from './what-if-clusters.ts'

/** The answer for the partitions alone. */
const answerWithout = (node: number, builder: ClusterBuilder) =>
  without(
    componentsIn(builder).filter(({ subsystem }) => subsystem === 'partitions'),
    new Set([node]),
  ).answer

describe('a partition that moves to other nodes', () => {
  const catchingUp = { replayStatus: 'catching-up' } as const
  const behind = { lastAppliedLsn: '39' }

  it.each<{
    title: string
    current: readonly number[]
    next: readonly number[] | null
    late: Partial<ReplicaView>
    stop: number
    answer: 'yes' | 'not-now'
  }>([
    {
      title: 'needs no old replica once a new one has caught up',
      current: [1],
      next: [2],
      late: {},
      stop: 1,
      answer: 'yes',
    },
    {
      title: 'needs its old replica until then',
      current: [1],
      next: [3],
      late: catchingUp,
      stop: 1,
      answer: 'not-now',
    },
    {
      title: 'keeps its old replicas until then',
      current: [1, 2],
      next: [3],
      late: catchingUp,
      stop: 1,
      answer: 'yes',
    },
    {
      title: 'can lose a replica that leaves',
      current: [1, 2],
      next: [2, 3],
      late: catchingUp,
      stop: 1,
      answer: 'yes',
    },
    {
      title: 'does not count on a replica that leaves',
      current: [1, 2],
      next: [2, 3],
      late: catchingUp,
      stop: 2,
      answer: 'not-now',
    },
    {
      title: 'waits for a replica that still reads an older segment',
      current: [1, 3],
      next: null,
      late: behind,
      stop: 1,
      answer: 'not-now',
    },
  ])('$title', ({ current, next, late, stop, answer }) => {
    const builder = clusterBuilder({ nodes: 4, partitions: 1 })
      .change(
        facts.epoch,
        (epoch) =>
          epoch && {
            ...epoch,
            current: { ...epoch.current, replicaSet: current },
            next: next && { ...epoch.current, version: 3, replicaSet: next },
          },
        '0',
      )
      .change(facts.logs, (logs) => ({
        ...logs,
        logs: logs.logs.map((log) => ({
          ...log,
          chain: log.chain.flatMap((segment) =>
            segment.loglet.kind === 'replicated'
              ? [
                  // A new replica could read this segment from either node, but waiting for the present one is quicker.
                  { ...segment, loglet: { ...segment.loglet, nodeset: [2, 4] } },
                  { ...segment, baseLsn: '41', index: 1 },
                ]
              : [],
          ),
        })),
      }))
    seeReplicas(builder, 4, (id) =>
      [...current, ...(next ?? [])].includes(id) ? (id === 3 ? late : {}) : null,
    )
    expect(answerWithout(stop, builder)).toBe(answer)
  })
})

describe('a partition whose replicas all stop', () => {
  interface Replay {
    readonly replicas?: readonly number[]
    readonly archived?: string
    readonly trimPoint?: string | null
    /** The nodes of the segment that ends at LSN 40. */
    readonly older?: readonly number[]
    readonly copies?: number
  }

  /** Four nodes. The last segment starts at LSN 41, and no node is needed for it. */
  const cluster = ({
    replicas = [1],
    archived,
    trimPoint = '0',
    older = [1, 2, 3],
    copies = 2,
  }: Replay): ClusterBuilder => {
    const builder = clusterBuilder({ nodes: 4, partitions: 1 })
      .change(facts.partitionTable, (table) => ({ ...table, replication: { node: 1 } }))
      .change(
        facts.epoch,
        (epoch) => epoch && { ...epoch, current: { ...epoch.current, replicaSet: replicas } },
        '0',
      )
      .change(facts.logs, (logs) => ({
        ...logs,
        logs: logs.logs.map((log) => ({
          ...log,
          chain: log.chain.flatMap((segment) =>
            segment.loglet.kind === 'replicated'
              ? [
                  {
                    ...segment,
                    baseLsn: '1',
                    loglet: { ...segment.loglet, nodeset: older, replication: { node: copies } },
                  },
                  { ...segment, baseLsn: '41', index: 1 },
                ]
              : [],
          ),
        })),
      }))
    if (trimPoint === null) builder.forget(facts.trimPoint, '0')
    else builder.set(facts.trimPoint, trimPoint, '0')
    return seeReplicas(builder, 4, (id) => (replicas.includes(id) ? { archivedLsn: archived ?? null } : null))
  }

  it.each<[string, 'yes' | 'no', Replay]>([
    ['can start again from a snapshot', 'yes', { archived: '30', trimPoint: '30' }],
    ['cannot if the snapshot is ahead of the log', 'no', { archived: '9000', trimPoint: '30' }],
    ['cannot if the trim point is unknown', 'no', { archived: '30', trimPoint: null }],
    ['can start again from a log that was never trimmed', 'yes', {}],
    ['cannot if the log was trimmed, and there is no snapshot', 'no', { trimPoint: '1' }],
    ['cannot if the log was trimmed further than its snapshot', 'no', { archived: '30', trimPoint: '31' }],
    [
      'cannot if records after the snapshot were only on this node',
      'no',
      { archived: '39', older: [1], copies: 1 },
    ],
    ['can if all records of this node are in the snapshot', 'yes', { archived: '40', older: [1], copies: 1 }],
    ['does not matter while another replica is left', 'yes', { replicas: [1, 2], older: [1], copies: 1 }],
  ])('%s', (_, answer, replay) => {
    expect(answerWithout(1, cluster(replay))).toBe(answer)
  })

  it('can start from a snapshot that is only ahead of the last status of its leader', () => {
    const busy = cluster({ archived: '80', trimPoint: '30' }).change(facts.logletTails, (tails) => ({
      ...tails,
      copies: tails.copies.map((copy) => ({ ...copy, segment: 1 })),
    }))
    expect(answerWithout(1, busy)).toBe('yes')
    expect(answerWithout(1, cluster({ archived: '80', trimPoint: '30' }))).toBe('no')
  })

  const [own, other] = ['s3://own', 's3://other']

  it.each([
    ['can use a repository that all workers have', [own, own, own, own], 'yes'],
    ['cannot if one worker has another repository', [own, own, own, other], 'no'],
    [
      'assumes that workers with unknown settings have the same repository',
      [own, undefined, undefined, undefined],
      'yes',
    ],
    ['assumes the same of the node that took the snapshot', [undefined, own, own, own], 'yes'],
  ])('%s', (_, destinations, answer) => {
    const trimmed = cluster({ archived: '30', trimPoint: '30' })
    expect(answerWithout(1, setDestinations(trimmed, ...destinations))).toBe(answer)
  })

  it('does not need the repository on a worker that gets no replicas', () => {
    const builder = setDestinations(cluster({ archived: '30', trimPoint: '30' }), own, own, own, null)
    expect(answerWithout(1, changeNodes(builder, { 4: { workerState: 'draining' } }))).toBe('yes')
  })

  it('breaks on a snapshot that is ahead of the log, even if only some workers would find it', () => {
    expect(answerWithout(1, setDestinations(cluster({ archived: '9000' }), own, null, null, null))).toBe(
      'yes',
    )
    expect(answerWithout(1, setDestinations(cluster({ archived: '9000' }), own, own, null, null))).toBe('no')
  })

  it('starts from the latest snapshot that any admin node has seen', () => {
    const builder = changeView(cluster({ archived: '30', trimPoint: '30' }), 'N1', 1, { archivedLsn: '10' })
    expect(answerWithout(1, builder)).toBe('yes')
  })

  it('cannot start on another node while its placement is frozen', () => {
    const placementPolicy = { freeze: { reason: 'restore' } }
    const frozen = cluster({}).change(facts.epoch, (epoch) => epoch && { ...epoch, placementPolicy }, '0')
    expect(answerWithout(1, frozen)).toBe('no')
  })

  it.each<[string, Partial<ReplicaView>, string]>([
    ['broken', { brokenReason: 'ahead-of-log' }, 'no'],
    ['catching up', { replayStatus: 'catching-up' }, 'not-now'],
    ['in the older segment, which the others have seen it leave', { lastAppliedLsn: '39' }, 'yes'],
  ])('judges its other replica if one admin node shows it as %s', (_, seen, answer) => {
    expect(answerWithout(1, changeView(cluster({ replicas: [1, 2], trimPoint: '1' }), 'N3', 2, seen))).toBe(
      answer,
    )
  })

  it('does not count a replica that is catching up as ready because its node is', () => {
    const builder = seeReplicas(cluster({ replicas: [1, 2] }), 4, (id) =>
      id === 2 ? { replayStatus: 'catching-up' } : null,
    )
    expect(answerWithout(3, builder.down('N1'))).toBe('not-now')
  })

  it('waits for a replica that lags if the earlier read showed no replicas', () => {
    const lagging = seeReplicas(cluster({ replicas: [1, 2] }), 4, (id) =>
      id > 2 ? null : { lastAppliedLsn: id === 1 ? '50' : '45' },
    )
    const components = componentsIn(lagging, (parts) => ({ ...beforeStep(parts), earlierViews: new Map() }))
    expect(without(components, new Set([1])).answer).toBe('not-now')
  })

  it('is not broken if it has no replica set, because it was stopped on purpose', () => {
    expect(brokenBeside(componentsIn(cluster({ replicas: [], trimPoint: '1' })), new Set([4]))).toEqual([])
  })

  it('needs the log servers of older segments', () => {
    expect(answerWithout(1, cluster({}).down('N3'))).toBe('no')
    expect(answerWithout(1, cluster({}).down('N4'))).toBe('yes')
  })

  it('also needs them while it starts again', () => {
    expect(answerWithout(2, cluster({}).down('N1'))).toBe('no')
    expect(answerWithout(4, cluster({}).down('N1'))).toBe('yes')
  })

  it('does not get records from a node that has lost its data', () => {
    const lost = cluster({}).change(facts.nodesConfiguration, (configuration) => ({
      ...configuration,
      nodes: configuration.nodes.map((node) =>
        node.id === 3 ? { ...node, storageState: 'data-loss' as const } : node,
      ),
    }))
    expect(answerWithout(1, lost)).toBe('no')
  })

  it.each([
    ['can start again on another node', '42', 'yes'],
    ['would have to apply too many records on another node', '40000000', 'no'],
  ])('knows whether a partition with one replica %s', (_, lastAppliedLsn, answer) => {
    const single = seeReplicas(clusterBuilder({ partitions: 1 }), 3, (id) =>
      id === 1 ? { effectiveMode: 'leader', lastAppliedLsn } : null,
    )
      .change(
        facts.epoch,
        (epoch) => epoch && { ...epoch, current: { ...epoch.current, replicaSet: [1] } },
        '0',
      )
      .change(facts.partitionTable, (table) => ({ ...table, replication: { node: 1 } }))
    expect(without(componentsIn(single, beforeStep), new Set([1])).answer).toBe(answer)
  })
})
