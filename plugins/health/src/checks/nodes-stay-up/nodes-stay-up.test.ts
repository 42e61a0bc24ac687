import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { withPods } from '../../../test/pods.ts'
import { recordedCluster } from '../../../test/recorded.ts'
import { nodesStayUp } from './nodes-stay-up.ts'

const withNode = (restarts: number, outages: number) =>
  recordedCluster({ nodes: { N2: { restarts, outages } } })

checkTester(nodesStayUp, {
  passes: [
    { name: 'nodes without restarts', snapshot: recordedCluster({}) },
    { name: 'a few restarts and outages', snapshot: withNode(4, 4) },
    {
      name: 'pods that rollouts have replaced',
      snapshot: withPods(withNode(9, 9), [{}, { restarts: 1 }, {}]),
    },
    {
      name: 'more restarts, if they are normal',
      snapshot: withNode(9, 9),
      options: { maxRestarts: 9, maxOutages: 9 },
    },
  ],
  finds: [
    {
      name: 'only the restarts within a pod',
      snapshot: withPods(withNode(9, 9), [{}, { restarts: 6 }, {}]),
      findings: [{ message: 'restarts', targets: ['N2'], magnitude: 6 }],
    },
    {
      name: 'outages that no new pod explains',
      snapshot: withPods(withNode(2, 7), [{}, {}, {}]),
      findings: [{ message: 'outages', targets: ['N2'], magnitude: 5 }],
    },
    {
      name: 'a node that keeps restarting',
      snapshot: withNode(5, 9),
      findings: [{ message: 'restarts', targets: ['N2'], magnitude: 5, data: { counts: '5 on n2 (N2)' } }],
    },
    {
      name: 'a node that keeps becoming unreachable',
      snapshot: withNode(0, 5),
      findings: [{ message: 'outages', targets: ['N2'], magnitude: 5, data: { counts: '5 on n2 (N2)' } }],
    },
  ],
  skipped: [
    {
      name: 'a cluster without recorded runs',
      snapshot: clusterBuilder(),
      reason: 'no earlier run of this cluster was recorded: use --record',
    },
  ],
})
