/**
 * A quorum hides its slowest member until another one stops.
 * @packageDocumentation
 */

import { type Action, agree, nodeKey, preflight, without } from '@restate-preflight/core'
import { findNeededSlowNode, findNeededStuckMember, slownessText } from '@restate-preflight/core/helpers'
import { listNodes, quorumsWithoutSlow, toAction } from '@restate-preflight/core/host'
import { type RuleAnswer, noDetails } from '../question/question.ts'
import type { KnownSituation } from '../question/situation.ts'

/** The quorum of the store would need a member that applies no entries. */
export const memberStuck = ({ parts, effect }: KnownSituation): RuleAnswer | null => {
  const stuck = findNeededStuckMember(parts, effect)
  if (stuck === null) return null
  const name = parts.nameOf(stuck)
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
export const memberSlow = ({ parts, components, question }: KnownSituation): RuleAnswer | null => {
  const slow = findNeededSlowNode(parts, components, question.nodes)
  if (slow === null) return null
  const { id, slowness, blockers } = slow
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
export const noteUnmeasuredDisks = ({ parts, components, question }: KnownSituation): readonly string[] =>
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

const repair = (name: string): Action =>
  toAction({
    text: `Repair ${name} first. For the steps:`,
    command: preflight('check', 'health/members-sound'),
  })
