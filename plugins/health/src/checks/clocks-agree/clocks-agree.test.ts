import { facts } from '@restate-preflight/core'
import { clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { clocksAgree } from './clocks-agree.ts'

/** Nodes whose clocks are this far ahead of this machine. */
const ahead = (offsetsMs: readonly number[], errorMs = 5) =>
  offsetsMs.reduce(
    (builder, ms, index) =>
      builder.set(facts.clock, { minAheadMs: ms - errorMs, maxAheadMs: ms + errorMs }, `N${index + 1}`),
    clusterBuilder({ nodes: offsetsMs.length }),
  )

const differs = (node: string, offset: string) => ({
  message: 'clock-differs',
  targets: ['cluster', node],
  data: { node, offset },
})

const hourMs = 3_600_000

checkTester(clocksAgree, {
  passes: [
    { name: 'a healthy cluster', snapshot: clusterBuilder() },
    { name: 'a wrong clock of this machine', snapshot: ahead([hourMs, hourMs, hourMs]) },
    { name: 'a difference that gossip tolerates', snapshot: ahead([0, 0, 900]) },
    { name: 'a difference that slow replies can explain', snapshot: ahead([0, 0, 2_500], 800) },
    {
      name: 'a higher limit on the node that is behind',
      snapshot: ahead([0, 0, -2_200]).set(facts.settings, { 'gossip-time-skew-threshold': '2s 500ms' }, 'N3'),
    },
    { name: 'the nodes that answer', snapshot: clusterBuilder().down('N3') },
  ],
  finds: [
    {
      name: 'a clock that is behind',
      snapshot: ahead([0, 0, -30_000]),
      findings: [differs('N3', '30 s behind')],
    },
    {
      name: 'a clock that is ahead, whatever its own limit',
      snapshot: ahead([0, 1_500, 0]).set(facts.settings, { 'gossip-time-skew-threshold': '1m' }, 'N2'),
      findings: [differs('N2', '1.5 s ahead of')],
    },
    {
      name: 'the minority, even if it agrees with this machine',
      snapshot: ahead([0, 60_000, 60_000]),
      findings: [differs('N1', '60 s behind')],
    },
    {
      name: 'the one of two nodes that differs from this machine',
      snapshot: ahead([-5_000, 0]),
      findings: [differs('N1', '5 s behind')],
    },
    {
      name: 'two wrong clocks',
      snapshot: ahead([0, 0, 0, 4_000, -20_000]),
      findings: [differs('N4', '4 s ahead of'), differs('N5', '20 s behind')],
    },
  ],
  skipped: [
    { name: 'a single node', snapshot: clusterBuilder({ nodes: 1 }) },
    { name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() },
  ],
  unknown: [
    ...(['RP6001', 'RP6002'] as const).map((code) => ({
      name: `a second clock whose read was cut short by ${code}`,
      snapshot: ahead([0, 0]).lose(facts.clock, 'N2', code),
      targets: ['cluster'],
    })),
  ],
})
