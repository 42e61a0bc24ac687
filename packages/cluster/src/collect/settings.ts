import type { NodeSettings } from '@restate-preflight/core/model'
import { toNodeSettings, toRawSettings } from '@restate-preflight/wire'
import { createHash } from 'node:crypto'
import { derived, facts } from '@restate-preflight/core'
import type { SnapshotMembers } from './members.ts'
import type { QueryAnswer, QueryWarning } from '../transport/query.ts'
import { isBrokenOff } from '../errors/services.ts'
import { isTimeout, mapReply, type Reply } from '../transport/reply.ts'
import type { CallContext } from '../transport/session.ts'
import { answeringAdmins } from './admins.ts'
import type { Collection } from './collection.ts'
import type { Contact } from './contact.ts'

/** The settings of all nodes, read through one admin node. */
export interface SettingsRead {
  readonly via: Contact
  readonly reply: Reply<SettingsOfNodes>
}

export interface SettingsOfNodes {
  /** By plain node id. */
  readonly byNode: ReadonlyMap<number, NodeSettings>
  /** All settings that were read, by plain node ID. They can contain secrets. */
  readonly raw: ReturnType<typeof toRawSettings>
  /** The values of `metadata-client.addresses` on nodes that use etcd. They can contain secrets, and never become a fact. */
  readonly etcd: readonly string[]
  /** Nodes that did not return their settings. */
  readonly warnings: readonly QueryWarning[]
}

/** An older admin node may not have the table, but another one can. */
const maxAdmins = 3

/**
 * Reads the settings through the first suitable admin node that has answered; undefined if there is none. This node asks the others,
 * and waits three seconds for one that hangs. A collection reads them only once.
 */
export const readSettings = derived(async (collection: Collection): Promise<SettingsRead | undefined> => {
  const { call, tasks } = collection
  const query = collection.context.plan.furtherSettings.length === 0 ? 'config' : 'allConfig'
  const tried = new Set<Contact>()
  let first: SettingsRead | undefined
  for (;;) {
    const via = answeringAdmins(collection).find((admin) => !tried.has(admin))
    if (via === undefined || tried.size === maxAdmins || call.signal.aborted) return first
    tried.add(via)
    const read = { via, reply: await readThrough(via, query, call) }
    // Another admin node would wait for the same hung node.
    if (read.reply.ok || isTimeout(read.reply)) return read
    first ??= read
    // The others may not have answered yet.
    await tasks.settled()
  }
})

/** Whether all nodes that report their settings use an external store, while metadata servers are still registered. Needs no further request. */
export const hasMetadataMovedOut = async (
  collection: Collection,
  { members, own }: SnapshotMembers,
): Promise<boolean> => {
  const hasServers = members.some(({ registered }) => registered?.roles.includes('metadata-server'))
  const read =
    hasServers && collection.context.plan.wants(facts.settings) ? await readSettings(collection) : undefined
  if (read?.reply.ok !== true || !own.includes(read.via)) return false
  const types = [...read.reply.value.byNode.values()].map(
    (settings) => settings['metadata-client.type'] ?? '',
  )
  return types.length > 0 && types.every((type) => ['etcd', 'object-store', 'dynamo-db'].includes(type))
}

const readThrough = async (
  { session }: Contact,
  query: 'config' | 'allConfig',
  call: CallContext,
): Promise<Reply<SettingsOfNodes>> => {
  const ask = () => session.query(query, call)
  const first = await ask()
  // After a node has hung, the first query still fails.
  const reply =
    first.ok && first.value.warnings.some(({ message }) => isBrokenOff(message)) ? await ask() : first
  return mapReply(reply, ({ rows, warnings }) => ({
    byNode: toNodeSettings(rows, sha256),
    raw: toRawSettings(rows),
    etcd: etcdIn(rows),
    warnings,
  }))
}

const etcdIn = (rows: QueryAnswer['rows']): readonly string[] => {
  const users = new Set(
    rows.flatMap(([node, key, value]) => (key === 'metadata-client.type' && value === 'etcd' ? [node] : [])),
  )
  return rows.flatMap(([node, key, value]) =>
    key === 'metadata-client.addresses' && users.has(node) ? (value ?? []) : [],
  )
}

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex')
