import { facts, type MetadataDigest } from '@restate-preflight/core'
import { clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { expect, it } from 'vitest'
import { comparedValues, findingsIn } from '../../../test/re-check.ts'
import { registered } from '../../../test/compared.ts'
import { sameVersionSameBody } from './same-version-same-body.ts'

const digest = (text: string) => (value: MetadataDigest | null) =>
  ({ ...(value as MetadataDigest), digest: text }) as MetadataDigest
const undecodable = (value: MetadataDigest | null): MetadataDigest => ({
  ...(value as MetadataDigest),
  bodyVersion: null,
  digest: null,
  failure: { offset: 0, path: '$', reason: 'no content' },
})

const twoContents = () =>
  clusterBuilder({ nodes: 2 })
    .change(facts.cachedPartitionTable, digest('aaaa'), 'N1')
    .change(facts.cachedPartitionTable, digest('aaaa'), 'N2')
    .change(facts.stored, digest('bbbbbbbbbbbbbbbb'), 'partition_table')

checkTester(sameVersionSameBody, {
  passes: [
    {
      name: 'an old server whose cache lacks the features',
      snapshot: registered(clusterBuilder(), {}, { 2: '1.6.2' }).change(
        facts.cachedNodesConfiguration,
        digest('a'),
        'N2',
      ),
    },
    { name: 'the same content everywhere', snapshot: clusterBuilder() },
    { name: 'the nodes that answer, while one is down', snapshot: clusterBuilder().down('N3') },
    {
      name: 'different contents under different versions',
      snapshot: clusterBuilder().change(
        facts.cachedLogs,
        (value) => ({ ...value, version: 4, bodyVersion: 4, digest: 'older' }),
        'N2',
      ),
    },
    {
      name: 'the placeholder of a waiting node',
      snapshot: clusterBuilder().waiting(9),
    },
    {
      name: 'caches that agree while the stored value cannot be decoded',
      snapshot: clusterBuilder().change(facts.stored, undecodable, 'nodes_config'),
    },
  ],
  finds: [
    {
      name: 'an old server that differs in a cluster without features',
      snapshot: registered(clusterBuilder(), { features: [] }, { 2: '1.6.2' }).change(
        facts.cachedNodesConfiguration,
        digest('a'),
        'N2',
      ),
      findings: [{ message: 'bodies-differ', targets: ['nodes_config'] }],
    },
    {
      name: 'a store whose content differs from that of all caches',
      snapshot: twoContents(),
      findings: [
        {
          message: 'bodies-differ',
          targets: ['partition_table'],
          magnitude: 1,
          data: {
            key: 'partition_table',
            version: 5,
            holders: ['n1 (N1) and n2 (N2) have content aaaa', 'the metadata store has content bbbbbbbbbbbb'],
          },
        },
      ],
    },
    {
      name: 'one node that differs, while the store cannot be read',
      snapshot: clusterBuilder()
        .change(facts.cachedLogs, digest('other'), 'N2')
        .lose(facts.stored, 'bifrost_config', 'RP4003'),
      findings: [{ message: 'bodies-differ', targets: ['bifrost_config'] }],
    },
    {
      name: 'three different contents of the same version',
      snapshot: clusterBuilder({ nodes: 2 })
        .change(facts.cachedNodesConfiguration, digest('a'), 'N1')
        .change(facts.cachedNodesConfiguration, digest('b'), 'N2'),
      findings: [{ message: 'bodies-differ', targets: ['nodes_config'], magnitude: 2 }],
    },
  ],
  unknown: [
    {
      name: 'a key that is only readable in one place',
      snapshot: clusterBuilder({ nodes: 1 }).change(facts.stored, undecodable, 'nodes_config'),
      targets: ['nodes_config'],
    },
    {
      name: 'any cached key if neither the store nor the nodes answer',
      snapshot: clusterBuilder({ nodes: 1 })
        .down('N1')
        .lose(facts.stored, 'nodes_config')
        .lose(facts.stored, 'partition_table')
        .lose(facts.stored, 'bifrost_config'),
      targets: ['nodes_config', 'partition_table', 'bifrost_config'],
    },
  ],
  skipped: [
    { name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() },
    {
      name: 'keys that do not exist yet',
      snapshot: clusterBuilder({ nodes: 1, partitions: 1 })
        .down('N1')
        .set(facts.stored, null, 'nodes_config')
        .set(facts.stored, null, 'partition_table')
        .set(facts.stored, null, 'bifrost_config'),
    },
  ],
})

it('only confirms a difference in the same version', () => {
  const values = findingsIn(sameVersionSameBody, twoContents().build()).map((draft) =>
    comparedValues(sameVersionSameBody, draft),
  )
  expect(values).toEqual([{ unchanged: [5] }])
})
