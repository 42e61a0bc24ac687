import { facts } from '@restate-preflight/core'
import {
  clusterBuilder,
  unprovisionedBuilder,
  withExternalMetadata,
  type ClusterBuilder,
} from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { expect, it } from 'vitest'
import { epochOfPartition0 } from '../../../test/processors.ts'
import { removedNodesUnused } from './removed-nodes-unused.ts'
import { segment, withChain } from '../../../test/chains.ts'
import { findingsIn } from '../../../test/re-check.ts'

const without = (id: number, tombstones: readonly number[], builder = clusterBuilder()): ClusterBuilder =>
  builder.change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.filter((node) => node.id !== id),
    tombstones,
  }))

/** A cluster in which only the replica set of partition 1 contains N9. */
const moving = clusterBuilder().change(
  facts.epoch,
  (epoch) => (epoch === null ? null : { ...epoch, next: { ...epoch.current, replicaSet: [9] } }),
  '1',
)

/** A cluster with N9 in its raft group, but not in its nodes_config. */
const joining = () =>
  ['N1', 'N2', 'N3'].reduce(
    (builder, node) =>
      builder.change(
        facts.metadataServer,
        (view) => ({
          ...view,
          configuration: { version: 9, members: { ...view.configuration?.members, 9: '900' } },
        }),
        node,
      ),
    clusterBuilder(),
  )

checkTester(removedNodesUnused, {
  passes: [
    { name: 'registered nodes only', snapshot: clusterBuilder() },
    {
      name: 'a removed node that is not referenced',
      snapshot: clusterBuilder().change(facts.nodesConfiguration, (configuration) => ({
        ...configuration,
        tombstones: [9],
      })),
    },
    {
      name: 'a cluster whose metadata is in an external store',
      snapshot: withExternalMetadata(clusterBuilder()),
    },
    {
      name: 'a removed node that is the last recorded leader, although another node leads',
      snapshot: epochOfPartition0(({ leader }) => ({
        epoch: '4',
        leader: leader && { ...leader, nodeId: { id: 9, generation: 1 } },
      })),
    },
    { name: 'partitions without epoch metadata', snapshot: clusterBuilder().set(facts.epoch, null, '0') },
  ],
  finds: [
    {
      name: 'a node that was removed while it still had replicas, records and a vote',
      snapshot: without(3, [3]),
      findings: [
        {
          message: 'in-replica-set',
          targets: ['cluster', 'N3', '1', '2'],
          magnitude: 2,
          data: { node: 'N3', status: 'no longer registered', places: ['1', '2'], version: 5 },
        },
        {
          message: 'in-nodeset',
          targets: ['cluster', 'N3', '0', '1', '2', '3'],
          data: { places: ['0', '1', '2', '3'] },
        },
        {
          message: 'in-metadata-store',
          severity: 'high',
          targets: ['cluster', 'N3'],
          data: { places: ['version 3'] },
        },
        { message: 'is-leader', severity: 'medium', targets: ['cluster', 'N3', '2'] },
        { message: 'is-sequencer', severity: 'info', targets: ['cluster', 'N3', '2'] },
      ],
    },
    {
      name: 'an unregistered node in the next replica set',
      snapshot: moving,
      findings: [
        {
          message: 'in-replica-set',
          targets: ['cluster', 'N9', '1'],
          data: { node: 'N9', status: 'not registered' },
        },
      ],
    },
    {
      name: 'an unregistered member of the metadata store',
      snapshot: joining(),
      findings: [{ message: 'in-metadata-store', severity: 'high', targets: ['cluster', 'N9'] }],
    },
  ],
  unknown: [
    {
      name: 'a nodes_config that cannot be read',
      snapshot: clusterBuilder().lose(facts.nodesConfiguration),
      targets: ['cluster'],
    },
    {
      name: 'a partition whose epoch metadata cannot be read',
      snapshot: clusterBuilder().lose(facts.epoch, '2'),
      targets: ['cluster'],
    },
    {
      name: 'a snapshot without the epoch of any partition',
      snapshot: clusterBuilder({ partitions: 1 }).forget(facts.epoch, '0'),
      targets: ['cluster'],
    },
    {
      name: 'a metadata store whose members do not answer',
      snapshot: clusterBuilder({ nodes: 1 }).lose(facts.metadataServer, 'N1'),
      targets: ['cluster'],
    },
  ],
  skipped: [{ name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() }],
})

it('advises new segments and trimming for a removed node, but not for an edited nodeset', () => {
  const adviceWith = (tombstones: readonly number[]) => {
    const cluster = withChain(5, segment(0, 1, [1, 2, 7])).change(facts.nodesConfiguration, (value) => ({
      ...value,
      tombstones,
    }))
    return JSON.stringify(findingsIn(removedNodesUnused, cluster.build()).map(({ texts }) => texts.fix))
  }
  expect(adviceWith([7])).toMatch(/reconfigure.*--trim-log/)
  expect(adviceWith([])).toContain('explain')
  expect(adviceWith([])).not.toMatch(/reconfigure|--trim-log/)
})
