import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { dayAfter, recordedCluster } from '../../../test/recorded.ts'
import { limitsAreDistant } from './limits-are-distant.ts'

const reached = (node: string | null, at: number, latest: number | null = at + 2) => ({
  ...{ node, at: dayAfter(at), earliest: dayAfter(at - 1) },
  latest: latest === null ? null : dayAfter(latest),
})

checkTester(limitsAreDistant, {
  passes: [
    { name: 'a cluster that does not grow', snapshot: recordedCluster({}) },
    {
      name: 'limits in two weeks',
      snapshot: recordedCluster({
        limits: { 'metadata-size': [reached(null, 14)], 'memory-pool-usage': [reached('N2', 14)] },
      }),
    },
    {
      name: 'growth that may be a coincidence',
      snapshot: recordedCluster({ limits: { 'memory-pool-usage': [reached('N2', 9, null)] } }),
    },
    {
      name: 'limits that are distant enough',
      snapshot: recordedCluster({ limits: { 'metadata-size': [reached(null, 3)] } }),
      options: { soonDays: 3 },
    },
  ],
  finds: [
    {
      name: 'a metadata value that soon reaches the limit',
      snapshot: recordedCluster({ limits: { 'metadata-size': [reached(null, 9)] } }),
      findings: [
        { message: 'metadata', targets: ['cluster'], data: { when: 'in 9 days (80% probability: 8 to 11)' } },
      ],
    },
    {
      name: 'a memory pool that is soon full',
      snapshot: recordedCluster({ limits: { 'memory-pool-usage': [reached('N2', 9)] } }),
      findings: [
        {
          message: 'memory',
          targets: ['N2'],
          data: { when: 'n2 (N2) in 9 days (80% probability: 8 to 11)' },
        },
      ],
    },
    {
      name: 'a disk that is soon full',
      snapshot: recordedCluster({ limits: { 'disk-usage': [reached('N2', 9)] }, growingLogs: ['12', '3'] }),
      findings: [
        {
          ...{ message: 'disk', targets: ['N2'] },
          data: { when: 'n2 (N2) in 9 days (80% probability: 8 to 11)', logs: ['12', '3'] },
        },
      ],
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
