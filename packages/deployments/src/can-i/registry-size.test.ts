import { facts, valueOf } from '@restate-preflight/core'
import { type ClusterBuilder, clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { cart, manifestOf, registering } from '../../test/deployments.ts'
import { judgeRegister } from './judge-register.ts'

const digest = valueOf(clusterBuilder().build(), facts.stored, 'nodes_config') ?? expect.unreachable()
const withRegistry = (bytes: number, store = 'replicated') =>
  registering({ kind: 'new', manifest: manifestOf(cart()) })
    .set(facts.stored, { ...digest, bytes }, 'schema_registry')
    .set(
      facts.settings,
      { 'metadata-client.type': store, 'metadata-client.message-size-limit': '32 MiB' },
      'N1',
    )
const withLargeManifest = (codec: number) =>
  registering({
    kind: 'new',
    manifest: { ...manifestOf(cart()), size: { bytes: 250_000, compressedBytes: 2_000 } },
  })
    .set(facts.stored, { ...digest, bytes: 1_560_000, codec }, 'schema_registry')
    .set(
      facts.settings,
      { 'metadata-client.type': 'etcd', 'metadata-client.message-size-limit': '32 MiB' },
      'N1',
    )
const withVersions = (schema: number, stored: number) =>
  withRegistry(1_000)
    .change(facts.ident, (own) => ({ ...own, cachedVersions: { ...own.cachedVersions, schema } }), 'N1')
    .change(facts.storedAfter, (own) => ({ ...own, schema_registry: stored }))

it.each<[string, ClusterBuilder, string]>([
  ['has room', withRegistry(31_000_000), 'yes nothing-breaks'],
  ['is full', withRegistry(31_876_000), 'no registry-full'],
  ['has reached the default limit of etcd', withRegistry(1_572_000, 'etcd'), 'no registry-full'],
  [
    'is below the stated limit of etcd',
    withRegistry(1_572_000, 'etcd').set(facts.etcdLimit, 8e6),
    'yes nothing-breaks',
  ],
  ['proves a higher limit of etcd', withRegistry(2_000_000, 'etcd'), 'yes nothing-breaks'],
  ['is compressed, and has room for the compressed manifest', withLargeManifest(8), 'yes nothing-breaks'],
  ['is not compressed, and has no room for the same manifest', withLargeManifest(2), 'no registry-full'],
  ['has lost changes', withVersions(9, 7), 'no registry-lost'],
  [
    'differs between connections',
    withRegistry(1_000).set(facts.registryViews, [
      { deployments: 1, newest: 'dp_1', connections: 5 },
      { deployments: 0, newest: null, connections: 5 },
    ]),
    'no separate-servers',
  ],
  ['has just changed', withVersions(9, 10), 'yes nothing-breaks'],
])('answers for a registry that %s', (_, cluster, expected) => {
  const { answer, rule } = judgeRegister(cluster.build(), {
    step: 'register',
    address: 'http://cart:9080',
    accept: [],
  })
  expect(`${answer} ${rule}`).toBe(expected)
})

it('says with a yes if the size was not read', () => {
  const isNoted = (cluster: ClusterBuilder): boolean =>
    judgeRegister(cluster.build(), { step: 'register', address: 'http://cart:9080', accept: [] }).notes.some(
      (note) => note.startsWith('The size of the registry was not read.'),
    )
  expect(isNoted(withRegistry(1_000).lose(facts.stored, 'schema_registry'))).toBe(true)
  expect(isNoted(withRegistry(1_000))).toBe(false)
  expect(isNoted(withRegistry(1_000).set(facts.stored, null, 'schema_registry'))).toBe(false)
})
