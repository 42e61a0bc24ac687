import { facts } from '@restate-preflight/core'
import { clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { replicatedOver, seenDead, withIdent, withReplica, withTail } from '../../../test/broken-clusters.ts'
import { survivesNodeLoss } from './survives-node-loss.ts'

/** Partition 0 is only on N2, as in a cluster that was provisioned with one copy. */
const oneCopy = () =>
  clusterBuilder().change(
    facts.epoch,
    (epoch) => epoch && { ...epoch, current: { ...epoch.current, replicaSet: [2] } },
    '0',
  )

/** One copy of the logs, for which new segments can only use N1. */
const oneLogServer = () =>
  withTail(clusterBuilder({ partitions: 1 }), 0, replicatedOver([1], { node: 1 }))
    .change(facts.logs, (logs) => ({
      ...logs,
      defaultProvider: { kind: 'replicated' as const, replication: { node: 1 }, targetNodesetSize: 0 },
    }))
    .change(facts.nodesConfiguration, (configuration) => ({
      ...configuration,
      nodes: configuration.nodes.map((node) =>
        node.id === 1 ? node : { ...node, storageState: 'provisioning' as const },
      ),
    }))

/** Logs in two zones. Restate selects three log servers, so that one zone has a single one. */
const twoZones = () => {
  const replication = { zone: 2 }
  return withTail(clusterBuilder({ nodes: 4, partitions: 1 }), 0, replicatedOver([1, 2, 3], replication))
    .change(facts.partitionTable, (table) => ({ ...table, replication }))
    .change(facts.logs, (logs) => ({
      ...logs,
      defaultProvider: { kind: 'replicated' as const, replication, targetNodesetSize: 0 },
    }))
    .change(facts.nodesConfiguration, (configuration) => ({
      ...configuration,
      nodes: configuration.nodes.map((node) => ({ ...node, location: node.id % 2 === 0 ? 'eu.a' : 'eu.b' })),
    }))
}

/** N3 is down. N2 has replaced it in the replica set of the partition, and has not started its replica yet. */
const replacedByStarting = () =>
  withReplica(clusterBuilder({ partitions: 1 }), ['N1', 'N2'], 2, 0, { replayStatus: 'starting' })
    .change(
      facts.epoch,
      (epoch) => epoch && { ...epoch, current: { ...epoch.current, replicaSet: [1, 2] } },
      '0',
    )
    .down('N3')

/** N3 is being removed. It has left the metadata store, and stores no new logs. */
const leaving = () => {
  const left = { workerState: 'draining', storageState: 'read-only', metadataServerState: 'standby' } as const
  const configuration = { version: 2, members: { 1: '1', 2: '2' } }
  const builder = withTail(clusterBuilder({ partitions: 1 }), 0, replicatedOver([1, 2], { node: 2 }))
    .change(facts.partitionTable, (table) => ({ ...table, replication: { node: 2 } }))
    .change(facts.nodesConfiguration, (own) => ({
      ...own,
      nodes: own.nodes.map((node) => (node.id === 3 ? { ...node, ...left } : node)),
    }))
  for (const node of ['N1', 'N2', 'N3'])
    builder.change(facts.metadataServer, (view) => ({ ...view, configuration }), node)
  return builder
}

checkTester(survivesNodeLoss, {
  passes: [
    { name: 'three nodes with two copies', snapshot: clusterBuilder() },
    {
      name: 'five nodes with one down',
      snapshot: withTail(
        clusterBuilder({ nodes: 5, partitions: 1 }),
        0,
        replicatedOver([1, 2, 3], { node: 2 }),
      ).down('N5'),
    },
    {
      name: 'five nodes, of which two cannot reach each other',
      snapshot: seenDead(
        withTail(clusterBuilder({ nodes: 5, partitions: 1 }), 0, replicatedOver([1, 2, 3], { node: 2 })),
        5,
        ['N4'],
      ),
    },
    { name: 'a partition with one copy, if others can replay its whole log', snapshot: oneCopy() },
    {
      name: 'a replica that is still starting',
      snapshot: withIdent(clusterBuilder(), 'N3', { workerStatus: 'starting-up', status: 'starting-up' }),
    },
  ],
  finds: [
    {
      name: 'a single node',
      snapshot: clusterBuilder({ nodes: 1, partitions: 1 }),
      findings: [{ message: 'single-node', severity: 'info', targets: ['cluster'], data: { node: 'N1' } }],
    },
    {
      name: 'two nodes that cannot reach each other, and both need the third one',
      snapshot: seenDead(seenDead(clusterBuilder(), 3, ['N1']), 1, ['N3']),
      findings: [
        {
          message: 'connection',
          severity: 'medium',
          targets: ['N2'],
          data: { node: 'N2', connections: ['n1 (N1) cannot reach n3 (N3)', 'n3 (N3) cannot reach n1 (N1)'] },
          follows: ['consistency/admin-views-agree cluster'],
        },
      ],
    },
    {
      name: 'a partition with one copy and a trimmed log',
      snapshot: oneCopy().set(facts.trimPoint, '10', '0'),
      findings: [
        { message: 'partitions', targets: ['N2'], data: { node: 'N2', partition: ['0'] }, follows: [] },
      ],
    },
    {
      name: 'a log with one copy',
      snapshot: withTail(clusterBuilder(), 1, replicatedOver([3], { node: 1 })),
      findings: [{ message: 'partitions', targets: ['N3'], data: { node: 'N3', partition: ['1'] } }],
    },
    {
      name: 'a single log server, without advising to stop all writes',
      snapshot: oneLogServer(),
      findings: [{ message: 'partitions', targets: ['N1'], commands: [] }],
    },
    {
      name: 'a zone with a single log server of a log, without advising to give up the zones',
      snapshot: twoZones(),
      findings: [
        { message: 'partitions', targets: ['N1'], commands: [] },
        { message: 'partitions', targets: ['N2'], commands: [] },
      ],
    },
    {
      name: 'a partition whose leader election is frozen',
      snapshot: clusterBuilder({ partitions: 1 }).change(
        facts.epoch,
        (epoch) => epoch && { ...epoch, leadershipPolicy: { freeze: { reason: 'a test' } } },
        '0',
      ),
      findings: [{ message: 'election-frozen', targets: ['N1'], data: { node: 'N1', partition: ['0'] } }],
    },
    {
      name: 'a metadata store of two members',
      snapshot: clusterBuilder({ nodes: 2, partitions: 1 }),
      findings: [
        { message: 'metadata', targets: ['N1'], data: { servers: '1 of 2 servers left, 2 needed' } },
        { message: 'partitions', targets: ['N1'] },
        { message: 'metadata', targets: ['N2'] },
        { message: 'partitions', targets: ['N2'] },
      ],
    },
    {
      name: 'the only node with an ingress',
      snapshot: clusterBuilder().change(facts.nodesConfiguration, (configuration) => ({
        ...configuration,
        nodes: configuration.nodes.map((node) =>
          node.id === 2 ? node : { ...node, roles: node.roles.filter((role) => role !== 'http-ingress') },
        ),
      })),
      findings: [{ message: 'ingress', targets: ['N2'], severity: 'medium' }],
    },
    {
      name: 'a partition whose snapshot only its own node can read',
      snapshot: withReplica(oneCopy(), ['N1', 'N2', 'N3'], 2, 0, { archivedLsn: '30' })
        .set(facts.trimPoint, '30', '0')
        .set(facts.settings, { 'worker.snapshots.destination': 's3:#1' }, 'N2')
        .set(facts.settings, { 'worker.snapshots.destination': null }, 'N3'),
      findings: [{ message: 'partitions', targets: ['N2'] }],
    },
    {
      name: 'what is left while a node is being removed, without advising to add it again',
      snapshot: leaving(),
      findings: [
        { message: 'metadata', targets: ['N1'], commands: [] },
        { message: 'partitions', targets: ['N1'], commands: [] },
        { message: 'metadata', targets: ['N2'], commands: [] },
        { message: 'partitions', targets: ['N2'], commands: [] },
      ],
    },
    {
      name: 'what the next failure stops while a node is down',
      snapshot: clusterBuilder({ partitions: 1 }).down('N3'),
      findings: [
        { message: 'metadata', targets: ['N1'], follows: ['health/node-alive N3'] },
        { message: 'partitions', targets: ['N1'], follows: ['health/node-alive N3'] },
        { message: 'metadata', targets: ['N2'], follows: ['health/node-alive N3'] },
        { message: 'partitions', targets: ['N2'], follows: ['health/node-alive N3'] },
      ],
    },
    {
      name: 'that a log server that does not write is the cause',
      snapshot: withIdent(clusterBuilder({ partitions: 1 }), 'N3', { logServerStatus: 'failsafe' }),
      findings: ['N1', 'N2'].map((node) => ({
        message: 'partitions' as const,
        targets: [node],
        follows: ['health/roles-ready N3'],
      })),
    },
    {
      name: 'that a down node is the cause, although its replacement is still starting',
      snapshot: replacedByStarting(),
      findings: [
        { message: 'metadata', targets: ['N1'], follows: ['health/node-alive N3'] },
        { message: 'partitions', targets: ['N1'], follows: ['health/node-alive N3'] },
        { message: 'metadata', targets: ['N2'], follows: ['health/node-alive N3'] },
        { message: 'partitions', targets: ['N2'], follows: ['health/node-alive N3'] },
      ],
    },
  ],
  unknown: [
    {
      name: 'a node that could not be asked',
      snapshot: clusterBuilder().down('N3', 'RP6001'),
      targets: ['cluster'],
    },
    {
      name: 'logs that could not be read',
      snapshot: clusterBuilder().lose(facts.logs),
      targets: ['cluster'],
    },
  ],
  skipped: [{ name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() }],
})
