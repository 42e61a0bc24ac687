import { errorRecord, facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import type { IngressProbes } from '@restate-preflight/core/model'
import { callsAnswered } from './calls-answered.ts'

/** N1 leads 0 and 3, N2 leads 1 and 4, N3 leads 2 and 5. */
const cluster = () => clusterBuilder({ partitions: 6 })

/** The ingress port of these nodes is closed to this machine. */
const closed = (...nodes: readonly string[]) =>
  cluster().change(facts.probes, (probes) => ({
    ...probes,
    ingresses: probes.ingresses.map((ingress) =>
      nodes.includes(ingress.node ?? '')
        ? { ...ingress, answered: [], error: errorRecord('RP2401') }
        : ingress,
    ),
  }))

const withConfigured = (results: Partial<IngressProbes>) =>
  cluster().change(facts.probes, (probes) => ({
    ...probes,
    ingresses: [
      { node: null, address: 'http://shop:8080', answered: [], unanswered: [], error: null, ...results },
      ...probes.ingresses,
    ],
  }))

checkTester(callsAnswered, {
  passes: [
    { name: 'a cluster whose partitions answer through all ingresses', snapshot: cluster() },
    { name: 'an ingress port that is closed to this machine', snapshot: closed('N2') },
  ],
  finds: [
    {
      name: 'a port that accepts connections and stays silent',
      snapshot: withConfigured({ isSilent: true }),
      findings: [{ message: 'port-silent', targets: ['cluster'] }],
    },
    {
      name: 'calls through a node with a wrong clock, with the clock as the cause',
      snapshot: cluster()
        .unanswered('N3', [1, 4])
        .set(facts.clock, { minAheadMs: -30_005, maxAheadMs: -29_995 }, 'N3'),
      findings: [
        { message: 'link-broken', targets: ['cluster', 'N3', 'N2'], follows: ['health/clocks-agree N3'] },
      ],
    },
    {
      name: 'a broken link between other nodes, which a wrong clock does not explain',
      snapshot: cluster()
        .unanswered('N1', [1, 4])
        .set(facts.clock, { minAheadMs: -30_005, maxAheadMs: -29_995 }, 'N3'),
      findings: [{ message: 'link-broken', targets: ['cluster', 'N1', 'N2'], follows: [] }],
    },
    {
      name: 'an ingress that refuses calls, also if it is the only one',
      snapshot: closed('N1', 'N3').refusing('N2', 429),
      findings: [{ message: 'refused', targets: ['cluster', 'N2'], data: { ingress: 'N2', status: 429 } }],
    },
    {
      name: 'each direction of a broken link',
      snapshot: cluster().unanswered('N2', [2, 5]).unanswered('N3', [1, 4]),
      findings: [
        {
          message: 'link-broken',
          targets: ['cluster', 'N2', 'N3'],
          data: { ingress: 'N2', leader: 'N3', partition: ['2', '5'] },
        },
        {
          message: 'link-broken',
          targets: ['cluster', 'N3', 'N2'],
          data: { ingress: 'N3', leader: 'N2', partition: ['1', '4'] },
        },
      ],
    },
    {
      name: 'a broken link from the only ingress that can be tried',
      snapshot: closed('N1', 'N3').unanswered('N2', [2, 5]),
      findings: [
        { message: 'link-broken', targets: ['cluster', 'N2', 'N3'], data: { ingress: 'N2', leader: 'N3' } },
      ],
    },
    {
      name: 'an ingress through which nothing answers',
      snapshot: cluster().unanswered('N2', [0, 1, 2, 3, 4, 5]),
      findings: [
        {
          message: 'ingress-silent',
          targets: ['cluster', 'N2'],
          data: { ingress: 'N2', partition: ['0', '1', '2', '3', '4', '5'] },
        },
      ],
    },
    {
      name: 'an ingress that misses one partition of a leader that it reaches',
      snapshot: cluster().unanswered('N2', [5]),
      findings: [
        { message: 'ingress-silent', targets: ['cluster', 'N2'], data: { ingress: 'N2', partition: ['5'] } },
      ],
    },
    {
      name: 'a partition that answers through no ingress',
      snapshot: cluster().unanswered('N1', [5]).unanswered('N2', [5]).unanswered('N3', [5]),
      findings: [
        {
          message: 'partition-silent',
          targets: ['cluster', 'N3'],
          severity: 'critical',
          data: { partition: ['5'], leader: 'N3' },
        },
      ],
    },
    {
      name: 'the partitions, and no link, if no ingress reaches their leader',
      snapshot: cluster().unanswered('N1', [2, 5]).unanswered('N2', [2, 5]).unanswered('N3', [2, 5]),
      findings: [
        {
          message: 'partition-silent',
          severity: 'critical',
          targets: ['cluster', 'N3'],
          data: { partition: ['2', '5'], leader: 'N3' },
        },
      ],
    },
    {
      name: 'a leader that is down as the cause',
      snapshot: cluster().down('N3').unanswered('N1', [2, 5]).unanswered('N2', [2, 5]),
      findings: [
        {
          message: 'partition-silent',
          severity: 'critical',
          targets: ['cluster', 'N3'],
          follows: ['health/node-alive N3'],
        },
      ],
    },
    {
      name: 'an ingress that refuses calls, although the configured URL does not answer',
      snapshot: withConfigured({ error: errorRecord('RP2401') }).refusing('N2', 503),
      findings: [{ message: 'refused', targets: ['cluster', 'N2'], data: { probes: 'all probes' } }],
    },
    {
      name: 'a broken link, although the configured URL does not answer',
      snapshot: withConfigured({ error: errorRecord('RP2401') }).unanswered('N2', [2, 5]),
      findings: [{ message: 'link-broken', targets: ['cluster', 'N2', 'N3'] }],
    },
  ],
  unknown: [
    {
      name: 'a configured URL that does not answer',
      snapshot: withConfigured({ error: errorRecord('RP2401') }),
      targets: ['cluster'],
    },
    {
      name: 'a run that timed out',
      snapshot: cluster().lose(facts.probes, 'cluster', 'RP6001'),
      targets: ['cluster'],
    },
    {
      name: 'a run that was interrupted',
      snapshot: cluster().lose(facts.probes, 'cluster', 'RP6002'),
      targets: ['cluster'],
    },
  ],
  skipped: [
    { name: 'a cluster whose ingress ports are all closed', snapshot: closed('N1', 'N2', 'N3') },
    { name: 'probes that are switched off', snapshot: cluster().lose(facts.probes, 'cluster', 'RP2404') },
    { name: 'a snapshot of an older version', snapshot: cluster().forget(facts.probes) },
  ],
})
