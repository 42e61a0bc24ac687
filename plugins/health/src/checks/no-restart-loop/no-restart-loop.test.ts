import { facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { noRestartLoop } from './no-restart-loop.ts'

const restarted = (...counts: readonly number[]) =>
  counts.reduce(
    (builder, count, index) => builder.set(facts.restarts, { count, seconds: 30 }, `N${index + 1}`),
    clusterBuilder(),
  )

checkTester(noRestartLoop, {
  passes: [{ name: 'a rolling restart', snapshot: restarted(1, 1, 1) }],
  finds: [
    {
      name: 'a node that has restarted twice, and is down',
      snapshot: restarted(2).down('N1'),
      findings: [
        {
          message: 'loop',
          targets: ['N1'],
          severity: 'high',
          data: { counts: '2 restarts of n1 (N1) in 30 s' },
        },
      ],
    },
    {
      name: 'nodes that take turns',
      snapshot: restarted(3, 1),
      findings: [
        { message: 'loop', targets: ['N1'], severity: 'critical' },
        { message: 'loop', targets: ['N2'], severity: 'critical' },
      ],
    },
    {
      name: 'a loop on half of the nodes',
      snapshot: clusterBuilder({ nodes: 2 }).set(facts.restarts, { count: 2, seconds: 30 }, 'N1'),
      findings: [{ message: 'loop', targets: ['N1'], severity: 'critical' }],
    },
  ],
  skipped: [{ name: 'a run without restarts', snapshot: clusterBuilder(), targets: ['N1', 'N2', 'N3'] }],
})
