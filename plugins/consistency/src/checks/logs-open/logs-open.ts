import {
  defineCheck,
  facts,
  logWithId,
  nodeKey,
  type FindingDetails,
  type NameOf,
  preflight,
  restatectl,
} from '@restate-preflight/core'
import { listNodes, segmentAfter } from '@restate-preflight/core/helpers'
import type { Loglet, Logs, NodesConfiguration } from '@restate-preflight/core/model'
import { isNotLocated } from '../../causes.ts'
import { logsCannotBeReplicated, logShortfall } from '../../shortfall.ts'
import { undecoded } from '../../undecoded.ts'
import { unlocatedServers } from '../../locations.ts'
import { correctByHand, keepRunning } from '../../repairs.ts'

export const logsOpen = defineCheck({
  id: 'consistency/logs-open',
  should: 'every log ends with an open segment, and has no seal before its end',
  tags: ['logs', 'gate'],
  severity: 'critical',
  per: 'log',
  facts: { logs: facts.logs, configuration: facts.nodesConfiguration },
  settleMs: 30_000,
  transitional: true,
  explainsOutages: ['log-closed'],
  messages: {
    'sealed-for-good': {
      summary: '{log|Log|Logs} {log} {log|is|are} permanently sealed',
      details: '{log|Log|Logs} {log}: permanent seal at LSN {baseLsn} (segment {index}).',
      impact:
        '{log|The partition of this log has|The partitions of these logs have} stopped, because nothing can be written to {log|the log|the logs} again.',
      fix: [
        {
          text: 'Check why an operator sealed the {log|log|logs}:',
          command: restatectl('logs', 'describe', '{log}', '--all'),
        },
        'If this was a mistake, ask the Restate team for help before you change anything.',
      ],
    },
    'not-reopened': {
      summary: '{log|Log|Logs} {log} {log|is|are} sealed until the next write',
      details: '{log|Log|Logs} {log}: seal at LSN {baseLsn} (segment {index}), without a segment after it.',
      impact: 'Nothing is at risk. The next write creates a new segment.',
      fix: ['No action is needed.'],
    },
    'cannot-reopen': {
      summary: '{log|Log|Logs} {log} {log|is|are} sealed and cannot get a new segment',
      details: 'Restate cannot choose log servers for a new segment.',
      impact: '{log|The partition of this log|The partitions of these logs} cannot write, so calls wait.',
      fix: [
        {
          text: 'A new segment needs more log servers with the storage state `read-write`. To show the storage states:',
          command: restatectl('nodes', 'list', '--extra'),
        },
        {
          text: 'Let a log server store new segments again. For <NODE>, use its ID:',
          command: restatectl(
            'nodes',
            'set-storage-state',
            '--node',
            '<NODE>',
            '--storage-state',
            'read-write',
          ),
        },
      ],
    },
    'sealed-inside': {
      keepNodesRunning: true,
      summary: '{log|Log|Logs} {log} {log|has|have} a seal before the end',
      details: '{log|Log|Logs} {log}: seal at LSN {baseLsn} (segment {index}), with segments after it.',
      impact: 'Readers stop at the seal and miss all later records. After a restart, calls can hang.',
      fix: [
        keepRunning,
        'Stop writing to the {log|log|logs}.',
        { text: 'To show the segments:', command: restatectl('logs', 'describe', '{log}', '--all') },
        correctByHand('consistency/logs-open'),
      ],
    },
  },
  unchanged: ['index'],
  run({ target, facts, nameOf, report, unknown }) {
    const log = logWithId(facts.logs, target.id)
    const chain = log?.chain ?? []
    const servers = new Set(facts.configuration.nodes.map(({ id }) => id))
    const canReopen = (): boolean =>
      log === undefined ||
      segmentAfter(log, facts.logs, facts.configuration)?.quorumOf(servers).reached !== false
    const seals = [...chain.entries()].filter(([, { loglet }]) => isSeal(loglet))
    for (const [position, { loglet, baseLsn, index }] of seals) {
      const data = { log: target.id, baseLsn, index }
      if (position < chain.length - 1) report('sealed-inside', data)
      else if (loglet.kind === 'sealed' && loglet.permanent) report('sealed-for-good', data)
      else if (!canReopen())
        report('cannot-reopen', { log: target.id }, becauseOf(facts.logs, facts.configuration, nameOf))
      // The next append creates a segment (Restate's crates/bifrost/src/appender.rs).
      else report('not-reopened', data, { severity: 'info' })
    }
    const tail = chain.at(-1)?.loglet
    if (seals.length === 0 && tail?.kind === 'unreadable') {
      return unknown(
        undecoded(target.id, `its last segment, of kind ${tail.name}, cannot be read: ${tail.reason}`),
      )
    }
  },
})

/** The causes for which another storage state does not help. */
const becauseOf = (logs: Logs, configuration: NodesConfiguration, nameOf: NameOf): FindingDetails => {
  if (logShortfall(logs, configuration) !== null)
    return {
      fix: {
        text: 'The cluster has too few log servers, zones or regions for its log replication. For the steps, run:',
        command: preflight('check', 'consistency/replication-possible'),
      },
      follows: [logsCannotBeReplicated],
    }
  const unlocated = unlocatedServers(logs, configuration)
  if (unlocated.length === 0) return {}
  const nodes = unlocated.map(({ id }) => nodeKey(id))
  return {
    fix: {
      text: `Logs are spread over locations, but the location of ${listNodes(nodes, nameOf)} is missing or incomplete. For the steps, see:`,
      command: preflight('explain', 'consistency/log-servers-located'),
    },
    follows: unlocated.map(isNotLocated),
  }
}

/** Servers accept a seal with any parameters, so a seal closes the log even if its parameters cannot be read. */
const isSeal = (loglet: Loglet): boolean =>
  loglet.kind === 'sealed' || (loglet.kind === 'unreadable' && loglet.name === 'sealed')
