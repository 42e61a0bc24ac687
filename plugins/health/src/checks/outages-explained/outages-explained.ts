import { defineCheck, preflight, type Target } from '@restate-preflight/core'

export const outagesExplained = defineCheck({
  id: 'health/outages-explained',
  should: 'no outage of the cluster is left without a finding',
  tags: ['calls', 'gate'],
  severity: 'high',
  facts: {},
  // As long as a new leader takes to be known everywhere.
  settleMs: 6_000,
  transitional: true,
  messages: {
    unexplained: {
      summary: 'Outage without a known cause: {problem}',
      details: 'This was seen directly. None of the checks that ran has found a cause.',
      impact: 'Callers are affected.',
      fix: [
        { text: 'Run all checks, also the expensive ones:', command: preflight('check', 'audit') },
        { text: 'If they find nothing either, read the logs of the nodes.', tasks: ['read-log'] },
      ],
    },
  },
  run({ target, lifecycle, report, notApplicable }) {
    if (lifecycle.state === 'no-contact') notApplicable('no node answers')
    // A cluster may have no ingress on purpose. Users then switch off health/ingress-available, which always finds that.
    const outages = lifecycle.outages.filter(
      ({ kind, because }) => kind !== 'handler' && because !== 'no-role',
    )
    for (const [because, shows] of Map.groupBy(outages, (outage) => outage.because)) {
      const nodes = [...new Set(shows.flatMap((outage) => outage.nodes))].map((id): Target => ({
        kind: 'node',
        id,
      }))
      report(
        'unexplained',
        { problem: shows[0]?.problem ?? because },
        { key: because, targets: [target, ...nodes], shows },
      )
    }
  },
})
