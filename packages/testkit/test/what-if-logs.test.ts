import { facts, without } from '@restate-preflight/core'
import { segmentAfter } from '@restate-preflight/core/helpers'
import { beforeStep, closedLogs, lifecycleOf } from '@restate-preflight/core/host'
import type { Loglet, ReplicationProperty, StorageState } from '@restate-preflight/core/model'
import { describe, expect, it } from 'vitest'
import { clusterBuilder, type ClusterBuilder } from '../src/index.ts'
import { changeNodes, componentsIn, partsIn, setChain } from './what-if-clusters.ts'

interface Tail {
  readonly nodeset: readonly number[]
  readonly sequencer: number
  readonly replication?: ReplicationProperty
  /** The location of each node. */
  readonly places?: readonly string[]
  readonly states?: { readonly [id: number]: StorageState }
  /** Nodes that are workers only. */
  readonly workers?: readonly number[]
}

/** A cluster with one log. */
const withTail = (
  nodes: number,
  { nodeset, sequencer, replication = { node: 2 }, places = [], states = {}, workers = [] }: Tail,
): ClusterBuilder =>
  clusterBuilder({ nodes, partitions: 1 })
    .change(facts.nodesConfiguration, (configuration) => ({
      ...configuration,
      nodes: configuration.nodes.map((node) => ({
        ...node,
        location: places[node.id - 1] ?? '',
        ...(workers.includes(node.id)
          ? { roles: ['worker'], storageState: 'provisioning' as const }
          : { storageState: states[node.id] ?? node.storageState }),
      })),
    }))
    .change(facts.logs, (logs) => ({
      ...logs,
      defaultProvider: { kind: 'replicated' as const, replication, targetNodesetSize: 0 },
      logs: logs.logs.map((log) => ({
        ...log,
        chain: log.chain.map((segment) => ({
          ...segment,
          loglet: {
            kind: 'replicated' as const,
            logletId: '0',
            sequencer: { id: sequencer, generation: 1 },
            replication,
            nodeset,
          },
        })),
      })),
    }))

/** The answer for the logs alone. */
const answerWithout = (node: number, builder: ClusterBuilder) =>
  without(
    componentsIn(builder).filter(({ subsystem }) => subsystem === 'logs'),
    new Set([node]),
  ).answer

/** Six nodes in these zones. Restate selects three log servers for a segment. */
const inZones = (...zones: readonly string[]): ClusterBuilder =>
  withTail(6, {
    replication: { zone: 2 },
    places: Array.from({ length: 6 }, (_, index) => zones[index % zones.length] ?? ''),
    nodeset: [1, 2, 3],
    sequencer: 1,
  })

describe('a log', () => {
  it('survives the loss of any node in three zones', () => {
    for (const node of [1, 2, 3, 4, 5, 6])
      expect(answerWithout(node, inZones('eu.a', 'eu.b', 'eu.c'))).toBe('yes')
  })

  it('waits for a log server without which records cannot be written, although others run', () => {
    expect(answerWithout(2, inZones('eu.a', 'eu.b'))).toBe('no')
    expect(answerWithout(3, inZones('eu.a', 'eu.b'))).toBe('yes')
  })

  it('can get a new segment on the same log servers, of which too few run', () => {
    expect(answerWithout(1, inZones('eu.a', 'eu.b'))).toBe('no')
  })

  it('does not get a new segment on a node that is read-only', () => {
    const draining = { nodeset: [1, 2, 3], sequencer: 4, states: { 1: 'read-only' as const } }
    expect(answerWithout(4, withTail(6, draining))).toBe('yes')
    expect(answerWithout(4, withTail(6, draining).down('N3').down('N5'))).toBe('no')
  })

  it.for([1, 2])(
    'needs N%i if its segment has only two log servers, although a new one would have three',
    (node) => {
      expect(answerWithout(node, withTail(3, { nodeset: [1, 2], sequencer: 1 }))).toBe('no')
    },
  )

  it('needs its sequencer on a node without a log server', () => {
    const cluster = withTail(7, { nodeset: [1, 2, 3, 4, 5], sequencer: 6, workers: [6, 7] })
    expect(answerWithout(6, cluster)).toBe('yes')
    // Two log servers are enough to write, but the next leader needs four of them.
    const impaired = cluster.down('N4').down('N5')
    expect(answerWithout(6, impaired)).toBe('no')
    expect(answerWithout(7, impaired)).toBe('yes')
  })

  it('is unknown if its last segment could not be read', () => {
    const loglet: Loglet = { kind: 'unreadable', name: 'tape', reason: 'a new kind' }
    const builder = clusterBuilder().change(facts.logs, (logs) => ({
      ...logs,
      logs: logs.logs.map((log) => ({ ...log, chain: log.chain.map((segment) => ({ ...segment, loglet })) })),
    }))
    expect(answerWithout(1, builder)).toBe('unknown')
  })

  it.each([
    ['the sequencer', 1, 'no'],
    ['another log server', 2, 'no'],
    ['a log server outside of it', 3, 'yes'],
  ])('needs all of a segment that is about to be replaced if %s stops', (_, stopped, answer) => {
    const growing = clusterBuilder({ partitions: 1 }).change(facts.logs, (logs) => ({
      ...logs,
      logs: logs.logs.map((log) => ({
        ...log,
        chain: log.chain.map((segment) =>
          segment.loglet.kind === 'replicated'
            ? { ...segment, loglet: { ...segment.loglet, nodeset: [1, 2] } }
            : segment,
        ),
      })),
    }))
    expect(without(componentsIn(growing, beforeStep), new Set([stopped])).answer).toBe(answer)
  })
})

describe('a log without a replicated segment at its end', () => {
  const sealed = (permanent: boolean): Loglet => ({ kind: 'sealed', permanent, params: null })
  const endingIn = (loglet: Loglet, nodes = 3) =>
    setChain(clusterBuilder({ nodes, partitions: 1 }), 0, loglet)
  const lossesWithout = (node: number, builder: ClusterBuilder) =>
    without(
      componentsIn(builder).filter(({ subsystem }) => subsystem === 'logs'),
      new Set([node]),
    ).blockers.map(({ kind }) => kind)

  it.each<[string, Loglet, number, readonly string[]]>([
    ['needs all workers if it is local', { kind: 'local', params: '0' }, 2, ['log-on-one-node']],
    ['needs all workers if it is in memory', { kind: 'in-memory', params: '0' }, 3, ['log-on-one-node']],
    ['needs two log servers for its next segment if it is sealed', sealed(false), 2, ['too-few-log-servers']],
    ['can do without a third log server', sealed(false), 3, []],
    ['needs no log server if it is sealed permanently', sealed(true), 2, []],
  ])('%s', (_, loglet, nodes, losses) => {
    expect(lossesWithout(2, endingIn(loglet, nodes))).toEqual(losses)
  })

  it.each([
    [false, []],
    [true, [0]],
  ])('is only closed if its seal is permanent: %s', (permanent, closed) => {
    const snapshot = endingIn(sealed(permanent)).build()
    expect(closedLogs(snapshot, lifecycleOf(snapshot))).toEqual(closed)
  })
})

describe('the next segment', () => {
  const nextIn = (builder: ClusterBuilder) => {
    const { logs, configuration } = partsIn(builder)
    return segmentAfter(logs.logs[0] ?? expect.unreachable(), logs, configuration) ?? expect.unreachable()
  }

  it.each<[string, readonly number[], ReplicationProperty, boolean]>([
    ['nothing has changed', [1, 2, 3], { node: 2 }, false],
    ['it has another replication', [1, 2, 3], { node: 1 }, true],
    ['one of its log servers is read-only', [1, 2, 5], { node: 2 }, true],
    ['a new one would have fewer log servers', [1, 2, 3, 5], { node: 2 }, false],
  ])('replaces the last one or not if %s', (_, nodeset, replication, isReplaced) => {
    const builder = changeNodes(clusterBuilder({ nodes: 5 }), { 5: { storageState: 'read-only' } })
    expect(nextIn(builder).replaces({ nodeset, replication })).toBe(isReplaced)
  })

  // Restate selects two log servers in each region, and does not look at their zones.
  const pairs = ['eu.a', 'eu.b', 'eu.b', 'us.a', 'us.b', 'us.b']
  const singles = ['eu.a', 'eu.b', 'eu.c', 'us.a', 'us.a', 'us.a']

  it.each<[string, readonly string[], readonly number[], readonly number[], boolean]>([
    ['can have two zones only if it is the first', pairs, [], [], false],
    ['keeps three of four zones with any sequencer', pairs, [1, 2, 4, 5], [], true],
    ['can lose one of three zones to a new sequencer', pairs, [1, 2, 5, 6], [], false],
    ['keeps three zones if a node returns and becomes the sequencer', singles, [1, 2, 4, 5], [3], true],
  ])('with copies in two regions and three zones %s', (_, places, nodeset, down, reached) => {
    const next = nextIn(withTail(6, { replication: { region: 2, zone: 3 }, places, nodeset, sequencer: 1 }))
    expect(next.quorumOf({ has: (id) => !down.includes(id) }).reached).toBe(reached)
  })

  it('does not count on a zone whose only selected log server is down', () => {
    // Restate keeps N1 and N2, and can add N4 instead of N3.
    const places = ['eu.a', 'eu.b', 'eu.a', 'eu.b', 'us.a', 'us.a']
    const tail = { replication: { region: 2, zone: 3 }, places, nodeset: [1, 2, 5], sequencer: 2 }
    expect(nextIn(withTail(6, tail)).quorumOf({ has: (id) => id !== 1 }, 2).reached).toBe(false)
  })
})
