import { facts, nodeKey } from '@restate-preflight/core'
import type { ReplicationProperty } from '@restate-preflight/core/model'
import * as fc from 'fast-check'
import { clusterBuilder, type ClusterBuilder } from '../src/index.ts'
import { seeReplicas } from './what-if-clusters.ts'

/** One partition, with its log and its replicas on any nodes. */
export interface Cluster {
  readonly size: number
  /** The location of each node. */
  readonly places: readonly string[]
  readonly replication: ReplicationProperty
  readonly nodeset: readonly number[]
  /** The nodes of an older segment. */
  readonly older: readonly number[]
  readonly isTrimmed: boolean
  readonly replicas: readonly number[]
  readonly down: readonly number[]
  /** All nodes in the order in which Restate selects log servers if nothing else matters. In fact, this is by hashes. */
  readonly order: readonly number[]
}

/** Any combination of scopes. Restate needs at least as many copies in a narrower scope as in a wider one. */
const replications = fc
  .record({
    region: fc.boolean(),
    zone: fc.boolean(),
    node: fc.boolean(),
    copies: fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 3, maxLength: 3 }),
  })
  .map(({ copies, ...scopes }): ReplicationProperty => {
    const [region = 1, zone = 1, node = 1] = copies.toSorted((a, b) => a - b)
    return {
      ...(scopes.region ? { region } : {}),
      ...(scopes.zone ? { zone } : {}),
      ...(scopes.node || !(scopes.region || scopes.zone) ? { node } : {}),
    }
  })

const places = fc.oneof(
  { weight: 9, arbitrary: fc.constantFrom('eu.a', 'eu.b', 'us.a', 'us.b') },
  { weight: 1, arbitrary: fc.constant('') },
)

export const clusters = fc.integer({ min: 1, max: 8 }).chain((size) => {
  const ids = Array.from({ length: size }, (_, index) => index + 1)
  return fc.record<Cluster>({
    size: fc.constant(size),
    places: fc.array(places, { minLength: size, maxLength: size }),
    replication: replications,
    nodeset: fc.subarray(ids, { minLength: 1 }),
    older: fc.subarray(ids, { minLength: 1 }),
    isTrimmed: fc.boolean(),
    replicas: fc.subarray(ids, { minLength: 1, maxLength: Math.min(size, 3) }),
    down: fc.subarray(ids, { maxLength: Math.min(size, 2) }),
    order: fc.shuffledSubarray(ids, { minLength: size }),
  })
})

export const build = (cluster: Cluster): ClusterBuilder => {
  const { size, places, replication, nodeset, older, isTrimmed, replicas, down } = cluster
  const loglet = {
    kind: 'replicated' as const,
    logletId: '0',
    sequencer: { id: replicas[0] ?? 1, generation: 1 },
    replication,
  }
  const builder = clusterBuilder({ nodes: size, partitions: 1 })
    .change(facts.nodesConfiguration, (configuration) => ({
      ...configuration,
      nodes: configuration.nodes.map((node, index) => ({ ...node, location: places[index] ?? '' })),
    }))
    .change(facts.partitionTable, (table) => ({ ...table, replication }))
    .set(facts.trimPoint, isTrimmed ? '10' : '0', '0')
    .change(facts.logs, (logs) => ({
      ...logs,
      defaultProvider: { kind: 'replicated' as const, replication, targetNodesetSize: 0 },
      logs: logs.logs.map((log) => ({
        ...log,
        chain: log.chain.flatMap((segment) => [
          { ...segment, loglet: { ...loglet, nodeset: older } },
          { ...segment, baseLsn: '30', index: 1, loglet: { ...loglet, nodeset } },
        ]),
      })),
    }))
    .change(
      facts.epoch,
      (epoch) => epoch && { ...epoch, current: { ...epoch.current, replicaSet: replicas } },
      '0',
    )
  seeReplicas(builder, size, (id) => (replicas.includes(id) ? {} : null))
  for (const id of down) builder.down(nodeKey(id))
  return builder
}

export const subsetsOf = (ids: readonly number[]): readonly (readonly number[])[] =>
  ids.reduce<readonly (readonly number[])[]>(
    (sets, id) => [...sets, ...sets.map((set) => [...set, id])],
    [[]],
  )
