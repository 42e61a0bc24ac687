import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { facts, type Snapshot } from '@restate-preflight/core'
import { withEarlierSnapshot } from '@restate-preflight/core/host'
import { recordedCluster } from '../../../test/recorded.ts'
import { leadersStay } from './leaders-stay.ts'

/** The last of several recorded runs, each with its minute, the Raft term, and the number of nodes that have restarted. */
const afterRuns = (
  ...runs: readonly (readonly [minute: number, term: number, restarted?: number])[]
): Snapshot =>
  runs
    .map(([minute, term, restarted = 0]) => {
      const cluster = recordedCluster({}).change(facts.nodesConfiguration, (own) => ({
        ...own,
        nodes: own.nodes.map((node) => ({
          ...node,
          currentGeneration: { id: node.id, generation: node.id <= restarted ? 2 : 1 },
        })),
      }))
      for (const node of ['N1', 'N2', 'N3'])
        cluster.change(
          facts.metadataServer,
          (own) => ({ ...own, raft: own.raft && { ...own.raft, term: String(term) } }),
          node,
        )
      const snapshot = cluster.build()
      const takenAt = new Date(Date.parse(snapshot.takenAt) + minute * 60_000).toISOString()
      return JSON.parse(JSON.stringify(snapshot).replaceAll(snapshot.takenAt, takenAt)) as Snapshot
    })
    .reduce((earlier, later) => withEarlierSnapshot(later, earlier))

/** There are 4 partitions. */
checkTester(leadersStay, {
  passes: [
    { name: 'three elections', snapshot: afterRuns([-2, 2], [-1, 4], [0, 5]) },
    {
      name: 'a rolling restart with split votes',
      snapshot: afterRuns([-4, 2], [-3, 4], [-2, 5, 1], [-1, 7, 2], [0, 7, 3]),
    },
    { name: 'elections that have ended', snapshot: afterRuns([-18, 2], [-17, 12], [-1, 12], [0, 12]) },
    { name: 'six elections between two daily runs', snapshot: afterRuns([-1_440, 2], [0, 8]) },
    { name: 'too few days to know what is usual', snapshot: recordedCluster({}) },
    {
      name: 'a few changes after quiet days',
      snapshot: recordedCluster({
        elections: { lastDay: 10, usual: 0 },
        leaderChanges: { lastDay: 20, usual: 0 },
      }),
    },
    {
      name: 'many changes, as on other days',
      snapshot: recordedCluster({
        elections: { lastDay: 30, usual: 10 },
        leaderChanges: { lastDay: 60, usual: 20 },
      }),
    },
  ],
  finds: [
    {
      name: 'four elections in the first minutes of a history',
      snapshot: afterRuns([-5, 2], [-3, 2], [-2, 4], [-1, 6], [0, 6]),
      findings: [
        {
          message: 'repeated-elections',
          targets: ['cluster'],
          severity: 'medium',
          data: { count: 4, time: '3 min' },
        },
      ],
    },
    {
      name: 'more elections than a restart explains',
      snapshot: afterRuns([-6, 2], [0, 13, 1]),
      findings: [
        { message: 'repeated-elections', targets: ['cluster'], severity: 'medium', data: { count: 9 } },
      ],
    },
    {
      name: 'elections all through the hour between two audits',
      snapshot: afterRuns([-60, 2], [0, 42]),
      findings: [
        { message: 'repeated-elections', targets: ['cluster'], severity: 'medium', data: { count: 40 } },
      ],
    },
    {
      name: 'more leader changes than usual',
      snapshot: recordedCluster({ leaderChanges: { lastDay: 21, usual: 2 } }),
      findings: [{ message: 'partitions', targets: ['cluster'], data: { lastDay: 21, usual: 2 } }],
    },
    {
      name: 'more elections than usual',
      snapshot: recordedCluster({ elections: { lastDay: 11, usual: 0 } }),
      findings: [{ message: 'metadata', targets: ['cluster'], data: { lastDay: 11, usual: 0 } }],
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
