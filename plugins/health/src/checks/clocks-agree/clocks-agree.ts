import { defineCheck, facts, type ErrorRecord } from '@restate-preflight/core'
import { errorCodes, formatDuration, offsetText, wrongClocks } from '@restate-preflight/core/helpers'

export const clocksAgree = defineCheck({
  id: 'health/clocks-agree',
  should: 'the clocks of the nodes differ by less than gossip tolerates',
  tags: ['nodes', 'gossip', 'gate'],
  severity: 'high',
  facts: { clocks: facts.clock, settings: facts.settings },
  absence: { spared: ['clocks', 'settings'] },
  required: false,
  messages: {
    'clock-differs': {
      summary: 'The clock of {node} is {offset} the other nodes',
      details:
        'The measurement can be off by {errorMs} ms. Nodes ignore gossip from a clock that is more than {limit} ahead of their own.',
      impact:
        'The other nodes count {node} as dead, so it cannot take over from a node that fails. Calls through it can hang, and its timers fire at the wrong time.',
      fix: [
        'Synchronize the clock of the host of {node}, for example with NTP. To see its state, run `timedatectl` there.',
        'Until then, send calls to another ingress, and do not stop another node.',
      ],
    },
  },
  run({ target, available, missing, report, unknown, notApplicable }) {
    const clocks = available('clocks')
    if (clocks.size < 2) {
      const cutShort = [...missing('clocks').values()].find(isCutShort)
      return cutShort === undefined ? notApplicable('fewer than two clocks were read') : unknown(cutShort)
    }
    for (const clock of wrongClocks(clocks, available('settings'))) {
      const { node, errorMs, limitMs } = clock
      report(
        'clock-differs',
        { node, offset: offsetText(clock), errorMs, limit: formatDuration(limitMs) },
        { key: node, targets: [target, { kind: 'node', id: node }] },
      )
    }
  },
})

/** The run timed out or was interrupted. */
const isCutShort = ({ code }: ErrorRecord): boolean =>
  code === errorCodes.runTimedOut || code === errorCodes.interrupted
