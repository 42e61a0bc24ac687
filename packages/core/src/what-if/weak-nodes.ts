/**
 * A quorum hides its weakest member until another one stops.
 * @packageDocumentation
 */

import { writeQuorum } from '../cluster/quorum.ts'
import { logWithId } from '../facts/derived.ts'
import type { Slowness } from '../model/index.ts'
import { nodeKey } from '../snapshot/snapshot.ts'
import type { Component } from './component.ts'
import type { ClusterParts } from './parts-of.ts'
import { assuming } from './tolerance.ts'
import { type Effect, type Loss, without } from './without.ts'

/** A slow node that writes would wait for. */
export interface NeededSlowNode {
  readonly id: number
  readonly slowness: Slowness
  /** What would have no quorum without it. */
  readonly blockers: readonly Loss[]
}

/** The stuck member that the quorum of the metadata store would need after a stop with this effect; null if there is none. */
export const findNeededStuckMember = (
  { members = [] }: ClusterParts,
  { dependsOn }: Effect,
): string | null => {
  const needed = dependsOn.filter(({ subsystem }) => subsystem === 'metadata').map(({ node }) => node)
  return members.find(({ node, state }) => state === 'stuck' && needed.includes(node))?.node ?? null
}

/** The slow node that a quorum of the store or of a log would need if these nodes stopped; null if there is none. Slow nodes can always stop. */
export const findNeededSlowNode = (
  parts: ClusterParts,
  components: readonly Component[],
  stopped: ReadonlySet<number>,
): NeededSlowNode | null => {
  const slow = slowNodes(parts)
  if (stopped.isSubsetOf(slow)) return null
  const { blockers, dependsOn } = without(quorumsWithoutSlow(parts, components), stopped)
  for (const [id, slowness] of slow)
    if (dependsOn.some(({ node }) => node === nodeKey(id))) return { id, slowness, blockers }
  return null
}

/** The quorums that writes wait for, in which slow nodes are not ready. None if no node is slow. */
export const quorumsWithoutSlow = (
  parts: ClusterParts,
  components: readonly Component[],
  slow: ReadonlySet<number> = new Set(slowNodes(parts).keys()),
): readonly Component[] => {
  if (slow.size === 0) return []
  const quorums = components.flatMap((component): Component | [] => {
    if (component.subsystem !== 'logs') return component.subsystem === 'metadata' ? component : []
    const tail = logWithId(parts.logs, component.ids[0] ?? '')?.chain.at(-1)?.loglet
    // Sealing a segment can need more nodes than writing to it, but waits for them only once.
    const canWrite = (ready: Component['uses']): boolean =>
      tail?.kind === 'replicated' &&
      writeQuorum({ ...tail, nodesConfiguration: parts.configuration, ready }).reached
    return { ...component, fails: (nodes) => (canWrite(nodes) ? null : component.fails(nodes)) }
  })
  return assuming(quorums, slow, 'arriving')
}

const slowNodes = ({ configuration, members = [] }: ClusterParts): ReadonlyMap<number, Slowness> =>
  new Map(
    configuration.nodes.flatMap(({ id }) => {
      const slowness = members.find(({ node }) => node === nodeKey(id))?.slowness
      return slowness == null ? [] : [[id, slowness] as const]
    }),
  )
