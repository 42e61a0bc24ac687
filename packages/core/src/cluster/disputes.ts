import { facts } from '../facts/facts.ts'
import { nodeKey, type Snapshot, valuesOf } from '../snapshot/snapshot.ts'
import { type WrongClock, wrongClocks } from './clocks.ts'

/** Why the cluster may not use a node, whatever the node reports about itself. */
export interface Dispute {
  /** The admin nodes whose gossip does not count it as alive. */
  readonly deniedBy: readonly string[]
  readonly clock: WrongClock | null
}

/**
 * The nodes that their peers do not count as alive, or whose clock is wrong, by node key. A node that all its peers reject may not hear them
 * either, so its own opinion of them is ignored.
 */
export const disputesIn = (snapshot: Snapshot): ReadonlyMap<string, Dispute> => {
  const views = valuesOf(snapshot, facts.gossip)
  const clocks = new Map(
    wrongClocks(valuesOf(snapshot, facts.clock), valuesOf(snapshot, facts.settings)).map((own) => [
      own.node,
      own,
    ]),
  )
  const denials = Map.groupBy(
    [...views].flatMap(([by, { nodes }]) =>
      nodes.flatMap(({ id, state }) => (state === 'alive' ? [] : [{ node: nodeKey(id), by }])),
    ),
    ({ node }) => node,
  )
  const isRejected = (viewer: string): boolean =>
    clocks.has(viewer) ||
    (views.size > 1 && denials.get(viewer)?.filter(({ by }) => by !== viewer).length === views.size - 1)
  const rejected = new Set([...views.keys()].filter(isRejected))
  return new Map(
    [...new Set([...clocks.keys(), ...denials.keys()])].flatMap((node) => {
      const deniedBy = (denials.get(node) ?? [])
        .map(({ by }) => by)
        .filter((by) => rejected.has(node) || !rejected.has(by))
      const clock = clocks.get(node) ?? null
      return deniedBy.length === 0 && clock === null ? [] : [[node, { deniedBy, clock }] as const]
    }),
  )
}
