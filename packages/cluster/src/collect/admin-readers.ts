import { clusterSubject, type Fact, type FactDefinition, facts } from '@restate-preflight/core'
import type { PartitionTable } from '@restate-preflight/core/model'
import type { QueryName } from '@restate-preflight/wire'
import { factOfReply } from '../transport/fact-of-reply.ts'
import type { SnapshotMembers } from './members.ts'
import { settingsFact } from './settings-fact.ts'
import type { QueryAnswer } from '../transport/query.ts'
import { mapReply, type Reply } from '../transport/reply.ts'
import { answeringAdmins } from './admins.ts'
import { type Collected, notRead } from './collected.ts'
import { bodyOfReply, type Collection } from './collection.ts'
import type { Contact } from './contact.ts'
import { pickSettings } from './further-settings.ts'
import { toLogletTails } from './loglet-tails.ts'
import { readSettings } from './settings.ts'
import { readTrimPoints } from './trim-points.ts'

/** All results of a collection. */
export interface AllCollected extends Collected {
  /** The wanted facts that one admin node has queried from all others. */
  readonly throughAdmin: readonly (readonly [FactDefinition<unknown>, AdminRead])[]
}

/** Turns a read into a fact for each subject. That must wait for the end, when it is known which nodes belong to the cluster. */
type AdminRead = (assembly: Assembly) => readonly (readonly [subject: string, fact: Fact<unknown>])[]

interface Assembly {
  readonly collected: Collected
  readonly membership: SnapshotMembers
  /** From the store or a cache. */
  readonly partitions: PartitionTable['partitions']
  /** Whether the partition table and the logs were read through nodes of this cluster. */
  readonly isStoreOwn: boolean
}

/** Reads the wanted facts that one admin node queries from all others, at the same time. Never rejects. */
export const readThroughAdmin = (collection: Collection): Promise<AllCollected['throughAdmin']> =>
  Promise.all(
    [
      ...readers.filter(([fact]) => collection.context.plan.wants(fact)),
      ...collection.context.plan.furtherSettings.map(readFurtherSettings),
    ].map(async ([fact, read]) => [fact, await read(collection)] as const),
  )

type Reader = readonly [FactDefinition<unknown>, (collection: Collection) => Promise<AdminRead>]

/** A fact about the cluster from one query to the first admin node that has answered. `what` names it in errors. */
const queried = <T>(
  fact: FactDefinition<T, 'cluster'>,
  query: QueryName,
  what: string,
  parse: (answer: QueryAnswer) => T,
): Reader => [
  fact,
  async (collection) => {
    const [via] = answeringAdmins(collection)
    const read = via && { via, reply: mapReply(await via.session.query(query, collection.call), parse) }
    return (assembly) => [[clusterSubject, factOfRead(read, what, assembly)]]
  },
]

const settings = async (collection: Collection): Promise<AdminRead> => {
  const read = await readSettings(collection)
  return ({ collected, membership }) =>
    membership.members.flatMap(({ entry, registered }) =>
      registered === null
        ? []
        : [[entry.key, settingsFact(read, collected, membership, registered)] as const],
    )
}

const readFurtherSettings = (id: string): Reader => [
  { ...facts.settings, id },
  async (collection) => {
    const read = await readSettings(collection)
    return ({ collected, membership }) =>
      membership.members.flatMap(({ entry, registered }) => {
        if (registered === null) return []
        const listed = settingsFact(read, collected, membership, registered)
        return [[entry.key, pickSettings(id, listed, read, registered)] as const]
      })
  },
]

/** Trim points are calculated from the partition table and the segments of the logs. */
const trimPoints = async (collection: Collection): Promise<AdminRead> => {
  const { store } = collection
  const [table, logs] = [bodyOfReply(store.partitionTable?.reply), bodyOfReply(store.logs?.reply)]
  const reads = table && logs && (await readTrimPoints(collection, table, logs))
  return (assembly) =>
    assembly.partitions.map(({ id }) => [
      String(id),
      factOfRead(
        assembly.isStoreOwn ? reads?.get(id) : undefined,
        `the trim point of partition ${id}`,
        assembly,
      ),
    ])
}

const readers: readonly Reader[] = [
  [facts.settings, settings],
  [facts.trimPoint, trimPoints],
  queried(facts.logletTails, 'tails', 'the tails of the logs', toLogletTails),
]

/** A read through a node of another cluster is not used. */
const factOfRead = <T>(
  read: { readonly via: Contact; readonly reply: Reply<T> } | undefined,
  what: string,
  { collected, membership }: Assembly,
): Fact<T> =>
  read === undefined || !membership.own.includes(read.via)
    ? notRead(what, collected, null)
    : factOfReply(read.reply, membership.keyOf(read.via))
