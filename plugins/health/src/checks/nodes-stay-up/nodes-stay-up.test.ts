import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { withPods } from '../../../test/pods.ts'
import { recordedCluster } from '../../../test/recorded.ts'
import { nodesStayUp } from './nodes-stay-up.ts'

const withNode = (restarts: number, outages: number) =>
  recordedCluster({ nodes: { N2: { restarts, outages } } })

const withRestartsInHour = (restartsInHour: number) =>
  recordedCluster({ nodes: { N2: { restarts: 10, outages: 0, restartsInHour } } })
const withOnlyNode = (lostContacts: number) => recordedCluster({ lostContacts }, clusterBuilder({ nodes: 1 }))

checkTester(nodesStayUp, {
  passes: [
    { name: 'an only node that was rarely unreachable', snapshot: withOnlyNode(4) },
    {
      name: 'three nodes that this machine often could not reach',
      snapshot: recordedCluster({ lostContacts: 9 }),
    },
    { name: 'many rollouts within an hour', snapshot: withPods(withRestartsInHour(10), [{}, {}, {}]) },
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
      name: 'too many restarts within an hour',
      snapshot: withRestartsInHour(5),
      findings: [{ message: 'frequent-restarts', targets: ['N2'], data: { counts: '5 on n2 (N2)' } }],
    },
    {
      name: 'ten releases in a day, without an early warning',
      snapshot: withRestartsInHour(4),
      findings: [{ message: 'restarts', targets: ['N2'] }],
    },
    {
      name: 'an only node that keeps becoming unreachable',
      snapshot: withOnlyNode(5),
      findings: [{ message: 'lost-contact', targets: ['N1'], severity: 'low' }],
    },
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
