import { errorRecord, facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { seenDead, withIdent, withRegistration, withStranger } from '../../../test/broken-clusters.ts'
import { nodeAlive } from './node-alive.ts'

const joined = (id: number) => ({ nodeId: { id, generation: 1 } })

checkTester(nodeAlive, {
  passes: [
    { name: 'a cluster whose nodes are all alive', snapshot: clusterBuilder() },
    { name: 'a process that is not registered', snapshot: withStranger(clusterBuilder()) },
    {
      name: 'a node that only one admin sees as dead',
      snapshot: seenDead(clusterBuilder(), 3, ['N1']),
    },
    {
      name: 'a restarted node that the others have not noticed yet',
      snapshot: withIdent(seenDead(clusterBuilder(), 3, ['N1', 'N2']), 'N3', { ageSeconds: 5 }),
    },
  ],
  finds: [
    {
      name: 'a node whose port is closed',
      snapshot: clusterBuilder().down('N3'),
      findings: [
        {
          message: 'no-answer',
          targets: ['N3'],
          data: {
            node: 'N3',
            address: 'http://127.0.0.1:5003',
            error: 'connection refused (RP2101)',
            parts: ['partition replicas', 'log copies', 'metadata copy'],
          },
        },
      ],
    },
    ...(
      [
        [{ metadataServerState: 'standby' }, ['partition replicas', 'log copies']],
        [{ roles: ['log-server'] }, ['log copies']],
        [{ roles: ['admin', 'http-ingress'] }, ['Admin API', 'ingress']],
      ] as const
    ).map(([registration, parts]) => ({
      name: `a dead node that had only ${parts.join(', ')}`,
      snapshot: withRegistration(clusterBuilder(), 3, registration).down('N3'),
      findings: [{ message: 'no-answer', targets: ['N3'], data: { parts } }] as const,
    })),
    {
      name: 'a host name that no longer exists, such as that of a deleted pod',
      snapshot: clusterBuilder().down('N3', 'RP2001'),
      findings: [{ message: 'no-answer', targets: ['N3'] }],
    },
    {
      name: 'a drained node that has stopped, without advising to start it again',
      snapshot: withRegistration(clusterBuilder(), 3, { workerState: 'draining' }).down('N3'),
      findings: [{ message: 'no-answer', targets: ['N3'], commands: ['restate-preflight can-i remove N3'] }],
    },
    {
      name: 'a stopped process',
      snapshot: clusterBuilder().down('N2', 'RP3001'),
      findings: [{ message: 'hung', targets: ['N2'], data: { error: 'connected, but no answer (RP3001)' } }],
    },
    {
      name: 'two dead nodes, separately',
      snapshot: clusterBuilder().down('N2').down('N3'),
      findings: [
        { message: 'no-answer', targets: ['N2'] },
        { message: 'no-answer', targets: ['N3'] },
      ],
    },
    {
      name: 'a node that is starting',
      snapshot: withIdent(clusterBuilder(), 'N3', { ...joined(3), status: 'starting-up', ageSeconds: 61 }),
      findings: [{ message: 'not-alive', targets: ['N3'], data: { state: 'starting', ageSeconds: 61 } }],
    },
    {
      name: 'a node whose address leads to another cluster',
      snapshot: clusterBuilder().lose(
        facts.ident,
        'N3',
        errorRecord('RP4009', { message: 'http://10.0.0.3:5122 leads to the cluster "other"' }),
      ),
      findings: [
        {
          message: 'other-cluster',
          targets: ['N3'],
          severity: 'high',
          data: { error: 'http://10.0.0.3:5122 leads to the cluster "other"' },
        },
      ],
    },
    {
      name: 'a node that shuts down, as information',
      snapshot: withIdent(clusterBuilder(), 'N3', { status: 'shutting-down' }),
      findings: [{ message: 'not-alive', targets: ['N3'], data: { state: 'shutting-down' } }],
    },
    {
      name: 'a process of an earlier generation',
      snapshot: withRegistration(clusterBuilder(), 3, { currentGeneration: { id: 3, generation: 2 } }),
      findings: [
        {
          message: 'zombie',
          targets: ['N3'],
          data: { because: 'nodes_config contains a newer generation: n3 (N3:2)' },
        },
      ],
    },
    {
      name: 'a node that all other admins see as dead',
      snapshot: seenDead(clusterBuilder(), 3, ['N1', 'N2']),
      findings: [{ message: 'zombie', targets: ['N3'] }],
    },
    {
      name: 'a node that is the only one that does not reach the metadata store',
      snapshot: clusterBuilder()
        .change(facts.metadataServer, (view) => ({ ...view, leader: null }), 'N3')
        .lose(facts.linearizableRead, 'N3', 'RP3001'),
      findings: [{ message: 'isolated', targets: ['N3'] }],
    },
  ],
  unknown: [
    {
      name: 'a node that was not asked',
      snapshot: clusterBuilder().down('N3', 'RP6003'),
      targets: ['N3'],
    },
    {
      name: 'nodes that were not asked because the run had no time left',
      snapshot: clusterBuilder().down('N2', 'RP6001').down('N3', 'RP3006'),
      targets: ['N2', 'N3'],
    },
    {
      name: 'a node whose address another one has taken over',
      snapshot: clusterBuilder().down('N3', 'RP6004'),
      targets: ['N3'],
    },
    {
      name: 'a node whose certificate this run does not trust',
      snapshot: clusterBuilder().down('N3', 'RP2202'),
      targets: ['N3'],
    },
    {
      name: 'nodes that may or may not be registered',
      snapshot: clusterBuilder({ nodes: 1 }).lose(facts.nodesConfiguration),
      targets: ['N1'],
    },
  ],
})
