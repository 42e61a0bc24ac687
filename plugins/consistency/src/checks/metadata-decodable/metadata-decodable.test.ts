import { facts, type MetadataDigest } from '@restate-preflight/core'
import { wellKnownKeys } from '@restate-preflight/core/host'
import { clusterBuilder, unprovisionedBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { expect, it } from 'vitest'
import { registered } from '../../../test/compared.ts'
import { storedAt } from '../../../test/deployed.ts'
import { findingsIn } from '../../../test/re-check.ts'
import { metadataDecodable } from './metadata-decodable.ts'

const damaged = (key: string, changes: Partial<MetadataDigest> = {}) =>
  clusterBuilder().change(
    facts.stored,
    (value): MetadataDigest => ({
      ...(value as MetadataDigest),
      bodyVersion: null,
      digest: null,
      failure: { offset: 41, path: '$.nodes[2]', reason: 'expected a map' },
      ...changes,
    }),
    key,
  )

const refusal = { path: '$.current', offset: 9, reason: 'the field context is missing' }
const withoutContext = () =>
  clusterBuilder().change(facts.stored, (stored) => stored && { ...stored, refusal }, 'pp_epoch_0')

const compressed = (changes: Partial<MetadataDigest>) =>
  clusterBuilder().set(facts.stored, { ...storedAt(3), codec: 8, ...changes }, 'schema_registry')

checkTester(metadataDecodable, {
  passes: [
    {
      name: 'a registry that this Node.js cannot unpack',
      snapshot: compressed({ notUnpacked: 'unsupported' }),
    },
    {
      name: 'a missing field that a newer Restate may not need',
      snapshot: registered(withoutContext(), {}, { 1: '9.0.0' }),
    },
    { name: 'a store whose values can be decoded', snapshot: clusterBuilder() },
    {
      name: 'a value with fields that this version does not know',
      snapshot: clusterBuilder().change(
        facts.stored,
        (value) => ({ ...(value as MetadataDigest), unknownFields: ['$.novelty'] }),
        'nodes_config',
      ),
    },
    {
      name: 'a snapshot of an older version, which did not read the deployments',
      snapshot: ['schema_registry', 'rule_book'].reduce(
        (builder, key) => builder.forget(facts.stored, key),
        clusterBuilder(),
      ),
    },
    {
      name: 'the other keys if one does not exist',
      snapshot: clusterBuilder().set(facts.stored, null, 'pp_epoch_1'),
    },
  ],
  finds: [
    {
      name: 'a missing field that Restate requires',
      snapshot: withoutContext(),
      findings: [{ message: 'undecodable', targets: ['pp_epoch_0'], data: refusal }],
    },
    {
      name: 'a damaged nodes_config',
      snapshot: damaged('nodes_config'),
      findings: [
        {
          message: 'undecodable',
          targets: ['nodes_config'],
          data: {
            key: 'nodes_config',
            version: 5,
            codec: 'flexbuffers',
            path: '$.nodes[2]',
            offset: 41,
            reason: 'expected a map',
          },
        },
      ],
    },
    {
      name: 'garbage as the epoch of a partition',
      snapshot: damaged('pp_epoch_2', { codec: 116 }),
      findings: [{ message: 'undecodable', targets: ['pp_epoch_2'], data: { codec: '116 (unknown)' } }],
    },
    {
      name: 'an empty value without a version',
      snapshot: damaged('bifrost_config', { codec: null, version: null }),
      findings: [
        {
          message: 'undecodable',
          targets: ['bifrost_config'],
          data: { codec: 'none (empty value)', version: 'unknown' },
        },
      ],
    },
    ...(['schema_registry', 'rule_book'] as const).map((key) => ({
      name: `junk under ${key}, which most clusters do not have`,
      snapshot: clusterBuilder().set(
        facts.stored,
        {
          version: 5,
          bodyVersion: null,
          bytes: 4,
          codec: 106,
          digest: null,
          failure: { offset: 0, path: '$', reason: 'the codec is 106' },
          unknownFields: [],
        },
        key,
      ),
      findings: [
        {
          message: 'undecodable',
          targets: [key],
          data: { key, version: 5, codec: '106 (unknown)', reason: 'the codec is 106' },
        },
      ],
    })),
  ],
  unknown: [
    {
      name: 'a registry that is too large to unpack',
      snapshot: compressed({ notUnpacked: 'too-large' }),
      targets: ['schema_registry'],
    },

    {
      name: 'a key that could not be read',
      snapshot: clusterBuilder().lose(facts.stored, 'pp_epoch_3', 'RP3001'),
      targets: ['pp_epoch_3'],
    },
    {
      name: 'a snapshot without any key',
      snapshot: [...wellKnownKeys, 'pp_epoch_0'].reduce(
        (builder, key) => builder.forget(facts.stored, key),
        clusterBuilder({ partitions: 1 }),
      ),
      targets: ['*'],
    },
  ],
  skipped: [{ name: 'a cluster that is not provisioned', snapshot: unprovisionedBuilder() }],
})

it('does not ask restatectl to confirm the damage of a compressed registry', () => {
  const [finding] = findingsIn(metadataDecodable, compressed({ failure: refusal }).build())
  expect(JSON.stringify(finding).match(/(?<="program":")[^"]+/g)).toEqual(['restate-preflight'])
})
