import {
  errorRecord,
  type Fact,
  type FactDefinition,
  facts,
  type MetadataDigest,
} from '@restate-preflight/core'
import {
  epochKey,
  type EpochMetadata,
  type MetadataKey,
  type MetadataValue,
} from '@restate-preflight/core/model'
import { collectedAt } from '@restate-preflight/core/host'
import type { AllCollected } from '../collect/admin-readers.ts'
import { type Collected, notRead } from '../collect/collected.ts'
import type { NodeReplies, Route } from '../collect/contact.ts'
import { bodyOf } from '../collect/decoding.ts'
import { mostTelling, type StoreRead } from '../collect/read-through-any.ts'
import { mapReply, type Reply } from '../transport/reply.ts'
import { digestOf, factOfReply, unavailable, undecodable } from '../transport/fact-of-reply.ts'
import { newest, type SnapshotMembers } from '../collect/members.ts'
import { writeCountsFact } from '../collect/write-counts.ts'
import { crashingReplicasOf } from '../collect/crashing-replicas.ts'

type Put = (fact: FactDefinition<unknown>, subject: string, value: Fact<unknown>) => void

/** The facts about the cluster, its metadata keys and its partitions, and those that an admin node has queried. */
export const putClusterFacts = (collected: AllCollected, membership: SnapshotMembers, put: Put): void => {
  const wanted: Put = (fact, subject, value) => {
    if (collected.plan.wants(fact)) put(fact, subject, value)
  }
  const table = ownRead(collected.partitionTable, membership)
  const logs = ownRead(collected.logs, membership)
  const nodes = membership.stored

  wanted(facts.stored, 'nodes_config', storedFact('nodes_config', nodes, collected, membership))
  wanted(facts.stored, 'partition_table', storedFact('partition_table', table, collected, membership))
  wanted(facts.stored, 'bifrost_config', storedFact('bifrost_config', logs, collected, membership))
  for (const key of collected.plan.laterKeys) {
    const read = orAsTable(ownRead(collected.later.get(key), membership), table)
    wanted(facts.stored, key, storedFact(key, read, collected, membership))
  }
  const configuration = effectiveFact('nodes_config', nodes, 'cachedNodes', collected, membership)
  wanted(
    facts.nodesConfiguration,
    'cluster',
    collected.hasMovedOut && configuration.status === 'collected'
      ? { ...configuration, value: { ...configuration.value, hasMovedOut: true } }
      : configuration,
  )
  const effectiveTable = effectiveFact(
    'partition_table',
    table,
    'cachedPartitionTable',
    collected,
    membership,
  )
  wanted(facts.partitionTable, 'cluster', effectiveTable)
  wanted(facts.logs, 'cluster', effectiveFact('bifrost_config', logs, 'cachedLogs', collected, membership))
  if (collected.plan.epochs && effectiveTable.status === 'collected') {
    for (const { id } of effectiveTable.value.partitions) {
      const of = orAsTable(ownRead(collected.epochs.get(id), membership), table)
      wanted(facts.stored, epochKey(id), storedFact(epochKey(id), of, collected, membership))
      wanted(facts.epoch, String(id), epochFact(id, of, collected, membership))
    }
  }
  const partitions = effectiveTable.status === 'collected' ? effectiveTable.value.partitions : []
  const assembly = {
    collected,
    membership,
    partitions,
    isStoreOwn: table !== undefined && logs !== undefined,
  }
  for (const [fact, factsOf] of collected.throughAdmin)
    for (const [subject, value] of factsOf(assembly)) put(fact, subject, value)
  const ofMembers = (definition: FactDefinition<unknown>, fact: Fact<unknown>) =>
    wanted(definition, 'cluster', configuration.status === 'collected' ? fact : configuration)
  ofMembers(facts.writeCounts, writeCountsFact(collected, membership))
  ofMembers(facts.storeHealth, collectedAt(collected.storeHealth, collected.endedAt))
  ofMembers(facts.crashingReplicas, collectedAt(crashingReplicasOf(membership), collected.endedAt))
  const after = collected.versionsAfter
  if (after !== undefined) {
    const failed = after.via === null && nodes?.reply.ok === false ? nodes.reply : after.reply
    wanted(facts.storedAfter, 'cluster', factOfReply(failed, keyOf(after.via, membership)))
    const codecs = mapReply(failed, () => collected.lostRegistryCodecs)
    wanted(facts.lostRegistryCodecs, 'cluster', factOfReply(codecs, null))
  }
}

type AnyRead<T> = StoreRead<MetadataValue<T> | null>

/** If the store could not be reached, values that were not requested have the error of the partition table. */
const orAsTable = <T>(
  read: AnyRead<T> | undefined,
  table: AnyRead<unknown> | undefined,
): AnyRead<T> | undefined =>
  read === undefined || read.via !== null || table === undefined || table.reply.ok
    ? read
    : { ...read, reply: table.reply }

/** A read through a node of another cluster is not used. */
const ownRead = <T>(
  read: StoreRead<MetadataValue<T> | null> | undefined,
  { own }: SnapshotMembers,
): StoreRead<MetadataValue<T> | null> | undefined =>
  read === undefined || read.via === null || own.includes(read.via.contact) ? read : undefined

const keyOf = (via: Route | null, membership: SnapshotMembers): string | null =>
  via === null ? null : membership.keyOf(via.contact)

const storedFact = <T extends { readonly version: number }>(
  key: string,
  read: AnyRead<T> | undefined,
  collected: Collected,
  membership: SnapshotMembers,
): Fact<MetadataDigest | null> => {
  if (read === undefined) return notRead(key, collected)
  const { reply, via } = read
  if (!reply.ok) return factOfReply(reply, null)
  return factOfReply(
    { ...reply, value: reply.value === null ? null : digestOf(reply.value) },
    keyOf(via, membership),
  )
}

const epochFact = (
  id: number,
  read: AnyRead<EpochMetadata> | undefined,
  collected: Collected,
  membership: SnapshotMembers,
): Fact<EpochMetadata | null> => {
  const key = epochKey(id)
  if (read === undefined) return notRead(key, collected)
  const { reply, via } = read
  if (!reply.ok) return factOfReply(reply, null)
  const node = keyOf(via, membership)
  if (reply.value === null) return factOfReply({ ...reply, value: null }, node)
  const { body } = reply.value
  if (!body.ok) return unavailable(undecodable(key, body), reply.askedAt, reply.readAt)
  return factOfReply({ ...reply, value: body.value }, node)
}

/** The value in the store, or else the newest cached one. The placeholder of an unprovisioned node is ignored. */
const effectiveFact = <T extends { readonly version: number }>(
  key: MetadataKey,
  read: AnyRead<T> | undefined,
  cache: 'cachedNodes' | 'cachedPartitionTable' | 'cachedLogs',
  collected: Collected,
  membership: SnapshotMembers,
): Fact<T> => {
  const stored = read?.reply.ok === true ? bodyOf(read.reply.value) : undefined
  if (read?.reply.ok === true && stored !== undefined) {
    return factOfReply({ ...read.reply, value: stored }, keyOf(read.via, membership))
  }
  const caches = membership.own.flatMap((via) => {
    const reply = via.replies[cache] as Reply<MetadataValue<T>> | undefined
    const value = reply?.ok === true ? bodyOf(reply.value) : undefined
    return reply?.ok !== true || value === undefined ? [] : [{ value, reply, via }]
  })
  const best = newest(caches)
  if (best !== undefined) return factOfReply({ ...best.reply, value: best.value }, membership.keyOf(best.via))
  return noValue(key, read, cache, collected, membership)
}

const noValue = (
  key: MetadataKey,
  read: AnyRead<unknown> | undefined,
  cache: keyof NodeReplies,
  collected: Collected,
  membership: SnapshotMembers,
): Fact<never> => {
  if (read?.reply.ok === true) {
    const { askedAt, readAt, value } = read.reply
    const failure = value?.body.ok === false ? value.body : null
    const error =
      failure === null
        ? errorRecord('RP4004', { target: key, message: `${key} does not exist in the metadata store yet` })
        : undecodable(key, failure)
    return unavailable(error, askedAt, readAt)
  }
  const refusals = [read?.reply, ...membership.own.map(({ replies }) => replies[cache])].flatMap((reply) =>
    reply?.ok === false ? [reply] : [],
  )
  const worst = mostTelling(refusals, ({ error }) => error)
  return worst === undefined ? notRead(key, collected) : factOfReply(worst, null)
}
