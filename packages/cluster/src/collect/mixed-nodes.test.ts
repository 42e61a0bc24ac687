/** What a collection concludes from no nodes, and from nodes that differ. */
import { facts } from '@restate-preflight/core'
import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it, vi } from 'vitest'
import type { SnapshotMembers } from './members.ts'
import { readThroughAdmin } from './admin-readers.ts'
import type { Collection } from './collection.ts'
import type { Contact } from './contact.ts'
import { readIngressCounts, withIngressCounts } from './ingress-counts.ts'
import { readLostRegistryCodecs } from './lost-registry.ts'
import { completeMetrics } from './metrics.ts'
import { readNames } from './names.ts'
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
const collect = (own: readonly Contact[], context: object = {}): Collection =>
  ({
    contacts: new Map(own.entries()),
    call: { signal },
    context: { signal, plan: { furtherSettings: [], wants: () => true }, ...context },
  }) as unknown as Collection
const membersWith = (own: readonly Contact[], ...members: readonly object[]): SnapshotMembers =>
  ({ own, members, ofOthers: new Map() }) as unknown as SnapshotMembers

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

/** An admin node that returns these rows of settings. */
const adminWith = (...rows: readonly (readonly string[])[]): Contact =>
  contactWith({ ident: reply({ roles: ['admin'] }) }, { query: async () => reply({ rows, warnings: [] }) })

it.for([
  ['this cluster', true],
  ['another cluster', false],
] as const)('takes the store of nodes with mixed roles only from its own settings: %s', async ([, isOwn]) => {
  const admin = adminWith(['N1', 'metadata-client.type', 'etcd'])
  const roles = [['metadata-server'], ['worker']].map((own) => ({ registered: { roles: own } }))
  expect(await hasMetadataMovedOut(collect([admin]), membersWith(isOwn ? [admin] : [], ...roles))).toBe(isOwn)
})

const unreachable = (own: readonly Contact[], code = 'RP2101'): SnapshotMembers =>
  membersWith(own, {
    entry: { key: 'N3', id: 3, name: 'n3' },
    registered: { id: 3 },
    advertised: null,
    contact: contactWith({
      ident: { ok: false, error: { code, message: '', layers: [] }, gaveUpAt: failedAt },
    }),
  })

/** A view in which N3 is alive. It was asked for a minute after the connection from here failed. */
const seeingN3 = (refreshedAgoMs: number | null, uptimeSeconds = 3_600, session: object = {}): Contact => {
  const view = reply({ refreshedAgoMs, nodes: [{ id: 3, state: 'alive', uptimeSeconds }] })
  return contactWith({ clusterState: { ...view, askedAt: '2026-01-01T12:01:00.000Z' } }, session)
}

it.for([
  ['is fresh', seeingN3(500), true],
  ['is too old to trust', seeingN3(10_000), false],
  ['was never refreshed', seeingN3(null), false],
  ['shows a process that has started since', seeingN3(500, 30), false],
] as const)('decides whether a view excuses an unreachable node if it %s', async ([, admin, expected]) => {
  expect((await findOutOfReach(collect([admin]), unreachable([admin]))).has('N3')).toBe(expected)
})

it('asks an admin node with a view from before the failure only once if it no longer answers', async () => {
  const call = vi.fn(async () => ({ ok: false }))
  const view = {
    ...reply({ refreshedAgoMs: 500, nodes: [{ id: 3, state: 'alive', uptimeSeconds: 3_600 }] }),
    askedAt: failedAt,
  }
  const own = [contactWith({ clusterState: view }, { call })]
  const context = { sleep: async () => {}, now: () => new Date(later) }
  expect(await findOutOfReach(collect(own, context), unreachable(own))).toEqual(new Map())
  expect(call).toHaveBeenCalledOnce()
})

it('stops asking an admin node whose view is never refreshed', async () => {
  const view = {
    ...reply({ refreshedAgoMs: 500, nodes: [{ id: 3, state: 'alive', uptimeSeconds: 3_600 }] }),
    askedAt: failedAt,
  }
  const admin = contactWith({}, { call: async () => ({ ok: true, value: {} }) })
  Object.defineProperty(admin.replies, 'clusterState', { get: () => view, set: () => undefined })
  let waitedMs = 0
  const sleep = async (ms: number) => {
    waitedMs += ms
    if (waitedMs > 60_000) throw new Error('still waiting')
  }
  expect(
    await findOutOfReach(collect([admin], { sleep, now: () => new Date(later) }), unreachable([admin])),
  ).toEqual(new Map())
})

it('keeps the advice about TLS for a node that is out of reach because of it', async () => {
  const own = [seeingN3(500)]
  const errors = await findOutOfReach(collect(own), unreachable(own, 'RP2201'))
  expect(errors.get('N3')).toMatchObject({
    code: 'RP6006',
    actions: [{ text: 'Use http:// for this node, or enable TLS on the node.' }],
  })
})

const metricsOf = (name: string) =>
  reply(
    Object.entries({ admitted: 9, completed: 4, invocation_error: 1, throttled: 100 })
      .map(
        ([status, count]) =>
          `restate_ingress_requests_total{node_name="${name}",status="${status}"} ${count}\n`,
      )
      .join(''),
  )

it.for([
  ['its own cluster', true, { N1: { admitted: 9, calls: 5 } }],
  ['another cluster', false, {}],
] as const)(
  'counts the requests of ingresses that answer and have a low limit in the settings of %s',
  async ([, isOwn, counts]) => {
    const nodes = [
      { limit: '1.0 KiB', roles: ['http-ingress'], ok: true },
      { limit: '32.0 MiB', roles: ['http-ingress'], ok: true },
      { limit: '1.0 KiB', roles: ['worker'], ok: true },
      { limit: '1.0 KiB', roles: ['http-ingress'], ok: false },
    ].map((node, index) => ({ ...node, id: index + 1 }))
    const admin = adminWith(...nodes.map(({ id, limit }) => [`N${id}`, 'ingress.request-size-limit', limit]))
    const members = nodes.map(({ id, roles, ok }) => ({
      entry: { key: `N${id}`, name: `n${id}` },
      registered: { id, roles },
      contact: contactWith({ ident: { ok } }, { metrics: async () => metricsOf(`n${id}`) }),
    }))
    const read = await readIngressCounts(collect([admin]), membersWith(isOwn ? [admin] : [], ...members))
    expect(Object.fromEntries(read)).toEqual(counts)
  },
)

it.for([
  [false, [undefined, 'n2', undefined]],
  [true, [undefined, undefined, undefined]],
] as const)(
  'reads the name of a former member without an ID unless one node reads the store: %s',
  async ([ok, names]) => {
    const cachedNodes = reply({ body: { ok: true, value: { clusterFingerprint: '42' } } })
    const unread = { linearizableRead: { ok: false } }
    const own = [
      { ident: reply({ nodeId: { id: 1 } }), cachedNodes, linearizableRead: { ok, value: null } },
      { ident: reply({ nodeId: null }), cachedNodes, ...unread },
      { ident: reply({ nodeId: null }), ...unread },
    ].map((replies, index) => contactWith(replies, { metrics: async () => metricsOf(`n${index + 1}`) }))
    await readNames(collect(own, { plan: { ofNodes: { linearizableRead: true } } }))
    expect(own.map(({ name }) => name)).toEqual(names)
  },
)

it('keeps a snapshot without probes although an ingress was counted', () => {
  const snapshot = clusterBuilder().lose(facts.probes).build()
  expect(withIngressCounts(snapshot, new Map([['N1', { admitted: 9, calls: 5 }]]))).toBe(snapshot)
})

it.for([
  ['the node with a replica that is not active', false, [false, true]],
  ['all nodes if the metadata store is external', true, [true, true]],
] as const)('reads the metrics of %s', async ([, hasMovedOut, areRead]) => {
  const nodes = ['active', 'starting'].map((replayStatus, index) => ({
    id: index + 1,
    state: 'alive',
    partitions: [{ partitionId: 0, replayStatus }],
  }))
  const members = nodes.map(({ id }) => ({
    entry: { id },
    registered: { name: `n${id}`, roles: ['metadata-server'] },
    contact: contactWith(
      { ident: reply({}), clusterState: reply({ nodes }) },
      { metrics: async () => metricsOf(`n${id}`) },
    ),
  }))
  await completeMetrics(collect([]), membersWith([], ...members), hasMovedOut)
  expect(members.map(({ contact }) => contact.replies.metrics !== undefined)).toEqual(areRead)
})

it.for([
  [true, 'collected'],
  [false, 'unavailable'],
] as const)(
  'uses the tails of the logs only from an admin node of its own cluster: %s',
  async ([isOwn, status]) => {
    const admin = adminWith()
    const reads = await readThroughAdmin(
      collect([admin], {
        plan: { furtherSettings: [], wants: (fact: unknown) => fact === facts.logletTails },
      }),
    )
    const assembly = {
      collected: { startedAt: failedAt, endedAt: later, contacts: [] },
      membership: { own: isOwn ? [admin] : [], keyOf: () => 'N1' },
    }
    expect(reads.flatMap(([, read]) => read(assembly as never))).toMatchObject([['cluster', { status }]])
  },
)
