import { errorRecord, type StoredVersions } from '@restate-preflight/core'
import {
  epochKey,
  type EpochMetadata,
  type LaterKey,
  type MetadataValue,
} from '@restate-preflight/core/model'
import type { CachedKey } from '@restate-preflight/core/host'
import type { Decode } from '@restate-preflight/wire'
import type { Refusal, Reply } from '../transport/reply.ts'
import type { CallContext } from '../transport/session.ts'
import type { Versioned } from './collected.ts'
import type { Collection } from './collection.ts'
import { ownContacts, usesEmptyStore, type Contact, type Route } from './contact.ts'
import { decoders } from './decoding.ts'
import { readThroughAny, type NextRoute, type StoreRead } from './read-through-any.ts'
import { isDiscovered } from './rounds.ts'
import { readVersion, routesAmong } from './routes.ts'
import { sleep } from './signals.ts'
import { readUnlessKept } from './large-values.ts'

/** Like `readKey`, but fails if the node does not find the key because it uses an empty store, so that another node is asked. */
const readKnownKey = async <T>(
  route: Route,
  key: string,
  decode: Decode<T>,
  collection: Collection,
  call: CallContext = collection.call,
): Promise<Reply<MetadataValue<T> | null>> => {
  const reply = await readUnlessKept(route, key, decode, collection, call)
  if (!reply.ok || reply.value !== null || !(await isStoreEmpty(route.contact, collection))) return reply
  const { askedAt, readAt: gaveUpAt } = reply
  return { ok: false, askedAt, gaveUpAt, error: errorRecord('RP6004', { target: key }) }
}

/** Waits until it is known whether the node finds nodes_config, or else whether another node does. */
const isStoreEmpty = (contact: Contact, { changes, contacts, context }: Collection): Promise<boolean> =>
  changes.until(() => {
    const { linearizableRead: own } = contact.replies
    if (!context.plan.ofNodes.linearizableRead || own?.ok === false || (own?.ok && own.value !== null))
      return false
    const all = [...contacts.values()]
    if (usesEmptyStore(contact, all)) return true
    const isOver = all.every(({ replies, identOnly }) => identOnly || replies.linearizableRead !== undefined)
    return isOver ? false : undefined
  })

/** How long to wait for the leader before the read is forwarded through another node. */
const leaderGraceMs = 60

/** Reads a key directly from the leader if it is known soon, or else through a node that forwards. */
export const readStore = <T>(
  collection: Collection,
  key: string,
  decode: Decode<T>,
): Promise<StoreRead<MetadataValue<T> | null>> => {
  return readThroughAny(
    nextRoute(collection),
    async (route) => {
      const reply = await readKnownKey(route, key, decode, collection)
      // Also if another route was faster, because this one may be shorter.
      if (reply.ok && !route.proven) {
        route.proven = true
        collection.changes.notify()
      }
      return reply
    },
    collection.context,
  )
}

/** Reads the epoch of a partition through a proven route. Without a quorum, each partition would otherwise wait for the deadline. */
export const readEpoch = (
  collection: Collection,
  partitionId: number,
  isOver: () => boolean,
): Promise<StoreRead<MetadataValue<EpochMetadata> | null>> =>
  readOnceProven(collection, epochKey(partitionId), decoders.epochMetadata, { place: partitionId, isOver })

/** Reads an optional key. For `schema_registry`, which contains credentials, only the version and a digest are kept. */
export const readLater = (
  collection: Collection,
  key: LaterKey,
  isOver: () => boolean,
): Promise<StoreRead<MetadataValue<Versioned> | null>> =>
  readOnceProven<Versioned>(collection, key, laterDecoders[key], { place: 0, isOver })

const laterDecoders: Readonly<Record<LaterKey, Decode<Versioned>>> = {
  schema_registry: decoders.schemaVersion,
  rule_book: decoders.ruleBook,
}

/**
 * Reads a key only through routes that have already served a read. `isOver` reports that there will be no such route. Keys with
 * different values of `place` use different routes.
 */
const readOnceProven = <T>(
  collection: Collection,
  key: string,
  decode: Decode<T>,
  { place, isOver }: { readonly place: number; readonly isOver: () => boolean },
): Promise<StoreRead<MetadataValue<T> | null>> =>
  readThroughAny(
    (tried) =>
      collection.changes.until(() => {
        if (collection.context.signal.aborted || tried.size >= maxProvenRoutes) return null
        const proven = provenRoutes(collection).filter((route) => !tried.has(route))
        const direct = proven.find(({ kind }) => kind === 'direct')
        // Without a known leader, reads are distributed over the nodes.
        const route = direct ?? proven[place % Math.max(1, proven.length)]
        if (route !== undefined) return route
        return tried.size > 0 || isOver() ? null : undefined
      }),
    // Otherwise, reads that another route has answered would pile up for a slow leader, and all later ones would go both ways.
    (route, isNeeded) => readKnownKey(route, key, decode, collection, { ...collection.call, isNeeded }),
    collection.context,
  )

/** Round C: reads the versions of some keys again, through a route that has just served a read. */
export const readVersions = (
  collection: Collection,
  keys: readonly CachedKey[],
): Promise<StoreRead<Partial<StoredVersions>>> =>
  readThroughAny<Partial<StoredVersions>>(
    async (tried) => {
      if (collection.context.signal.aborted || tried.size >= maxVersionRoutes) return null
      const proven = provenRoutes(collection).filter((route) => !tried.has(route))
      return proven.find(({ kind }) => kind === 'direct') ?? proven[0] ?? null
    },
    async (route) => {
      const replies = await Promise.all(keys.map((key) => readVersion(route, key, collection.call)))
      const refusal = replies.find((reply): reply is Refusal => !reply.ok)
      if (refusal !== undefined) return refusal
      const last = replies.findLast((reply) => reply.ok)
      if (last === undefined) throw new Error('there are keys to read')
      const versions = replies.map((reply, index) => [keys[index], reply.ok ? reply.value : null] as const)
      return { ...last, value: Object.fromEntries(versions) as Partial<StoredVersions> }
    },
    collection.context,
  )

const maxProvenRoutes = 2
const maxVersionRoutes = 2

const nextRoute = (collection: Collection): NextRoute => {
  const { changes, contacts, context } = collection
  let graceIsOver = false
  void sleep(leaderGraceMs, context.signal).then(() => {
    graceIsOver = true
    changes.notify()
  })
  return (tried) =>
    changes.until(() => {
      if (context.signal.aborted) return null
      const { direct, proxies, hopeful, pending } = routesAmong(
        [...contacts.values()],
        context.plan.ofNodes.metadataServer,
      )
      if (direct !== null && direct !== 'unknown' && !tried.has(direct)) return direct
      if (direct === 'unknown' && !graceIsOver) return undefined
      const proxy = proxies.find((route) => !tried.has(route))
      if (proxy !== undefined) return proxy
      if (tried.size === 0 && hopeful !== null) return hopeful
      return !pending && isDiscovered(collection) ? null : undefined
    })
}

/** Notified when a route has proven to work. Until then, the list is empty. */
const provenRoutes = (collection: Collection): readonly Route[] => {
  const count = collection.changes.count()
  const before = lastProven.get(collection)
  if (before?.count === count) return before.routes
  const all = [...collection.contacts.values()]
  const { direct } = routesAmong(all, collection.context.plan.ofNodes.metadataServer)
  // A node can serve a read before it has answered GetIdent.
  const proxies = ownContacts(all).flatMap(({ proxy, replies }) => (replies.ident?.ok === false ? [] : proxy))
  const routes = [...(direct === null || direct === 'unknown' ? [] : [direct]), ...proxies].filter(
    ({ proven, contact }) => proven && !usesEmptyStore(contact, all),
  )
  lastProven.set(collection, { count, routes })
  return routes
}

const lastProven = new WeakMap<Collection, { readonly count: number; readonly routes: readonly Route[] }>()
