import { facts } from '@restate-preflight/core'
import { clusterBuilder, unprovisionedBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { spread } from '../../../test/locations.ts'
import { membersSpanLocations } from './members-span-locations.ts'

/** Only these nodes are members of the metadata store. */
const withMembers = (ids: readonly number[], builder: ClusterBuilder): ClusterBuilder =>
  builder.build().nodes.reduce(
    (all, { key }) =>
      all.change(
        facts.metadataServer,
        (view) => ({
          ...view,
          configuration: {
            version: 3,
            members: Object.fromEntries(ids.map((id) => [String(id), `17000000000${id}`])),
          },
        }),
        key,
      ),
    builder,
  )

checkTester(membersSpanLocations, {
  passes: [
    {
      name: 'members in one region, if there is no second one for the data',
      snapshot: spread({ region: 2 }, ['eu.a', 'eu.b', 'eu.c']),
    },
    {
      name: 'nodes in one place, if data do not have to be spread',
      snapshot: spread({ node: 2 }, ['eu.a', 'eu.a', 'eu.a']),
    },
    { name: 'members in three zones', snapshot: spread({ zone: 2 }, ['eu.a', 'eu.b', 'eu.c']) },
    { name: 'data in one zone at least', snapshot: spread({ zone: 1, node: 2 }, ['eu.a', 'eu.a', 'eu.a']) },
    { name: 'members without a location', snapshot: spread({ zone: 2 }, ['', '', 'eu.a']) },
    {
      name: 'two of five members in one zone',
      snapshot: spread({ zone: 2 }, ['eu.a', 'eu.a', 'eu.b', 'eu.b', 'eu.c']),
    },
    {
      name: 'a majority of members without a location',
      snapshot: withMembers([1, 2, 3], spread({ zone: 2 }, ['', '', 'eu.a', 'eu.b'])),
    },
    { name: 'two members in two zones', snapshot: spread({ zone: 2 }, ['eu.a', 'eu.b']) },
  ],
  finds: [
    {
      name: 'a zone with two of three members, once for both logs and partitions',
      snapshot: spread({ zone: 2 }, ['eu.a', 'eu.a', 'eu.b']),
      findings: [
        {
          message: 'majority-in-one-place',
          targets: ['cluster', 'N1', 'N2'],
          data: { scope: 'zone', place: 'eu.a', members: 3, needs: '2 zones' },
          commands: [],
        },
      ],
    },
    {
      name: 'a zone with two of four members, of which one can go',
      snapshot: spread({ zone: 2 }, ['eu.a', 'eu.a', 'eu.b', 'eu.c'], clusterBuilder({ nodes: 4 })),
      findings: [
        {
          message: 'majority-in-one-place',
          targets: ['cluster', 'N1', 'N2'],
          data: { members: 4 },
          commands: ['restatectl metadata-server remove-node N2'],
        },
      ],
    },
    {
      name: 'two zones with two members each, of which none must be removed',
      snapshot: spread({ zone: 2 }, ['eu.a', 'eu.a', 'eu.b', 'eu.b'], clusterBuilder({ nodes: 4 })),
      findings: [
        { message: 'majority-in-one-place', targets: ['cluster', 'N1', 'N2'], commands: [] },
        { message: 'majority-in-one-place', targets: ['cluster', 'N3', 'N4'], commands: [] },
      ],
    },
    {
      name: 'a zone with two of three members, next to a third zone without one',
      snapshot: withMembers(
        [1, 2, 3],
        spread({ zone: 2 }, ['eu.a', 'eu.a', 'eu.b', 'eu.c'], clusterBuilder({ nodes: 4 })),
      ),
      findings: [
        {
          message: 'majority-in-one-place',
          targets: ['cluster', 'N1', 'N2'],
          commands: ['restatectl metadata-server add-node N4', 'restatectl metadata-server remove-node N2'],
        },
      ],
    },

    {
      name: 'a zone with two of three members, next to a third zone whose only node is down',
      snapshot: withMembers([1, 2, 3], spread({ zone: 2 }, ['eu.a', 'eu.a', 'eu.b', 'eu.c'])).down('N4'),
      findings: [{ message: 'majority-in-one-place', targets: ['cluster', 'N1', 'N2'], commands: [] }],
    },
    {
      name: 'a region with all members, which are spread over its zones',
      snapshot: withMembers([1, 2, 3], spread({ region: 2, zone: 3 }, ['eu.a', 'eu.b', 'eu.c', 'us.a'])),
      findings: [
        {
          message: 'majority-in-one-place',
          targets: ['cluster', 'N1', 'N2', 'N3'],
          data: { scope: 'region', place: 'eu' },
        },
      ],
    },
    {
      name: 'a zone with two of three members, if only the logs are spread',
      snapshot: spread({ zone: 2 }, ['eu.a', 'eu.a', 'eu.b']).change(facts.partitionTable, (table) => ({
        ...table,
        replication: null,
      })),
      findings: [{ message: 'majority-in-one-place', targets: ['cluster', 'N1', 'N2'] }],
    },
    {
      name: 'a zone with two of three members, if only the partitions are spread',
      snapshot: spread({ zone: 2 }, ['eu.a', 'eu.a', 'eu.b']).change(facts.logs, (logs) => ({
        ...logs,
        defaultProvider: { kind: 'local' as const },
      })),
      findings: [{ message: 'majority-in-one-place', targets: ['cluster', 'N1', 'N2'] }],
    },
  ],
  unknown: [
    {
      name: 'a store whose members cannot be asked',
      snapshot: ['N1', 'N2'].reduce(
        (builder, node) => builder.lose(facts.metadataServer, node, 'RP3002'),
        spread({ zone: 2 }, ['eu.a', 'eu.b'], clusterBuilder({ nodes: 2 })),
      ),
      targets: ['cluster'],
    },
  ],
  skipped: [{ name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() }],
})
