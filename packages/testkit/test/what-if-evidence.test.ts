import { facts, valuesOf, without } from '@restate-preflight/core'
import { beforeStep } from '@restate-preflight/core/host'
import { describe, expect, it } from 'vitest'
import { clusterBuilder, type ClusterBuilder } from '../src/index.ts'
import { componentsIn, seeReplicas } from './what-if-clusters.ts'

const answerWithout = (node: number, builder: ClusterBuilder) =>
  without(componentsIn(builder, beforeStep), new Set([node])).answer

const stalling = (database: string, node: string, builder = clusterBuilder()): ClusterBuilder =>
  builder.change(
    facts.metrics,
    (metrics) => ({
      ...metrics,
      databases: (metrics.databases ?? []).map((own) => ({ ...own, isWriteStopped: own.name === database })),
    }),
    node,
  )

const withReplicas = (builder: ClusterBuilder, replicaSet: readonly number[]): ClusterBuilder =>
  builder
    .change(facts.partitionTable, (table) => ({ ...table, replication: { node: replicaSet.length } }))
    .change(facts.epoch, (epoch) => epoch && { ...epoch, current: { ...epoch.current, replicaSet } }, '0')

describe('a node counts only if it stores', () => {
  it.each(['log-server', 'replicated-metadata-server', 'db'])('not while %s refuses writes', (database) => {
    expect(answerWithout(1, stalling(database, 'N2'))).toBe('not-now')
    expect(answerWithout(2, stalling(database, 'N2'))).toBe('yes')
  })

  it.each([
    ['unknown', 'its metrics could not be read', 'RP3001'],
    ['yes', 'it has no metrics, by the status of its roles', 'RP5002'],
  ] as const)('the answer is %s if %s', (answer, _, code) => {
    expect(answerWithout(1, clusterBuilder().lose(facts.metrics, 'N2', code))).toBe(answer)
  })

  it.each([
    ['5100', 'not-now'],
    ['600', 'yes'],
  ])('a metadata server at entry 100 of %s: %s', (last, answer) => {
    const builder = clusterBuilder()
    const raft = { term: '2', applied: last, committed: last, firstIndex: '1', lastIndex: last }
    for (const node of ['N1', 'N2']) builder.change(facts.metadataServer, (view) => ({ ...view, raft }), node)
    expect(answerWithout(1, builder)).toBe(answer)
    expect(answerWithout(3, builder)).toBe('yes')
  })
})

describe('a replica counts only if it is as far as the others', () => {
  /** A follower that is cut off from its log has applied all records that it knows of. */
  const applied = (leader: number, follower: number): ClusterBuilder =>
    seeReplicas(clusterBuilder({ partitions: 1 }), 3, (id) => {
      const lsn = [leader, follower][id - 1]
      return lsn === undefined ? null : { lastAppliedLsn: String(lsn), targetTailLsn: String(lsn + 1) }
    })

  it('not if it has not heard of the latest records', () => {
    expect(answerWithout(1, applied(90, 42))).toBe('not-now')
    expect(answerWithout(2, applied(90, 42))).toBe('yes')
  })

  it.each([
    ['has reached where the leader was a moment ago', applied(90, 42), applied(150, 100), 'yes'],
    ['advances, but has not reached that point', applied(90, 42), applied(150, 60), 'not-now'],
    ['was as far as the leader, and stands still since', applied(42, 42), applied(90, 42), 'not-now'],
  ])('under load, if it %s', (_, earlier, later, answer) => {
    const earlierViews = valuesOf(earlier.build(), facts.clusterState)
    const components = componentsIn(later, (parts) => ({ ...beforeStep(parts), earlierViews }))
    expect(without(components, new Set([1])).answer).toBe(answer)
  })

  it('not if the admin nodes have only seen it before its node restarted', () => {
    const restarted = applied(42, 42).change(facts.nodesConfiguration, (configuration) => ({
      ...configuration,
      nodes: configuration.nodes.map((node) =>
        node.id === 2 ? { ...node, currentGeneration: { id: 2, generation: 2 } } : node,
      ),
    }))
    restarted.change(facts.ident, (ident) => ({ ...ident, nodeId: { id: 2, generation: 2 } }), 'N2')
    expect(answerWithout(1, restarted)).toBe('not-now')
  })
})

describe('another node can start a partition', () => {
  const onlyOnFirst = (archivedLsn: string | null): ClusterBuilder =>
    seeReplicas(withReplicas(clusterBuilder({ partitions: 1 }), [1]), 3, (id) =>
      id === 1 ? { archivedLsn } : null,
    )

  it('only if it still has the role worker', () => {
    const former = onlyOnFirst(null).change(facts.nodesConfiguration, (configuration) => ({
      ...configuration,
      nodes: configuration.nodes.map((node) =>
        node.id === 1 ? node : { ...node, roles: node.roles.filter((role) => role !== 'worker') },
      ),
    }))
    expect(answerWithout(1, onlyOnFirst(null))).toBe('yes')
    expect(answerWithout(1, former)).toBe('no')
  })

  it.each([
    ['yes', '30', ['s3:#1', 's3:#1', 's3:#1']],
    ['no', '30', ['s3:#1', null, null]],
    // Restate does not prefer the workers that have a repository.
    ['no', '30', ['s3:#1', 's3:#1', null]],
    ['no', '30', ['s3:#1', 's3:#2', 's3:#2']],
    ['yes', '0', ['s3:#1', null, null]],
  ])('%s, with a log trimmed to %s and the snapshot destinations %j', (answer, trimPoint, destinations) => {
    const builder = onlyOnFirst('30').set(facts.trimPoint, trimPoint, '0')
    for (const [index, destination] of destinations.entries())
      builder.set(facts.settings, { 'worker.snapshots.destination': destination }, `N${index + 1}`)
    expect(answerWithout(1, builder)).toBe(answer)
  })

  it.each([
    ['yes', '10m'],
    ['no', null],
  ])('%s, with a trimmed log, a bucket for each region, and the trim delay %s', (answer, delay) => {
    const builder = onlyOnFirst('30')
      .set(facts.trimPoint, '30', '0')
      .change(facts.nodesConfiguration, (own) => ({
        ...own,
        nodes: own.nodes.map((node) => ({ ...node, location: node.id === 1 ? 'east' : 'west' })),
      }))
    for (const [index, destination] of ['s3:#1', 's3:#2', 's3:#2'].entries()) {
      const settings = { 'worker.snapshots.destination': destination, 'worker.trim-delay-interval': delay }
      builder.set(facts.settings, settings, `N${index + 1}`)
    }
    expect(answerWithout(1, builder)).toBe(answer)
  })
})

describe('the next segment of a log includes the node of the new leader', () => {
  /** The log is on N1, N2 and N3, and N1 leads. */
  const withFollower = (follower: number): ClusterBuilder => {
    const builder = withReplicas(clusterBuilder({ nodes: 5, partitions: 1 }), [1, follower])
      .change(facts.ident, (ident) => ({ ...ident, logServerStatus: 'failsafe' as const }), 'N4')
      .change(facts.logs, (logs) => ({
        ...logs,
        logs: logs.logs.map((log) => ({
          ...log,
          chain: log.chain.map(({ loglet, ...segment }) => ({
            ...segment,
            loglet: loglet.kind === 'replicated' ? { ...loglet, nodeset: [1, 2, 3] } : loglet,
          })),
        })),
      }))
    return seeReplicas(builder, 5, (id) => (id === 1 || id === follower ? {} : null))
  }

  it('even if its log server has failed', () => {
    expect(answerWithout(1, withFollower(4))).toBe('no')
    expect(answerWithout(1, withFollower(5))).toBe('yes')
    expect(answerWithout(4, withFollower(4))).toBe('yes')
  })

  it('which can be any worker if the follower is down', () => {
    const { blockers } = without(componentsIn(withFollower(5).down('N5')), new Set([1]))
    expect(blockers.map(({ kind }) => kind)).toEqual(['too-few-log-servers'])
  })
})

it.each([
  [5, 'not-now'],
  [3_600, 'no'],
])(
  'waits for a member that has been a standby for %i s, unless it has lost its store',
  (ageSeconds, answer) => {
    const builder = clusterBuilder().change(
      facts.ident,
      (ident) => ({ ...ident, ageSeconds, metadataServerStatus: 'standby' as const }),
      'N3',
    )
    expect(answerWithout(1, builder)).toBe(answer)
  },
)
