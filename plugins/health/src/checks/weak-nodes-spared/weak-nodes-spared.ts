import { componentsOf, defineCheck, facts, nodeKey, preflight, without } from '@restate-preflight/core'
import {
  findNeededSlowNode,
  findNeededStuckMember,
  membersOf,
  slownessText,
} from '@restate-preflight/core/helpers'
import { partFacts, readParts } from '../../cluster-parts.ts'

const fix = [
  { text: 'Repair {node} first. For the steps:', command: preflight('check', 'health/members-sound') },
  {
    text: 'can-i allows a restart of {node} itself, as long as nothing else is against it:',
    command: preflight('can-i', 'restart', '{node}'),
  },
] as const

export const weakNodesSpared = defineCheck({
  id: 'health/weak-nodes-spared',
  should: 'no write has to wait for a slow or stuck node if another node stops',
  tags: ['nodes', 'maintenance'],
  onRequest: true,
  severity: 'high',
  facts: { ...partFacts, reads: facts.memberReads },
  absence: { handled: ['reads'], spared: ['idents', 'servers', 'views', 'trimPoints', 'settings'] },
  // The reads have already confirmed it.
  settleMs: 0,
  messages: {
    slow: {
      summary: 'If another node stops, writes wait for the {part} of {node}',
      details: 'It takes {time}, and is needed if {others|this node|one of these nodes} stops: {others}.',
      impact: 'Each step of a call would take that long, until the stopped node is back.',
      fix,
    },
    stuck: {
      summary: 'If another node stops, the metadata store needs {node}, which is stuck',
      details:
        'It applies no entries, and is needed if {others|this node|one of these nodes} stops: {others}.',
      impact: 'The metadata store would accept no writes, so partitions would get no new leader.',
      fix,
    },
  },
  run(context) {
    const { look, report, notApplicable } = context
    const reads = look('reads')
    if (reads.status === 'unavailable') return notApplicable('the counters of the nodes were not read twice')
    const { members } = membersOf(reads.value)
    if (members.every(({ state, slowness }) => state !== 'stuck' && slowness === null)) return
    const parts = { ...readParts(context), members }
    const components = componentsOf(parts)
    const trials = parts.configuration.nodes.map(({ id }) => {
      const stopped = new Set([id])
      const slow = findNeededSlowNode(parts, components, stopped)
      const weak = findNeededStuckMember(parts, without(components, stopped)) ?? (slow && nodeKey(slow.id))
      return { stopped: nodeKey(id), weak }
    })
    for (const { node, state, slowness } of members) {
      const others = trials.filter(({ weak }) => weak === node).map(({ stopped }) => stopped)
      if (others.length === 0) continue
      const about = { key: node, targets: [{ kind: 'node', id: node }] } as const
      if (state === 'stuck' || slowness === null) report('stuck', { node, others }, about)
      else report('slow', { node, others, part: slowness.cause, time: slownessText(slowness) }, about)
    }
  },
})
