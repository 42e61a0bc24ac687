/**
 * A quorum hides its slowest member until another one stops.
 * @packageDocumentation
 */

import { type Action, assuming, nodeKey, preflight, without } from '@restate-preflight/core'
import { slownessText } from '@restate-preflight/core/helpers'
import { toAction } from '@restate-preflight/core/host'
import { type Judged, noDetails } from './question.ts'
import type { Modelled } from './situation.ts'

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
  const slow = new Map(
    parts.configuration.nodes.flatMap(({ id }) => {
      const slowness = parts.members?.find(({ node }) => node === nodeKey(id))?.slowness
      return slowness == null ? [] : [[id, slowness] as const]
    }),
  )
  if (question.nodes.isSubsetOf(slow)) return null
  const quorums = components.filter(({ subsystem }) => subsystem === 'metadata' || subsystem === 'logs')
  const { blockers, dependsOn } = without(assuming(quorums, new Set(slow.keys()), 'arriving'), question.nodes)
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

const repair = (name: string): Action =>
  toAction({
    text: `Repair ${name} first. For the steps:`,
    command: preflight('check', 'health/members-sound'),
  })
