/** Which nodes a collection reads through. */
import { setImmediate } from 'node:timers/promises'
import { errorRecord } from '@restate-preflight/core'
import { describe, expect, it } from 'vitest'
import type { Session } from '../transport/session.ts'
import { answeringAdmins } from './admins.ts'
import type { Collection } from './collection.ts'
import { type Contact, createContact } from './contact.ts'
import { isNeededInsteadOfStore } from './instead-of-store.ts'
import { routesAmong } from './routes.ts'
import { createChanges } from './signals.ts'
import { readLater, readVersions } from './store.ts'
import { readVersionsAfter } from './versions-after.ts'

const at = '2026-01-01T12:00:00.000Z'
const answer = <T>(value: T) => ({ ok: true as const, value, askedAt: at, readAt: at, tookMs: 1 })
const refusal = { ok: false as const, error: errorRecord('RP2101'), askedAt: at, gaveUpAt: at }

const ident = (id: number, version = 5) =>
  answer({
    nodeId: { id },
    roles: ['admin'],
    cachedVersions: { nodesConfiguration: 5, partitionTable: 5, logs: version, schema: 5 },
  })
const configuration = (clusterFingerprint: string) =>
  answer({ body: { ok: true, value: { clusterFingerprint } } })

interface Node {
  readonly given?: boolean
  readonly identOnly?: boolean
  /** What the store replies through it. Default: version 6, and no value. */
  readonly reply?: object
}

/** A node that has served a read of the store. */
const contact = (replies: object, { given = true, identOnly = false, reply }: Node = {}): Contact => {
  const session = { call: async () => reply ?? answer({ version: { value: 6 } }) }
  const made = createContact(session as unknown as Session, { given, identOnly })
  Object.assign(made.replies, replies)
  made.proxy.proven = true
  return made
}

const collect = (contacts: readonly Contact[], ofNodes = {}): Collection => {
  const { signal } = new AbortController()
  return {
    contacts: new Map(contacts.entries()),
    changes: createChanges(),
    call: { signal },
    context: { signal, now: () => new Date(at), plan: { ofNodes } },
    store: {},
  } as unknown as Collection
}

it('queries only through admin nodes that answer and are known to belong to the cluster', () => {
  const discovered = { given: false }
  const contacts = [
    contact({ ident: ident(1), cachedNodes: configuration('42') }),
    contact({ ident: ident(2), cachedNodes: configuration('42') }, discovered),
    contact({ ident: ident(3) }, discovered),
    contact({ ident: ident(1) }, { identOnly: true }),
    contact({ ident: refusal }),
  ]
  expect(answeringAdmins(collect(contacts)).map((one) => contacts.indexOf(one))).toEqual([0, 1])
})

describe('the routes to the store', () => {
  const server = (leader: number | null, term: number) => answer({ leader, raft: { term } })

  it('lead only through nodes that answer, and through each of them once', () => {
    const contacts = [
      contact({ ident: refusal }),
      contact({ ident: ident(2) }, { identOnly: true }),
      contact({ ident: ident(2) }),
    ]
    expect(routesAmong(contacts, false).proxies.map((route) => contacts.indexOf(route.contact))).toEqual([2])
  })

  it('lead to the leader although a candidate has a later term', () => {
    const leader = contact({ ident: ident(1), metadataServer: server(1, 2) })
    const candidate = contact({ ident: ident(2), metadataServer: server(null, 3) })
    expect(routesAmong([leader, candidate], true).direct).toBe(leader.direct)
  })
})

describe('a read that fails through one node', () => {
  const contacts = () => [contact({ ident: ident(1) }, { reply: refusal }), contact({ ident: ident(2) })]

  it('gets a key through another', async () => {
    expect((await readLater(collect(contacts()), 'rule_book', () => true)).reply).toMatchObject({
      ok: true,
      value: null,
    })
  })

  it('gets the versions through another', async () => {
    expect((await readVersions(collect(contacts()), ['bifrost_config'])).reply).toMatchObject({
      value: { bifrost_config: 6 },
    })
  })

  it('ends if there is no other', async () => {
    expect((await readLater(collect(contacts().slice(0, 1)), 'rule_book', () => false)).reply).toEqual(
      refusal,
    )
  })
})

describe('the version of the logs after the nodes were read', () => {
  const stranger = contact({ ident: ident(1) })

  it.each([
    ['is kept if no node has a newer one', 5, {}, 5],
    ['is read again if one node has a newer one', 6, {}, 6],
    ['is read again if it came from another cluster', 5, { via: stranger.proxy }, 6],
    ['is read again if it could not be read', 0, { reply: refusal }, 6],
  ])('%s', async (_, cached, ofLogs, version) => {
    const first = contact({ ident: ident(1, Math.min(cached, 5)) })
    const own = [first, contact({ ident: ident(2, cached) })]
    const read = { via: first.proxy, reply: answer({ version: 5 }) }
    const stored = {
      nodes_config: read,
      partition_table: read,
      schema_registry: read,
      bifrost_config: { ...read, ...ofLogs },
    }
    const { reply } = await readVersionsAfter(
      collect(own),
      own,
      stored as unknown as Parameters<typeof readVersionsAfter>[2],
    )
    expect(reply).toMatchObject({
      value: { nodes_config: 5, partition_table: 5, schema_registry: 5, bifrost_config: version },
    })
  })
})

describe('a key that a node without nodes_config does not find', () => {
  it.each([
    [
      'is not reported as missing once a slower node finds nodes_config',
      configuration('42'),
      { ok: false, error: { code: 'RP6004' } },
    ],
    ['is missing if no node finds nodes_config', answer(null), { ok: true, value: null }],
  ])('%s', async (_, linearizableRead, expected) => {
    const slower = contact({ ident: ident(2) })
    slower.proxy.proven = false
    const alias = contact({ ident: refusal }, { identOnly: true })
    const collection = collect(
      [contact({ ident: ident(1), linearizableRead: answer(null) }), slower, alias],
      { linearizableRead: true },
    )
    const reading = readLater(collection, 'rule_book', () => true)
    await setImmediate()
    Object.assign(slower.replies, { linearizableRead })
    collection.changes.notify()
    expect((await reading).reply).toMatchObject(expected)
  })
})

it.each([
  ['42', false],
  ['43', true],
])(
  'needs the cache of a node of the cluster 42 if the logs were read from the cluster %s: %s',
  async (fingerprint, isNeeded) => {
    const node = contact({ ident: ident(1), cachedNodes: configuration('42') })
    const other = contact({ ident: ident(2), cachedNodes: configuration(fingerprint) }, { given: false })
    const collection = collect([node, other])
    Object.assign(collection.store, {
      logs: { via: other.proxy, reply: answer({ body: { ok: true, value: { version: 5 } } }) },
    })
    expect(await isNeededInsteadOfStore('cachedLogs', node, collection)).toBe(isNeeded)
  },
)

it('needs the cache of a node if the store refuses the logs', async () => {
  const node = contact({ ident: ident(1) })
  const collection = collect([node])
  Object.assign(collection.store, { logs: { via: node.proxy, reply: refusal } })
  expect(await isNeededInsteadOfStore('cachedLogs', node, collection)).toBe(true)
})
