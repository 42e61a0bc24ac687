import { compareText, defineCheck, facts, restatectl, type Target } from '@restate-preflight/core'
import { errorCodes, versionsWith } from '@restate-preflight/core/helpers'

const checkNetwork = 'Check the network from {sequencer} to the fabric port of {server}.'
const checkAddress = {
  text: 'Check the advertised {server|address|addresses} of {server}:',
  command: restatectl('nodes', 'list'),
} as const

export const logServersReached = defineCheck({
  id: 'health/log-servers-reached',
  should: 'every sequencer reaches its log servers',
  tags: ['logs', 'calls', 'gate'],
  facts: { links: facts.brokenLogLinks },
  // Earlier versions do not have the table `loglet_workers`.
  applies: { restate: versionsWith('loglet-table') },
  absence: { spared: ['links'] },
  // The fact only contains links that have been broken for at least 6 s.
  settleMs: 0,
  required: false,
  transitional: true,
  explainsOutages: ['log-unreached'],
  messages: {
    'no-quorum': {
      summary: 'Appends from {sequencer} do not reach {server}',
      details:
        '{sequencer} is the sequencer of {log|log|logs} {log}, and the log servers that it reaches are not a write quorum.',
      impact:
        'Calls to keys of {log|the partition that uses this log|the partitions that use these logs} wait. Restate does not move {log|the log|the logs} while the nodes count as alive.',
      fix: [checkNetwork, checkAddress],
    },
    'link-broken': {
      summary: '{server} {server|receives|receive} no records from {sequencer}',
      details:
        '{sequencer} is the sequencer of {log|log|logs} {log}. The other log servers are still a write quorum.',
      impact: 'Calls work, but {log|this log tolerates|these logs tolerate} fewer failures of log servers.',
      fix: [checkNetwork, checkAddress],
    },
  },
  run({ target, look, nameOf, report, unknown, notApplicable }) {
    const links = look('links')
    if (links.status === 'unavailable')
      return isNotInSnapshot(links.error.code)
        ? notApplicable('the snapshot does not contain the tails of the logs')
        : unknown(links.error)
    for (const { sequencer, servers, logs, stalledLogs } of links.value) {
      const server = servers.toSorted((a, b) => compareText(nameOf(a), nameOf(b)))
      const isStalled = stalledLogs.length > 0
      const log = (isStalled ? stalledLogs : logs).map(String)
      report(
        isStalled ? 'no-quorum' : 'link-broken',
        { sequencer, server, log },
        {
          key: sequencer,
          severity: isStalled ? 'critical' : 'medium',
          targets: [target, ...[sequencer, ...server].map((id): Target => ({ kind: 'node', id }))],
          magnitude: log.length,
        },
      )
    }
  },
})

/** The snapshot is from an older version, or a capture has left the fact out. */
const isNotInSnapshot = (code: string): boolean =>
  code === errorCodes.notInSnapshot || code === errorCodes.notCaptured
