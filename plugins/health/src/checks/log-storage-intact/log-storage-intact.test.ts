import { facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { replicatedOver, withRegistration, withStranger, withTail } from '../../../test/broken-clusters.ts'
import { logStorageIntact } from './log-storage-intact.ts'

const lost = { storageState: 'data-loss' } as const

checkTester(logStorageIntact, {
  passes: [
    { name: 'a cluster whose log servers have their data', snapshot: clusterBuilder() },
    {
      name: 'log servers that were deliberately made read-only or disabled',
      snapshot: withRegistration(withRegistration(clusterBuilder(), 1, { storageState: 'read-only' }), 2, {
        storageState: 'gone',
      }),
    },
    {
      name: 'the log servers next to a node without the role and a stranger',
      snapshot: withStranger(withRegistration(clusterBuilder(), 3, { ...lost, roles: ['worker'] })),
    },
  ],
  finds: [
    {
      name: 'a log server that lost its data, even if it is down',
      snapshot: withRegistration(clusterBuilder(), 3, lost).down('N3'),
      findings: [
        {
          message: 'data-loss',
          targets: ['N3'],
          magnitude: 4,
          data: { node: 'N3', logs: ['0', '1', '2', '3'] },
        },
      ],
    },
    {
      name: 'a log server that is no longer in any nodeset',
      snapshot: withRegistration(clusterBuilder(), 3, lost).change(facts.logs, (logs) => ({
        ...logs,
        logs: [],
      })),
      findings: [{ message: 'data-loss', targets: ['N3'], magnitude: 1, data: { logs: [] } }],
    },
    {
      name: 'a log server with more logs than can be listed',
      snapshot: withRegistration(clusterBuilder({ partitions: 21 }), 3, lost),
      findings: [
        {
          message: 'data-loss',
          targets: ['N3'],
          magnitude: 21,
          data: {
            logs: [
              '0',
              '1',
              '2',
              '3',
              '4',
              '5',
              '6',
              '7',
              '8',
              '9',
              '10',
              '11',
              '12',
              '13',
              '14',
              '15',
              '16',
              '17',
              '18',
              '19',
              '20',
            ],
          },
        },
      ],
    },
    {
      name: 'only the logs that have a segment on the log server',
      snapshot: withRegistration(
        withTail(clusterBuilder({ partitions: 2 }), 0, replicatedOver([1, 2], { node: 2 })),
        3,
        lost,
      ),
      findings: [{ message: 'data-loss', targets: ['N3'], magnitude: 1, data: { logs: ['1'] } }],
    },
  ],
  unknown: [
    {
      name: 'a cluster whose nodes_config could not be read',
      snapshot: clusterBuilder({ nodes: 2 }).lose(facts.nodesConfiguration),
      targets: ['N1', 'N2'],
    },
  ],
  skipped: [
    {
      name: 'a cluster without log servers',
      snapshot: withRegistration(clusterBuilder({ nodes: 1 }), 1, { roles: ['admin', 'worker'] }),
    },
  ],
})
