import { facts } from '@restate-preflight/core'
import { clusterBuilder, type ClusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { metadataDigestOf } from '../../../test/metadata-digest.ts'
import { metadataValuesFit } from './metadata-values-fit.ts'

const withBytes = (key: string, bytes: number): ClusterBuilder =>
  clusterBuilder().set(facts.stored, metadataDigestOf(key, bytes), key)

const inEtcd = (bytes: number): ClusterBuilder =>
  withBytes('schema_registry', bytes).change(
    facts.settings,
    (own) => ({ ...own, 'metadata-client.type': 'etcd' }),
    'N1',
  )

checkTester(metadataValuesFit, {
  passes: [
    { name: 'a value that proves a higher limit of etcd', snapshot: inEtcd(2_000_000) },
    {
      name: 'a higher limit of etcd that is stated',
      snapshot: inEtcd(1_500_000).set(facts.etcdLimit, 8_000_000),
    },
    {
      name: 'a limit of etcd for a cluster that does not use it',
      snapshot: withBytes('schema_registry', 1_500_000).set(facts.etcdLimit, 1_572_864),
    },

    { name: 'small values, and keys that do not exist', snapshot: clusterBuilder() },
    { name: 'a value below the warning of Restate', snapshot: withBytes('schema_registry', 26_000_000) },
  ],
  finds: [
    {
      name: 'a large value while another value cannot be read',
      snapshot: inEtcd(1_500_000).lose(facts.stored, 'pp_epoch_0'),
      findings: [{ message: 'large', targets: ['schema_registry'] }],
    },
    {
      name: 'a value near what Restate can read from etcd, although etcd allows more',
      snapshot: inEtcd(3_900_000).set(facts.etcdLimit, 10 * 2 ** 20),
      findings: [{ message: 'large', targets: ['schema_registry'], severity: 'high' }],
    },
    {
      name: 'such a value if the limit of etcd is not stated',
      snapshot: inEtcd(3_900_000),
      findings: [{ message: 'large', targets: ['schema_registry'], severity: 'high' }],
    },
    {
      name: 'a value near the assumed limit of etcd',
      snapshot: inEtcd(1_500_000),
      findings: [{ message: 'large', targets: ['schema_registry'], severity: 'medium' }],
    },
    {
      name: 'a value near the stated limit of etcd',
      snapshot: inEtcd(1_500_000).set(facts.etcdLimit, 1_572_864),
      findings: [{ message: 'large', targets: ['schema_registry'], severity: 'high' }],
    },

    {
      name: 'a schema registry that still accepts deployments',
      snapshot: withBytes('schema_registry', 28_000_000),
      findings: [
        {
          message: 'large',
          severity: 'medium',
          targets: ['schema_registry'],
          data: { key: 'schema_registry', sizes: 'schema_registry has 28 MB of 32 MB' },
        },
      ],
    },
    {
      name: 'a value that is close to the lowest limit of a node',
      snapshot: withBytes('bifrost_config', 900_000).change(
        facts.settings,
        (own) => ({ ...own, 'metadata-client.message-size-limit': '1.0 MiB' }),
        'N2',
      ),
      findings: [
        {
          message: 'large',
          severity: 'medium',
          targets: ['bifrost_config'],
          data: { sizes: 'bifrost_config has 900 kB of 996 kB' },
        },
      ],
    },
    {
      name: 'a value that is nearly full, with the configured limit',
      snapshot: withBytes('bifrost_config', 9_407),
      options: { limitBytes: 10_000 },
      findings: [{ message: 'large', severity: 'high', targets: ['bifrost_config'] }],
    },
  ],
  unknown: [
    {
      name: 'a value that could not be read',
      snapshot: clusterBuilder().lose(facts.stored, 'schema_registry', 'RP3001'),
      targets: ['schema_registry'],
    },
  ],
})
