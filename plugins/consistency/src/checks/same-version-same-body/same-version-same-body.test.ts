import { facts, type MetadataDigest } from '@restate-preflight/core'
import { clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { expect, it } from 'vitest'
import { comparedValues, findingsIn } from '../../../test/re-check.ts'
import { deployed, storedAt } from '../../../test/deployed.ts'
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

const key = 'schema_registry'
const stored = storedAt(3)
const lost = { ...stored, digest: 'lost' }
const tooLarge: MetadataDigest = { ...stored, digest: null, notUnpacked: 'too-large' }

/** The store has `value`, and N1 to N3 have these copies. */
const withRegistries = (copies: readonly MetadataDigest[], value = stored) => {
  const nodes = copies.map((copy, index) => [`N${index + 1}`, copy] as const)
  const versions = Object.fromEntries(nodes.map(([node, { version }]) => [node, version ?? 0]))
  const builder = deployed(clusterBuilder(), value, versions)
  for (const [node, copy] of nodes) builder.set(facts.cachedRegistry, copy, node)
  return builder
}

checkTester(sameVersionSameBody, {
  passes: [
    {
      name: 'the same registry in two codecs',
      snapshot: withRegistries([stored, { ...stored, codec: 8 }, stored]),
    },
    { name: 'a registration in progress', snapshot: withRegistries([storedAt(2), stored, storedAt(4)]) },
    {
      name: 'a registry while a node is down',
      snapshot: withRegistries([stored, stored, stored]).down('N3'),
    },
    {
      name: 'a stored registry in the old format',
      snapshot: withRegistries([lost, lost, lost], { ...stored, digest: null }),
    },
    {
      name: 'a snapshot of an earlier release, without the registries of the nodes',
      snapshot: ['N1', 'N2', 'N3'].reduce(
        (builder, node) => builder.lose(facts.cachedRegistry, node, 'RP6003'),
        withRegistries([stored, stored, stored]),
      ),
    },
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
      name: 'a registry that only the nodes have',
      snapshot: withRegistries([lost, lost, lost]),
      findings: [{ message: 'bodies-differ', targets: [key] }],
    },
    {
      name: 'a registry that differs on one node, while that of another is not read',
      snapshot: withRegistries([stored, lost, lost]).lose(facts.cachedRegistry, 'N3', 'RP3001'),
      findings: [{ message: 'bodies-differ', targets: [key] }],
    },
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
      name: 'a registry that a working node does not send in time',
      snapshot: withRegistries([stored, stored, lost]).lose(facts.cachedRegistry, 'N3', 'RP3001'),
      targets: [key],
    },
    {
      name: 'a stored registry that is too large for this process',
      snapshot: withRegistries([stored, stored, stored], tooLarge),
      targets: [key],
    },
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

it.for([
  [
    'after n1 has restarted',
    [stored, lost, lost],
    /--node N2 -o restatectl.+put --key schema_registry --version 3/,
  ],
  [
    'if it is compressed',
    [stored, lost, { ...lost }].map((copy) => ({ ...copy, codec: 8 })),
    /--node N2 -o raw=/,
  ],
  ['if the nodes have two other contents', [lost, { ...lost, digest: 'third' }, stored], /explain/],
  ['if a node has a newer version', [lost, lost, storedAt(4)], /explain/],
] as const)('repairs the registry only from a sure witness: %s', ([, copies, expected]) => {
  const [finding] = findingsIn(sameVersionSameBody, withRegistries(copies).build())
  const words = JSON.stringify(finding?.texts.fix, (_, value: unknown) =>
    typeof value === 'object' && value !== null && 'args' in value
      ? [JSON.stringify('input' in value ? value.input : ''), JSON.stringify(value.args)]
          .join()
          .replaceAll('","', ' ')
      : value,
  )
  expect(words).toMatch(expected)
  expect(words.includes('metadata put')).toBe(expected.source.includes('put'))
})
