/**
 * The cost of reading facts, in calls and bytes.
 * @packageDocumentation
 */

import type { Check } from './check.ts'
import { collectorsOf } from './plugin.ts'
import type { FactDefinition } from '../facts/fact.ts'
import type { ClusterSize, SharedRequest } from '../facts/fact-origin.ts'
import { originOf, withSources } from '../facts/host-facts.ts'
import { bytesText } from '../words/quantities.ts'
import { foundationFacts } from '../snapshot/snapshot.ts'
import { agree, counted, list } from '../words/words.ts'

/** The cluster size for which costs are documented. */
export const typicalSize: ClusterSize = { nodes: 3, partitions: 24 }

/** The cost of reading data from a cluster. */
export interface ReadCost {
  readonly rpcs: number
  /** Received bytes for typical contents, rounded up. */
  readonly bytes: number
}

const readsOf = (needed: Iterable<FactDefinition<unknown>>): readonly SharedRequest[] => [
  ...new Set([...withSources([...needed].map(({ id }) => id))].flatMap((id) => originOf(id).reads ?? [])),
]

/** The total cost of reading several facts from a healthy cluster that does not change. Shared requests count once. */
export const costOf = (needed: Iterable<FactDefinition<unknown>>, size: ClusterSize): ReadCost => {
  const times = {
    node: size.nodes,
    partition: size.partitions,
    'ingress and partition': size.nodes * size.partitions,
    run: 1,
  }
  const sum = (count: (one: SharedRequest) => number) =>
    readsOf(needed).reduce((total, one) => total + (one.isRare ? 0 : times[one.per] * count(one)), 0)
  return { rpcs: sum(({ rpcs }) => rpcs), bytes: sum(({ bytes }) => bytes(size)) }
}

/**
 * The cost of a check in addition to the basic facts that every run reads: `RPCs: 2 per node, 1 per partition; 30 RPCs and 18 kB with
 * 3 nodes and 24 partitions`. Only its author knows what a collector costs, so it is named.
 */
export const checkCostText = (check: Check): string => {
  const collectors = collectorsOf([check])
  const needed = [check, ...collectors].flatMap(({ facts }) => Object.values(facts))
  const rpcs = describeAdditionalRpcs(needed)
  if (collectors.length === 0) return rpcs ?? 'no additional RPCs'
  const ids = list(collectors.map(({ fact }) => fact.id))
  const requests = `the requests of the ${agree(collectors.length, 'collector', 'collectors')} ${ids}`
  return rpcs === null ? requests : `${requests}, and ${rpcs}`
}

const describeAdditionalRpcs = (needed: readonly FactDefinition<unknown>[]): string | null => {
  const basis = new Set(readsOf(foundationFacts))
  const own = needed.filter((fact) => readsOf([fact]).some((one) => !basis.has(one)))
  const extra = readsOf(own).filter((one) => !basis.has(one) && !one.isRare)
  if (extra.length === 0) return null
  const { rpcs, bytes } = costOf([...foundationFacts, ...own], typicalSize)
  const least = costOf(foundationFacts, typicalSize)
  const { nodes, partitions } = typicalSize
  return `RPCs: ${timesText(extra)}; ${counted(rpcs - least.rpcs, 'RPC')} and ${bytesText(bytes - least.bytes)} with ${nodes} nodes and ${partitions} partitions`
}

/** The requests for a fact. */
export interface FactRequests {
  /** Names of the methods: `Service.Method`, or method and path for HTTP. Empty if the fact needs no request. */
  readonly calls: readonly string[]
  /** Number of requests per node, partition or run, for example `1 per node` or `up to 4 per run`; `none` if there are none. */
  readonly times: string
  /** For a cluster of `typicalSize`, without other facts. */
  readonly cost: ReadCost
}

/** The requests for a fact, and their cost. Facts can share requests, so a run costs less than the sum. */
export const requestsOf = (fact: FactDefinition<unknown>): FactRequests => {
  const own = readsOf([fact])
  return {
    calls: [...new Set(own.flatMap(({ calls }) => calls))],
    times: timesText(own) || 'none',
    cost: costOf([fact], typicalSize),
  }
}

const timesText = (some: readonly SharedRequest[]): string =>
  (['node', 'partition', 'ingress and partition', 'run'] as const)
    .flatMap((kind) => {
      const reads = some.filter((one) => one.per === kind)
      const rpcs = reads.reduce((total, one) => total + one.rpcs, 0)
      const upTo = reads.some(({ isRare }) => isRare) ? 'up to ' : ''
      return rpcs === 0 ? [] : [`${upTo}${rpcs} per ${kind}`]
    })
    .join(', ')
