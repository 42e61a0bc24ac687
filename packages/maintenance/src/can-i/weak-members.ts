/**
 * A quorum hides its slowest member until another one stops.
 * @packageDocumentation
 */

import {
  type Action,
  agree,
  assuming,
  type ClusterParts,
  type Component,
  logWithId,
  nodeKey,
  preflight,
  without,
  writeQuorum,
} from '@restate-preflight/core'
import { slownessText } from '@restate-preflight/core/helpers'
import { listNodes, toAction } from '@restate-preflight/core/host'
import type { Slowness } from '@restate-preflight/core/model'
import { type Judged, noDetails } from '../question/question.ts'
import type { Modelled } from '../question/situation.ts'

/** The quorum of the store would need a member that applies no entries. */
export const memberStuck = ({ parts, effect }: Modelled): Judged | null => {
  const needed = effect.dependsOn.filter(({ subsystem }) => subsystem === 'metadata').map(({ node }) => node)
  const stuck = parts.members?.find(({ node, state }) => state === 'stuck' && needed.includes(node))
  if (stuck === undefined) return null
  const name = parts.nameOf(stuck.node)
  const reason = `the metadata store would accept no writes, because its member ${name} is stuck`
  return {
    ...noDetails,
    answer: 'not-now',
    because: reason,
    blockers: [{ subsystem: 'metadata', reason, count: 1, examples: [] }],
    waitFor: [`the metadata server of ${name} to catch up`],
    nextSteps: [repair(name)],
  }
}

/** A quorum of the store or of a log would need a slow member. Slow members can always stop, so this never blocks every node. */
export const memberSlow = ({ parts, components, question }: Modelled): Judged | null => {
  const slow = slowNodes(parts)
  if (question.nodes.isSubsetOf(slow)) return null
  const { blockers, dependsOn } = without(quorumsWithoutSlow(parts, components), question.nodes)
  const [id, slowness] = [...slow].find(([own]) => dependsOn.some(({ node }) => node === nodeKey(own))) ?? []
  if (id === undefined || slowness === undefined) return null
  const part = `the ${slowness.cause} of ${parts.nameOf(id)}`
  const reason = `writes would wait for ${part}, which takes ${slownessText(slowness)}`
  return {
    ...noDetails,
    answer: 'not-now',
    because: reason,
    blockers: blockers
      .slice(0, 1)
      .map(({ subsystem, ids }) => ({ subsystem, reason, count: ids.length, examples: [] })),
    waitFor: [`${part} to recover`],
    consequences: ['weak-members'],
    nextSteps: [repair(parts.nameOf(id))],
  }
}

/** For a yes: the disks that writes will wait for, and that are not known to be quick. */
export const noteUnmeasuredDisks = ({ parts, components, question }: Modelled): readonly string[] =>
  Object.entries(whyUnmeasured).flatMap(([kind, why]) => {
    const keys = new Set(
      parts.members?.flatMap((one) => (one.unmeasuredDisk === kind && one.state !== 'down' ? one.node : [])),
    )
    const ids = parts.configuration.nodes.flatMap(({ id }) =>
      keys.has(nodeKey(id)) && !question.nodes.has(id) ? id : [],
    )
    const { dependsOn } = without(quorumsWithoutSlow(parts, components, new Set(ids)), question.nodes)
    const needed = ids.filter((id) => dependsOn.some(({ node }) => node === nodeKey(id)))
    if (needed.length === 0) return []
    const [disks, were] = [agree(needed.length, 'disk', 'disks'), agree(needed.length, 'was', 'were')]
    return `Writes will need the ${disks} of ${listNodes(needed, parts.nameOf)}, which ${were} ${why}.`
  })

const whyUnmeasured = {
  suspect: 'slow in one measurement',
  'no-samples': 'not measured: no recent write was seen',
  'no-statistics': 'not measured: the statistics of RocksDB are off',
} as const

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

const repair = (name: string): Action =>
  toAction({
    text: `Repair ${name} first. For the steps:`,
    command: preflight('check', 'health/members-sound'),
  })
