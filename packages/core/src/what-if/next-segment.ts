import { derived } from '../facts/derived.ts'
import {
  formatReplication,
  type Log,
  type Loglet,
  type LogProvider,
  type Logs,
  type NodesConfiguration,
  type ReplicationProperty,
} from '../model/index.ts'
import { domainOf, isLocated, type QuorumState, writeQuorum } from '../cluster/quorum.ts'
import type { NodeSet } from './component.ts'

/** The next segment of a log. */
export interface NextSegment {
  /** Whether records can be written to it if these nodes run. Restate always selects the log server on the node of the `sequencer`. */
  quorumOf(up: NodeSet, sequencer?: number): QuorumState
  /**
   * Whether Restate prefers it to the last one. It then usually starts it within seconds, but not always. Source:
   * `ReplicatedLogletProvider::may_improve_params`.
   */
  replaces(last: Pick<Extract<Loglet, { kind: 'replicated' }>, 'nodeset' | 'replication'>): boolean
}

/**
 * Restate selects the log servers of a new segment by their storage state, even if they are down, and prefers those of the last segment. It
 * selects the others by hashes, so this only counts on log servers that are selected in any case. If one of them lacks a location that the
 * replication uses, it selects none. Source: `DomainAwareNodeSetSelector::select`.
 */
const nextSegment = (
  nodesConfiguration: NodesConfiguration,
  provider: ReplicatedProvider,
  lastNodeset: readonly number[],
): NextSegment => {
  const { replication } = provider
  const { candidates, isPossible, locations, rounds, selected, zones } =
    choiceIn(nodesConfiguration)(provider)
  const quorumWith = (up: NodeSet, sequencer?: number): QuorumState => {
    const rank = (id: number) =>
      id === sequencer ? -1 : (lastNodeset.includes(id) ? 0 : 2) + (up.has(id) ? 1 : 0)
    const nodeset = locations.flatMap((ids) =>
      [...Map.groupBy(ids, rank)]
        .sort(([a], [b]) => a - b)
        .reduce<readonly number[]>((taken, [, ranked]) => {
          const running = taken.filter((id) => up.has(id))
          return [...taken, ...inFewestZones(ranked, running, zones).slice(0, rounds - taken.length)]
        }, []),
    )
    return writeQuorum({ nodesConfiguration, nodeset: isPossible ? nodeset : [], replication, ready: up })
  }
  return {
    quorumOf: (up, sequencer) => {
      if (sequencer !== undefined) return quorumWith(up, sequencer)
      // A new sequencer, also on a node that returns, can take the place of the only log server of another zone.
      const withNewcomers = zones.flatMap((ids) => {
        const others = ids.filter((id) => !lastNodeset.includes(id))
        const newcomer = others.find((id) => up.has(id)) ?? others[0]
        return newcomer === undefined
          ? []
          : quorumWith({ has: (id) => id === newcomer || up.has(id) }, newcomer)
      })
      const usual = quorumWith(up)
      return [usual, ...withNewcomers].find(({ reached }) => !reached) ?? usual
    },
    replaces: (last) => {
      const isOutdated = last.nodeset.some((id) => !candidates.has(id))
      return (
        formatReplication(last.replication) !== formatReplication(replication) ||
        last.nodeset.length < selected ||
        (isOutdated && last.nodeset.length === selected)
      )
    },
  }
}

/** Orders nodes so that the first ones add the fewest zones to those of `taken`. */
const inFewestZones = (
  ids: readonly number[],
  taken: readonly number[],
  zones: readonly (readonly number[])[],
): readonly number[] =>
  zones.length === 0
    ? ids
    : zones
        .map((zone) => ({
          isNew: !zone.some((id) => taken.includes(id)),
          own: zone.filter((id) => ids.includes(id)),
        }))
        .sort((a, b) => Number(a.isNew) - Number(b.isNew) || b.own.length - a.own.length)
        .flatMap(({ own }) => own)

type ReplicatedProvider = Extract<LogProvider, { readonly kind: 'replicated' }>

/** What Restate can select from, and how many. Cached, because it is the same for all logs. */
const choiceIn = derived(({ nodes }: NodesConfiguration) =>
  derived(({ replication, targetNodesetSize }: ReplicatedProvider) => {
    const candidates = nodes.filter(({ storageState }) => storageState === 'read-write')
    const { copies, scope, perLocation } = spreadOf(replication)
    const size = Math.max(targetNodesetSize, 2 * copies - 1, copies + 1)
    const groupedBy = (by: typeof scope) =>
      [...Map.groupBy(candidates, (node) => (by === null ? null : domainOf(node, by))).values()].map(
        (located) => located.map(({ id }) => id),
      )
    const locations = groupedBy(scope)
    // In each round, one node of each location is selected.
    const selectedIn = (rounds: number) =>
      locations.reduce((sum, ids) => sum + Math.min(ids.length, rounds), 0)
    let rounds = perLocation
    while (rounds < candidates.length && selectedIn(rounds + 1) <= size) rounds += 1
    return {
      candidates: new Set(candidates.map(({ id }) => id)),
      isPossible: candidates.every((node) => isLocated(node, replication)),
      locations,
      // Restate selects by the widest scope alone. Empty unless a narrower one also needs copies.
      zones: scope === 'region' && replication.zone !== undefined ? groupedBy('zone') : [],
      rounds,
      selected: Math.max(selectedIn(perLocation), Math.min(size, candidates.length)),
    }
  }),
)

/** The log servers that can get new records, and how many of them a new segment has with this configuration. */
export const sizeNodeset = (
  nodesConfiguration: NodesConfiguration,
  provider: ReplicatedProvider,
): { readonly candidates: ReadonlySet<number>; readonly selected: number } =>
  choiceIn(nodesConfiguration)(provider)

/** The log servers of the last replicated segment. */
export const lastNodesetOf = ({ chain }: Log): readonly number[] =>
  chain.flatMap(({ loglet }) => (loglet.kind === 'replicated' ? [loglet] : [])).at(-1)?.nodeset ?? []

/** The segment that follows the last one of a log; null if new segments are not replicated. */
export const segmentAfter = (
  log: Log,
  { defaultProvider }: Logs,
  nodesConfiguration: NodesConfiguration,
): NextSegment | null =>
  defaultProvider.kind === 'replicated'
    ? nextSegment(nodesConfiguration, defaultProvider, lastNodesetOf(log))
    : null

/** How Restate spreads log servers: at least this number of them in each location of the widest scope. */
const spreadOf = ({ region, zone, node }: ReplicationProperty) => {
  const copies = node ?? zone ?? region ?? 1
  const locations = region ?? zone
  return locations === undefined
    ? { copies, scope: null, perLocation: copies }
    : {
        copies,
        scope: region === undefined ? ('zone' as const) : ('region' as const),
        perLocation: copies - locations + 1,
      }
}
