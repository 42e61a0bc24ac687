import { facts, type Readiness, without } from '@restate-preflight/core'
import { brokenBeside, largestSets } from '@restate-preflight/core/host'
import type { ReplicationProperty } from '@restate-preflight/core/model'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { clusterBuilder, type ClusterBuilder } from '../src/index.ts'
import { build, type Cluster, clusters, subsetsOf } from './random-clusters.ts'
import { componentsIn } from './what-if-clusters.ts'

/** `.ci/weekly short` searches five times as far. */
const depth = process.env['PREFLIGHT_REPEAT'] === '1' ? 5 : 1

/** Whether all copies of a record fit on these nodes. */
const canHoldCopies = ({ places, replication }: Cluster, ids: readonly number[]): boolean => {
  const { region = 1, zone = 1 } = replication
  const copies = replication.node ?? replication.zone ?? region
  return subsetsOf(ids).some((set) => {
    const located = set.map((id) => places[id - 1] ?? '').filter((place) => place !== '')
    return (
      set.length === copies &&
      (replication.zone === undefined || new Set(located).size >= zone) &&
      (replication.region === undefined || new Set(located.map((place) => place.slice(0, 2))).size >= region)
    )
  })
}

/** The number of copies, and the scope across which Restate spreads the log servers of a segment. */
const spreadOf = ({ region, zone, node }: ReplicationProperty) => {
  const copies = node ?? zone ?? region ?? 1
  const locations = region ?? zone
  return {
    copies,
    size: Math.max(2 * copies - 1, copies + 1),
    perLocation: locations === undefined ? copies : copies - locations + 1,
    locationOf: (place: string) =>
      locations === undefined ? '' : region === undefined ? place : place.slice(0, 2),
  }
}

/** The log servers of a new segment, selected like in Restate: one after the other, from the location with the fewest. */
const nextNodeset = ({ places, replication, nodeset, order }: Cluster, leader: number): readonly number[] => {
  const { size, perLocation, locationOf } = spreadOf(replication)
  const preferred = [leader, ...order.filter((id) => nodeset.includes(id)), ...order]
  const locations = [
    ...Map.groupBy(new Set(preferred), (id) => locationOf(places[id - 1] ?? '')).values(),
  ].map((left) => ({ left, taken: 0, rank: Math.min(...left.map((id) => order.indexOf(id))) }))
  const selected: number[] = []
  for (;;) {
    const [next] = locations
      .filter(({ left }) => left.length > 0)
      .toSorted(
        (a, b) =>
          Number(b.left[0] === leader) - Number(a.left[0] === leader) || a.taken - b.taken || a.rank - b.rank,
      )
    if (next === undefined || (next.taken >= perLocation && selected.length >= size)) return selected
    selected.push(...next.left.splice(0, 1))
    next.taken++
  }
}

/** Tries all sets of copies, instead of counting as the code does. */
const worksByBruteForce = (cluster: Cluster, stopped: readonly number[]): boolean => {
  const { size, places, replication, nodeset, older, isTrimmed, replicas, down } = cluster
  const up = Array.from({ length: size }, (_, index) => index + 1).filter(
    (id) => !down.includes(id) && !stopped.includes(id),
  )
  const holdsAllCopies = (ids: readonly number[]) => canHoldCopies(cluster, ids)
  const needsPlaces = replication.zone !== undefined || replication.region !== undefined
  const placed = up.filter((id) => !needsPlaces || places[id - 1] !== '')
  // Otherwise, some record could only be on the missing nodes.
  const canReadAll = (ids: readonly number[]) => !holdsAllCopies(ids.filter((id) => !up.includes(id)))
  const canWriteTo = (ids: readonly number[]) => holdsAllCopies(ids.filter((id) => up.includes(id)))
  const followers = replicas.filter((id) => up.includes(id))
  // A log server without a location prevents all new segments, even if it is down.
  const leader = replicas[0] ?? 1
  const canExtend =
    !(needsPlaces && places.includes('')) &&
    (followers.length === 0 ? placed : followers).every((leader) => canWriteTo(nextNodeset(cluster, leader)))
  return (
    up.length > size / 2 &&
    canReadAll(nodeset) &&
    canWriteTo(nodeset) &&
    (up.includes(leader) || canExtend) &&
    (followers.length > 0 || (!isTrimmed && holdsAllCopies(placed) && canReadAll(older)))
  )
}

/** The answer for some of the nodes, and whether the cluster works without them. */
const compare = (cluster: Cluster, seed: number) => {
  const components = componentsIn(build(cluster))
  const sets = subsetsOf(Array.from({ length: cluster.size }, (_, index) => index + 1))
  const stopped = sets[seed % sets.length] ?? []
  fc.pre(worksByBruteForce(cluster, []))
  fc.pre([cluster.nodeset, cluster.older].every((nodeset) => canHoldCopies(cluster, nodeset)))
  fc.pre(stopped.some((id) => !cluster.down.includes(id)))
  return { answer: without(components, new Set(stopped)).answer, works: worksByBruteForce(cluster, stopped) }
}

describe('without', () => {
  it('agrees with trying all sets of copies', async () => {
    await fc.assert(
      fc.property(clusters, fc.nat(), (cluster, seed) => {
        const { copies, size } = spreadOf(cluster.replication)
        // Which log servers replace fewer ones depends on hashes.
        fc.pre(cluster.nodeset.length >= Math.min(size, cluster.size))
        const { answer, works } = compare({ ...cluster, replication: { node: copies } }, seed)
        expect(answer).toBe(works ? 'yes' : 'no')
      }),
      { numRuns: 60 * depth },
    )
  })

  it('never says yes if new records could not be written in any of the locations', async () => {
    await fc.assert(
      fc.property(clusters, fc.nat(), (cluster, seed) => {
        const { answer, works } = compare(cluster, seed)
        expect(answer === 'yes' && !works).toBe(false)
      }),
      { numRuns: 60 * depth },
    )
  })

  it.each([
    ['the log server of the leader', { nodeset: [1, 3, 5, 7], replicas: [6] }, [7]],
    ['a choice by hashes', { nodeset: [1, 3, 5, 6, 7, 8], replicas: [7, 8] }, [7]],
  ])('says no if %s can leave the next segment with too few zones', (_, placement, stopped) => {
    const cluster = {
      ...placement,
      size: 8,
      places: ['eu.a', 'eu.a', 'eu.a', 'eu.a', 'eu.b', 'eu.a', 'us.b', 'us.a'],
      replication: { region: 1, zone: 3 },
      older: [6, 7, 8],
      isTrimmed: false,
      down: [],
      order: [6, 1, 4, 7, 3, 2, 5, 8],
    }
    expect([worksByBruteForce(cluster, []), worksByBruteForce(cluster, stopped)]).toEqual([true, false])
    expect(without(componentsIn(build(cluster)), new Set(stopped)).answer).toBe('no')
  })

  it('never turns a yes into a no if more nodes run', async () => {
    const order = ['no', 'unknown', 'not-now', 'yes']
    await fc.assert(
      fc.property(clusters, fc.nat(), fc.nat(), (cluster, which, back) => {
        const stopped = new Set([(which % cluster.size) + 1])
        const others = cluster.down.filter((id) => !stopped.has(id))
        const returned = others[back % Math.max(others.length, 1)]
        const more = { ...cluster, down: cluster.down.filter((id) => id !== returned) }
        const [before, after] = [cluster, more].map((each) =>
          order.indexOf(without(componentsIn(build(each)), stopped).answer),
        )
        expect(after).toBeGreaterThanOrEqual(before ?? 0)
      }),
      { numRuns: 60 * depth },
    )
  })

  it('allows to restart a node that is down already', () => {
    const components = componentsIn(clusterBuilder().down('N2').down('N3'))
    expect(without(components, new Set([2])).answer).toBe('yes')
    expect(without(components, new Set([1])).answer).toBe('no')
  })

  it('shows what is already broken apart from what the step would break', () => {
    const components = componentsIn(
      clusterBuilder({ nodes: 5, partitions: 1 })
        .change(
          facts.epoch,
          (epoch) => epoch && { ...epoch, current: { ...epoch.current, replicaSet: [5] } },
          '0',
        )
        .set(facts.trimPoint, '10', '0')
        .change(facts.ident, (ident) => ({ ...ident, workerStatus: 'failsafe' as const }), 'N5'),
    )
    expect(without(components, new Set([1]))).toMatchObject({ answer: 'yes', blockers: [] })
    expect(brokenBeside(components, new Set([1]))).toMatchObject([
      { subsystem: 'partitions', kind: 'no-replica', ids: ['0'] },
    ])
  })

  it('needs all replicas if the leader election is frozen and the leader is not known', () => {
    const frozen = clusterBuilder().change(
      facts.epoch,
      (epoch) => epoch && { ...epoch, leadershipPolicy: { freeze: { reason: 'test' } } },
      '0',
    )
    for (const node of ['N1', 'N2', 'N3'])
      frozen.change(
        facts.clusterState,
        (view) => ({
          ...view,
          nodes: view.nodes.map((each) =>
            each.state === 'alive'
              ? {
                  ...each,
                  partitions: each.partitions.map((replica) => ({
                    ...replica,
                    effectiveMode: 'follower' as const,
                  })),
                }
              : each,
          ),
        }),
        node,
      )
    expect(without(componentsIn(frozen), new Set([2]))).toMatchObject({
      answer: 'no',
      blockers: [{ kind: 'election-frozen', ids: ['0'] }],
    })
  })

  it('needs log servers for a new segment if the last one is sealed', () => {
    const sealed = clusterBuilder({ nodes: 3 })
      .change(facts.logs, (logs) => ({
        ...logs,
        logs: logs.logs.map((log) => ({
          ...log,
          chain: [
            ...log.chain,
            {
              baseLsn: '43',
              index: 1,
              createdAt: null,
              loglet: { kind: 'sealed' as const, permanent: false, params: null },
            },
          ],
        })),
      }))
      .down('N3')
    expect(without(componentsIn(sealed), new Set([2])).blockers).toContainEqual({
      subsystem: 'logs',
      kind: 'too-few-log-servers',
      detail: '1 left, 2 needed',
      ids: ['0', '1', '2', '3'],
    })
  })

  it('does not count a member of the metadata store that has lost its data', () => {
    const standby = clusterBuilder().change(
      facts.ident,
      (ident) => ({ ...ident, metadataServerStatus: 'standby' as const }),
      'N3',
    )
    const { answer, blockers } = without(componentsIn(standby), new Set([2]))
    expect([answer, blockers.map(({ subsystem }) => subsystem)]).toEqual(['no', ['metadata']])
  })

  it.each<[string, ClusterBuilder, Readiness]>([
    [
      'not-now',
      clusterBuilder().change(
        facts.ident,
        (ident) => ({ ...ident, logServerStatus: 'starting-up' as const, status: 'starting-up' as const }),
        'N3',
      ),
      'arriving',
    ],
    ['unknown', clusterBuilder().down('N3', 'RP6001'), 'unknown'],
  ])('answers %s if that depends on such a node', (answer, builder) => {
    const effect = without(componentsIn(builder), new Set([1]))
    expect(effect.answer).toBe(answer)
    expect(effect.dependsOn).toContainEqual({ subsystem: 'logs', node: 'N3' })
  })
})

describe('largestSets', () => {
  it('only lists nodes that can stop, even if something is broken already', async () => {
    await fc.assert(
      fc.property(clusters, (cluster) => {
        const components = componentsIn(build(cluster))
        for (const set of largestSets(components).sets)
          expect(without(components, new Set(set.map((key) => Number(key.slice(1))))).answer).toBe('yes')
      }),
      { numRuns: 60 * depth },
    )
  })

  it('finds all largest sets of a small cluster', () => {
    expect(largestSets(componentsIn(clusterBuilder()))).toEqual({
      sets: [['N1'], ['N2'], ['N3']],
      count: 3,
      exact: true,
    })
  })

  it('keeps a node that two others need because they cannot reach each other', () => {
    expect(largestSets(componentsIn(clusterBuilder()), [[1, 3]]).sets).toEqual([['N1'], ['N3']])
  })

  it('finds a set that can stop in a large cluster, and says that there may be larger ones', () => {
    const components = componentsIn(clusterBuilder({ nodes: 15, partitions: 2 }))
    const { sets, exact } = largestSets(components)
    expect(exact).toBe(false)
    const [set = []] = sets
    expect(set.length).toBeGreaterThan(0)
    expect(without(components, new Set(set.map((key) => Number(key.slice(1))))).answer).toBe('yes')
  })
})
