import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { facts, valueOf } from '@restate-preflight/core'
import { replicatedOver, withIdent, withRegistration, withTail } from '../../../test/broken-clusters.ts'
import { rolesReady } from './roles-ready.ts'

const placedOnTwo = () =>
  clusterBuilder({ partitions: 1 }).change(
    facts.logs,
    (own) => valueOf(clusterBuilder({ nodes: 2, partitions: 1 }).build(), facts.logs) ?? own,
  )

checkTester(rolesReady, {
  passes: [
    { name: 'a cluster whose roles are all ready', snapshot: clusterBuilder() },
    {
      name: 'a metadata server in standby',
      snapshot: withIdent(clusterBuilder(), 'N3', { metadataServerStatus: 'standby' }),
    },
    {
      name: 'a role that the node does not have, and that nothing counts on',
      snapshot: withIdent(withRegistration(placedOnTwo(), 3, { roles: ['admin', 'http-ingress'] }), 'N3', {
        workerStatus: 'unknown',
        logServerStatus: 'unknown',
        metadataServerStatus: 'unknown',
      }),
    },
    { name: 'the other nodes if one is dead', snapshot: clusterBuilder().down('N3') },
    {
      name: 'the other nodes if one shuts down',
      snapshot: withIdent(clusterBuilder(), 'N3', { status: 'shutting-down', workerStatus: 'unknown' }),
    },
    {
      name: 'the other nodes if one has not joined',
      snapshot: withIdent(clusterBuilder(), 'N3', { nodeId: null, workerStatus: 'starting-up' }),
    },
  ],
  finds: [
    {
      name: 'a node without a role that the metadata counts on',
      snapshot: clusterBuilder().change(facts.nodesConfiguration, (own) => ({
        ...own,
        nodes: own.nodes.map((node) =>
          node.id === 2 ? { ...node, roles: node.roles.filter((role) => role !== 'worker') } : node,
        ),
      })),
      findings: [
        { message: 'role-missing', targets: ['N2'], severity: 'medium', data: { role: ['worker'] } },
      ],
    },
    {
      name: 'a worker that is starting',
      snapshot: withIdent(clusterBuilder(), 'N3', { workerStatus: 'starting-up' }),
      findings: [
        {
          message: 'role-not-ready',
          targets: ['N3'],
          data: { role: 'worker', status: 'starting-up', others: ['N1', 'N2'] },
        },
      ],
    },
    {
      name: 'two roles of one node',
      snapshot: withIdent(clusterBuilder(), 'N3', {
        logServerStatus: 'failsafe',
        metadataServerStatus: 'awaiting-provisioning',
      }),
      findings: [
        { message: 'writes-disabled', targets: ['N3'], data: { others: ['N1', 'N2'] } },
        { message: 'role-not-ready', targets: ['N3'], data: { role: 'metadata-server' } },
      ],
    },
    {
      name: 'a role that is not ready on any node',
      snapshot: withIdent(clusterBuilder({ nodes: 1 }), 'N1', { adminStatus: 'starting-up' }),
      findings: [
        {
          message: 'role-not-ready',
          targets: ['N1'],
          severity: 'high',
          data: { role: 'admin', others: [] },
        },
      ],
    },
    {
      name: 'a role whose only other node is dead',
      snapshot: withIdent(clusterBuilder({ nodes: 2 }), 'N1', { workerStatus: 'unknown' }).down('N2'),
      findings: [{ message: 'role-not-ready', targets: ['N1'], severity: 'high' }],
    },
    {
      name: 'a node without the role of a log server, which only one log still counts on',
      snapshot: withRegistration(
        withTail(clusterBuilder({ partitions: 2 }), 0, replicatedOver([1, 2], { node: 2 })),
        3,
        { roles: ['worker'] },
      ),
      findings: [
        { message: 'role-missing', targets: ['N3'], data: { role: ['log-server'], work: ['logs'] } },
      ],
    },
    {
      name: 'the only log server, which has disabled writes',
      snapshot: withIdent(clusterBuilder({ nodes: 1 }), 'N1', { logServerStatus: 'failsafe' }),
      findings: [{ message: 'writes-disabled', targets: ['N1'], severity: 'high' }],
    },
  ],
  unknown: [
    { name: 'a node that was not asked', snapshot: clusterBuilder().down('N2', 'RP6001'), targets: ['N2'] },
  ],
  skipped: [{ name: 'a node that does not answer', snapshot: clusterBuilder({ nodes: 1 }).down('N1') }],
})
