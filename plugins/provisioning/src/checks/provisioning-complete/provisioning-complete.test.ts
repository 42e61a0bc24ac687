import { facts, valueOf } from '@restate-preflight/core'
import type { Logs } from '@restate-preflight/core/model'
import { addressOf, clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { provisioningComplete } from './provisioning-complete.ts'

/** A cluster without logs, whose nodes have cached only this version of nodes_config so far. */
const halfProvisioned = (nodesConfiguration = 5) =>
  ['N1', 'N2', 'N3'].reduce(
    (builder, key) =>
      builder.change(
        facts.ident,
        (ident) => ({
          ...ident,
          cachedVersions: { nodesConfiguration, partitionTable: 0, logs: 0, schema: 0 },
        }),
        key,
      ),
    clusterBuilder().change(facts.logs, (logs) => ({ ...logs, logs: [] })),
  )

checkTester(provisioningComplete, {
  passes: [{ name: 'a store with all three keys', snapshot: clusterBuilder() }],
  finds: [
    {
      name: 'a cluster without partitions',
      snapshot: clusterBuilder({ partitions: 0 }),
      findings: [{ message: 'no-partitions', targets: ['cluster'] }],
    },

    {
      name: 'provisioning that stopped after nodes_config',
      snapshot: halfProvisioned()
        .set(facts.stored, null, 'bifrost_config')
        .set(facts.stored, null, 'partition_table'),
      findings: [
        {
          message: 'keys-missing',
          targets: ['partition_table', 'bifrost_config'],
          magnitude: 2,
          data: { keys: ['partition_table', 'bifrost_config'], address: addressOf(1) },
        },
      ],
    },
    {
      name: 'a missing key if nodes_config cannot be decoded',
      snapshot: halfProvisioned()
        .set(facts.stored, null, 'partition_table')
        .lose(facts.nodesConfiguration, 'cluster', 'RP5001'),
      findings: [{ message: 'keys-missing', targets: ['partition_table'], data: { address: '<ADDRESS>' } }],
    },
    {
      name: 'a store that lost nodes_config',
      snapshot: clusterBuilder().set(facts.stored, null, 'nodes_config'),
      findings: [{ message: 'keys-lost', targets: ['nodes_config'] }],
    },
    {
      name: 'a store that lost the partition table, although logs exist and no node has cached it',
      snapshot: halfProvisioned()
        .set(facts.stored, null, 'partition_table')
        .change(facts.logs, () => valueOf(clusterBuilder().build(), facts.logs) as Logs),
      findings: [{ message: 'keys-lost', targets: ['partition_table'] }],
    },
    {
      name: 'a store that lost the list of logs, without advice to provision',
      snapshot: clusterBuilder().set(facts.stored, null, 'bifrost_config'),
      findings: [
        {
          message: 'keys-lost',
          targets: ['bifrost_config'],
          commands: ['restatectl metadata-server list-servers'],
        },
      ],
    },
    ...['nodes_config', 'bifrost_config'].map((key) => ({
      name: `a store that lost only ${key}, although no node has cached it`,
      snapshot: halfProvisioned(0).set(facts.stored, null, key),
      findings: [{ message: 'keys-lost', targets: [key], follows: [`consistency/cache-not-ahead ${key}`] }],
    })),
    {
      name: 'only the missing key that a node has cached',
      snapshot: halfProvisioned()
        .set(facts.stored, null, 'bifrost_config')
        .set(facts.stored, null, 'partition_table')
        .change(
          facts.ident,
          (ident) => ({ ...ident, cachedVersions: { ...ident.cachedVersions, partitionTable: 2 } }),
          'N2',
        ),
      findings: [{ message: 'keys-lost', targets: ['partition_table'] }],
    },
  ],
  unknown: [
    {
      name: 'a store in which one key could not be read',
      snapshot: clusterBuilder().lose(facts.stored, 'partition_table', 'RP4003'),
      targets: ['cluster'],
    },
  ],
  skipped: [
    { name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() },
    {
      name: 'two clusters, one of which is incomplete, without advice to provision',
      snapshot: clusterBuilder()
        .set(facts.fingerprint, '99', 'N3')
        .set(facts.stored, null, 'partition_table'),
    },
  ],
})
