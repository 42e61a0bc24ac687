/** What a collection concludes from no nodes, and from nodes that differ. */
import { expect, it } from 'vitest'
import type { SnapshotMembers } from '../assemble/members.ts'
import type { Collection } from './collection.ts'
import type { Contact } from './contact.ts'
import { readLostRegistryCodecs } from './lost-registry.ts'
import { findOutOfReach } from './out-of-reach.ts'
import { hasMetadataMovedOut } from './settings.ts'

const failedAt = '2026-01-01T12:00:00.000Z'
const later = '2026-01-01T12:00:05.000Z'
const { signal } = new AbortController()

const reply = <T>(value: T) => ({ ok: true as const, value, askedAt: later, readAt: later, tookMs: 1 })
const contactWith = (replies: object, session: object = {}): Contact =>
  ({
    given: true,
    replies,
    session: { address: { url: 'http://n1:5122' }, ...session },
  }) as unknown as Contact
const collect = (own: readonly Contact[]): Collection =>
  ({
    contacts: new Map(own.entries()),
    call: { signal },
    context: { signal, plan: { wants: () => true } },
  }) as unknown as Collection
const membersWith = (own: readonly Contact[], member: object): SnapshotMembers =>
  ({ own, members: [member], ofOthers: new Map() }) as unknown as SnapshotMembers

it.for([
  [[], false],
  [['etcd', 'replicated'], false],
  [['etcd', 'etcd'], true],
] as const)(
  'says that the metadata has moved out only if all of %j are external',
  async ([types, expected]) => {
    const rows = types.map((type, index) => [`N${index + 1}`, 'metadata-client.type', type])
    const own = [
      contactWith(
        { ident: reply({ roles: ['admin'] }) },
        { query: async () => reply({ rows, warnings: [] }) },
      ),
    ]
    const members = membersWith(own, { registered: { roles: ['metadata-server'] } })
    expect(await hasMetadataMovedOut(collect(own), members)).toBe(expected)
  },
)

it.for([
  [[], false],
  [['alive', 'dead'], false],
  [['alive', 'alive'], true],
] as const)(
  'excuses an unreachable node only if all of the views %j show it alive',
  async ([states, expected]) => {
    const own = states.map((state) =>
      contactWith({
        clusterState: reply({ refreshedAgoMs: 0, nodes: [{ id: 3, state, uptimeSeconds: 3_600 }] }),
      }),
    )
    const error = { code: 'RP2101', message: 'connection refused', layers: [] }
    const members = membersWith(own, {
      entry: { key: 'N3', id: 3, name: 'n3' },
      registered: { id: 3 },
      advertised: null,
      contact: contactWith({ ident: { ok: false, error, gaveUpAt: failedAt } }),
    })
    expect((await findOutOfReach(collect(own), members)).has('N3')).toBe(expected)
  },
)

const caching = (schema: number, codec: number | null): Contact =>
  contactWith(
    { ident: reply({ cachedVersions: { schema } }) },
    { call: async () => (codec === null ? { ok: false } : reply({ encoded: Uint8Array.of(codec) })) },
  )

it.for([
  ['no node', [], []],
  ['one node of two', [caching(3, 2), caching(4, 8)], [8]],
  ['nodes that differ or fail', [caching(4, 2), caching(4, 8), caching(4, null)], [2, 8, null]],
] as const)('reads the codecs of a newer registry from %s', async ([, own, expected]) => {
  const stored = reply({ nodes_config: 1, partition_table: 1, bifrost_config: 1, schema_registry: 3 })
  expect(await readLostRegistryCodecs(collect(own), own, stored)).toEqual(expected)
})
