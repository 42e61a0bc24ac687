import { facts } from '@restate-preflight/core'
import type { RegisteredNode, ReplicationProperty } from '@restate-preflight/core/model'
import { clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { expect, it } from 'vitest'
import { spread } from '../../../test/locations.ts'
import { findingsIn } from '../../../test/re-check.ts'
import { logServersLocated } from './log-servers-located.ts'

const with3 = (
  replication: ReplicationProperty,
  locations: readonly string[],
  changes: Partial<RegisteredNode> = {},
) =>
  spread(replication, locations).change(facts.nodesConfiguration, (configuration) => ({
    ...configuration,
    nodes: configuration.nodes.map((node) => (node.id === 3 ? { ...node, ...changes } : node)),
  }))

checkTester(logServersLocated, {
  passes: [
    { name: 'nodes without a location, if logs do not have to be spread', snapshot: clusterBuilder() },
    {
      name: 'log servers that all have a location',
      snapshot: with3({ zone: 2 }, ['eu.a', 'eu.b', 'eu.b']),
    },
    {
      name: 'regions without zones, if logs are spread over regions',
      snapshot: with3({ region: 2, zone: 3 }, ['eu', 'us', 'us']),
    },
    {
      name: 'a node that is not a log server',
      snapshot: with3({ zone: 2 }, ['eu.a', 'eu.b', ''], {
        roles: ['admin', 'worker'],
        storageState: 'provisioning',
      }),
    },
    {
      name: 'a log server that is not written to',
      snapshot: with3({ zone: 2 }, ['eu.a', 'eu.b', ''], { storageState: 'read-only' }),
    },
  ],
  finds: [
    {
      name: 'a log server without a location',
      snapshot: with3({ zone: 2 }, ['eu.a', 'eu.b', '']),
      findings: [{ message: 'not-located', targets: ['N3'], data: { scope: 'zone', location: 'empty' } }],
    },
    {
      name: 'a node that was a log server and is still writable',
      snapshot: with3({ zone: 2 }, ['eu.a', 'eu.b', ''], { roles: ['admin', 'worker'] }),
      findings: [{ message: 'not-located', targets: ['N3'] }],
    },
    {
      name: 'a log server with only a region',
      snapshot: with3({ zone: 2, node: 3 }, ['eu.a', 'eu.b', 'eu']),
      findings: [{ message: 'not-located', targets: ['N3'], data: { location: 'eu' } }],
    },
  ],
  unknown: [
    {
      name: 'all nodes, if the replication of logs is unknown',
      snapshot: clusterBuilder({ nodes: 1 }).lose(facts.logs, 'cluster'),
      targets: ['N1'],
    },
  ],
  skipped: [{ name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() }],
})

it.each([
  [['eu.a', 'eu.b', ''], 'set-storage-state'],
  [['', '', ''], '--log-replication'],
])('with the locations %j, offers only %s', (locations, way) => {
  const advice = JSON.stringify(findingsIn(logServersLocated, with3({ zone: 2 }, locations).build()))
  expect(new Set(advice.match(/set-storage-state|--log-replication/g))).toEqual(new Set([way]))
})
