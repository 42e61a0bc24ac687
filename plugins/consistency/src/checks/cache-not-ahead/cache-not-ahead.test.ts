import { facts } from '@restate-preflight/core'
import {
  addressOf,
  cachedAt,
  clusterBuilder,
  withExternalMetadata,
  unprovisionedBuilder,
} from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { expect, it } from 'vitest'
import { deployed, storedAt } from '../../../test/deployed.ts'
import { comparedValues, findingsIn } from '../../../test/re-check.ts'
import { cacheNotAhead } from './cache-not-ahead.ts'

const storeAt = (partition_table: number | null, nodes = 2) =>
  clusterBuilder({ nodes }).change(facts.storedAfter, (versions) => ({ ...versions, partition_table }))

checkTester(cacheNotAhead, {
  passes: [
    { name: 'caches at the version of the store', snapshot: clusterBuilder() },
    { name: 'a store that was written after the caches were read', snapshot: storeAt(8) },
    {
      name: 'an empty cache of a key that does not exist',
      snapshot: storeAt(null, 1).change(facts.ident, cachedAt('partition_table', 0), 'N1'),
    },
    {
      name: 'deployments in a snapshot of an older version, which did not read them last',
      snapshot: deployed(clusterBuilder({ nodes: 1 }), storedAt(3), { N1: 3 }).set(facts.storedAfter, {
        nodes_config: 5,
        partition_table: 5,
        bifrost_config: 5,
      }),
    },
  ],
  finds: [
    {
      name: 'nodes that know deployments which the store has lost',
      snapshot: deployed(clusterBuilder({ nodes: 1 }), storedAt(3), { N1: 9 }),
      findings: [
        {
          message: 'cache-ahead',
          targets: ['N1', 'schema_registry'],
          magnitude: 6,
          data: { node: 'N1', key: 'schema_registry', cached: 9, stored: 3 },
        },
      ],
    },
    {
      name: 'a store with an older version than all caches',
      snapshot: storeAt(3),
      findings: ['N1', 'N2'].map((node) => ({
        message: 'cache-ahead',
        targets: [node, 'partition_table'],
        magnitude: 2,
        data: { node, key: 'partition_table', cached: 5, stored: 3 },
      })),
    },
    {
      name: 'a store whose envelope has an older version than the value, which is the cause',
      snapshot: storeAt(3, 1).change(
        facts.stored,
        (value) => (value === null ? null : { ...value, version: 3 }),
        'partition_table',
      ),
      findings: [
        {
          message: 'cache-ahead',
          targets: ['N1', 'partition_table'],
          follows: ['consistency/envelope-version-matches-body partition_table'],
        },
      ],
    },
    {
      name: 'a store that lost the key',
      snapshot: storeAt(null, 1),
      findings: [{ message: 'cache-ahead', targets: ['N1', 'partition_table'], data: { stored: 'none' } }],
    },
    {
      name: 'one node ahead',
      snapshot: clusterBuilder().change(facts.ident, cachedAt('nodes_config', 12), 'N2'),
      findings: [{ message: 'cache-ahead', targets: ['N2', 'nodes_config'], magnitude: 7 }],
    },
  ],
  unknown: [
    { name: 'a node that is down', snapshot: clusterBuilder().down('N2'), targets: ['N2'] },
    {
      name: 'any node while the store does not answer',
      snapshot: clusterBuilder({ nodes: 2 }).lose(facts.storedAfter, 'cluster', 'RP4003'),
      targets: ['N1', 'N2'],
    },
  ],
  skipped: [
    { name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() },
    {
      name: 'a node that is not registered',
      snapshot: clusterBuilder()
        .waiting(9)
        .nodes((nodes) => nodes.filter(({ key }) => key === addressOf(9))),
    },
  ],
})

it('confirms a cache that is ahead for each key separately', () => {
  const snapshot = clusterBuilder({ nodes: 1 })
    .set(facts.storedAfter, { nodes_config: 4, partition_table: 4, bifrost_config: 5 })
    .build()
  const values = findingsIn(cacheNotAhead, snapshot).map((draft) => comparedValues(cacheNotAhead, draft))
  expect(values).toEqual([{ unchanged: ['nodes_config'] }, { unchanged: ['partition_table'] }])
})

it('writes a value back only if all nodes have answered with the same version', () => {
  const advice = (cluster: ReturnType<typeof storeAt>, N2 = 9) =>
    JSON.stringify(findingsIn(cacheNotAhead, deployed(cluster, storedAt(3), { N1: 9, N2, N3: 9 }).build()))
  expect(advice(clusterBuilder())).toContain('put --key schema_registry --version 3')
  expect(advice(clusterBuilder(), 8)).not.toContain('put --key')
  expect(
    JSON.stringify(
      findingsIn(cacheNotAhead, deployed(clusterBuilder().down('N3'), storedAt(3), { N1: 9, N2: 9 }).build()),
    ),
  ).not.toContain('put --key')
})

it('writes nodes_config back only to an external store, because metadata servers would crash', () => {
  const advice = (cluster: ReturnType<typeof storeAt>) =>
    JSON.stringify(
      findingsIn(
        cacheNotAhead,
        cluster.change(facts.storedAfter, (after) => ({ ...after, nodes_config: null })).build(),
      ),
    )
  expect(advice(clusterBuilder())).not.toContain('put --key')
  expect(advice(withExternalMetadata(clusterBuilder()))).toContain('put --key nodes_config --version 0')
})

it.for([
  ['uncompressed everywhere', [2], 2, 'put --key'],
  ['compressed in the caches', [8], 2, 'raw='],
  ['compressed in one cache', [2, 8], 2, 'raw='],
  ['compressed in the store', [2], 8, 'raw='],
  ['unread in one cache', [2, null], 2, undefined],
  ['in an unknown codec', [9], 2, undefined],
] as const)('only prints a step that works for a registry that is %s', ([, cached, codec, step]) => {
  const cluster = deployed(clusterBuilder({ nodes: 2 }), { ...storedAt(3), codec }, { N1: 9, N2: 9 })
  const [finding] = findingsIn(cacheNotAhead, cluster.set(facts.lostRegistryCodecs, cached).build())
  expect(
    JSON.stringify(finding)
      .match(/put --key|raw=/g)
      ?.join(),
  ).toBe(step)
})

it('saves a compressed registry from the node with the newest version', () => {
  const cluster = deployed(clusterBuilder(), storedAt(3), { N1: 8, N2: 9, N3: 8 })
  const [finding] = findingsIn(cacheNotAhead, cluster.set(facts.lostRegistryCodecs, [8]).build())
  expect(JSON.stringify(finding)).toContain('"--node","N2","-o","raw=schema_registry-9.bin"')
})
