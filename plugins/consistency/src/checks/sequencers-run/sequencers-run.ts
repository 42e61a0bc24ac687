import { defineCheck, facts, isSilence, logWithId, nodeKey, restatectl } from '@restate-preflight/core'
import { formatNodeId } from '@restate-preflight/core/model'
import { isSilentNode, nodeIsDown } from '../../causes.ts'

export const sequencersRun = defineCheck({
  id: 'consistency/sequencers-run',
  should: 'the sequencer of every log is running',
  tags: ['logs'],
  per: 'log',
  facts: { logs: facts.logs, configuration: facts.nodesConfiguration, idents: facts.ident },
  absence: { judged: ['idents'] },
  settleMs: 30_000,
  transitional: true,
  messages: {
    'sequencer-down': {
      summary: 'The {log|sequencer of log|sequencers of logs} {log} {log|is|are} down: {sequencer}',
      details: '{sequencer} {sequencer|does|do} not answer.',
      impact: 'The next write takes seconds longer, because the log first needs a new segment.',
      fix: ['Wait for the next write: the leader of the partition then creates the new segment.'],
    },
    'sequencer-outdated': {
      summary: 'The {log|sequencer of log|sequencers of logs} {log} {log|was|were} replaced: {sequencer}',
      details: '{log|Log|Logs} {log} {log|names|name} {sequencer}, but {current} {current|runs|run} now.',
      impact: 'The next write takes longer, because the log first gets a new segment.',
      fix: [
        'No action is needed: the next write solves this.',
        { text: 'To show the sequencers:', command: restatectl('logs', 'list') },
      ],
    },
  },
  unchanged: ['sequencer'],
  run({ target, lifecycle, facts, look, report, unknown, notApplicable }) {
    const tail = logWithId(facts.logs, target.id)?.chain.at(-1)?.loglet
    if (tail?.kind !== 'replicated') return notApplicable('its last segment has no sequencer')
    const { sequencer } = tail
    const node = nodeKey(sequencer.id)
    const registered = facts.configuration.nodes.find(({ id }) => id === sequencer.id)
    // consistency/removed-nodes-unused reports it.
    if (registered === undefined) return notApplicable('its sequencer is not registered')
    const current = formatNodeId(registered.currentGeneration)
    const data = { log: target.id, sequencer: formatNodeId(sequencer), current }
    const targets = [target, { kind: 'node', id: node }] as const
    if (isSilentNode(lifecycle, node)) {
      const ident = look('idents', node)
      if (ident.status === 'unavailable' && !isSilence(ident.error)) return unknown(ident.error)
      report('sequencer-down', data, { targets, follows: [nodeIsDown(node)] })
    } else if (sequencer.generation < registered.currentGeneration.generation) {
      report('sequencer-outdated', data, { targets, severity: 'info' })
    }
  },
})
