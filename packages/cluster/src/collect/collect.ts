import { facts } from '@restate-preflight/core'
import type { LaterKey } from '@restate-preflight/core/model'
import { mapContactsToNodes } from './members.ts'
import { createLimiter } from '../transport/limiter.ts'
import { createMeter } from '../transport/meter.ts'
import type { Versioned } from './collected.ts'
import { type AllCollected, readThroughAdmin } from './admin-readers.ts'
import { answeringAdmins } from './admins.ts'
import {
  bodyOfReply,
  type CollectContext,
  type Collection,
  type Stored,
  type StoreReads,
} from './collection.ts'
import { decoders } from './decoding.ts'
import { createEpochReader } from './epochs.ts'
import { contactGiven, contactPeer, contactRegistered, isDiscovered } from './rounds.ts'
import { createChanges, createTaskGroup } from './signals.ts'
import { readCachedRegistries } from './cached-registries.ts'
import { readClocks } from './clocks.ts'
import { readIngressCounts } from './ingress-counts.ts'
import { readLostRegistryCodecs } from './lost-registry.ts'
import { completeMetrics } from './metrics.ts'
import { readNames } from './names.ts'
import { findOutOfReach } from './out-of-reach.ts'
import { readEpoch, readLater, readStore } from './store.ts'
import { readVersionsAfter } from './versions-after.ts'
import { hasMetadataMovedOut } from './settings.ts'
import { readStoreHealth } from './store-health.ts'

/**
 * Reads a cluster in rounds. Round A reads everything from the given addresses. Round B reads the nodes that an answer names, as soon
 * as they are known. At the same time, the store is read, the epochs once a partition table is known, and what one admin node can
 * query from all others. Round C starts when all nodes have answered: it reads the versions in the store again, and whether
 * unreachable nodes are alive. Never rejects.
 */
export const collect = async (context: CollectContext): Promise<AllCollected> => {
  const { plan, signal, now } = context
  const startedAt = performance.now()
  const startedInstant = now().toISOString()
  const meter = createMeter()
  const changes = createChanges()
  const tasks = createTaskGroup()
  const store: StoreReads = {}
  const later = new Map<LaterKey, Stored<Versioned>>()
  const epochs = createEpochReader(tasks, (id) => readEpoch(collection, id, isStoreRead))

  const seenConfigurations = new Set<string>()
  const found: Collection['found'] = {
    nodesConfiguration: (configuration) => {
      const seen = `${configuration.clusterFingerprint} ${configuration.version}`
      if (context.singleAddress || signal.aborted || seenConfigurations.has(seen)) return
      seenConfigurations.add(seen)
      tasks.add(contactRegistered(collection, configuration))
    },
    unprovisionedPeer: (error) => tasks.add(contactPeer(collection, error)),
    partitionTable: (table) => {
      if (plan.epochs) epochs.want(table)
    },
  }
  const collection: Collection = {
    context,
    call: { signal, meter },
    largeCall: { signal, meter, lane: createLimiter(largeAtOnce) },
    contacts: new Map(),
    skipped: new Map(),
    changes,
    tasks,
    found,
    store,
  }
  const areKeysRead = () =>
    isDiscovered(collection) && plan.storeKeys.every((key) => store[storeNames[key]] !== undefined)
  /** All reads of the store have succeeded or failed. */
  const isStoreRead = () =>
    areKeysRead() &&
    [...collection.contacts.values()].every(
      ({ replies, identOnly }) =>
        identOnly || !plan.ofNodes.linearizableRead || replies.linearizableRead !== undefined,
    )
  const keep = <K extends keyof StoreReads>(key: K, read: Promise<NonNullable<StoreReads[K]>>) => {
    tasks.add(
      read.then((value) => {
        store[key] = value
        if (key === 'nodesConfiguration')
          report(bodyOfReply(store.nodesConfiguration?.reply), found.nodesConfiguration)
        if (key === 'partitionTable') report(bodyOfReply(store.partitionTable?.reply), found.partitionTable)
        changes.notify()
      }),
    )
  }

  signal.addEventListener('abort', changes.notify, { once: true })
  contactGiven(collection)
  for (const key of plan.storeKeys) {
    if (key === 'nodes_config')
      keep('nodesConfiguration', readStore(collection, key, decoders.nodesConfiguration))
    if (key === 'partition_table') keep('partitionTable', readStore(collection, key, decoders.partitionTable))
    if (key === 'bifrost_config') keep('logs', readStore(collection, key, decoders.logs))
  }
  for (const key of plan.laterKeys)
    tasks.add(readLater(collection, key, isStoreRead).then((value) => void later.set(key, value)))
  let isOver = false
  // An admin node waits three seconds for a node that hangs. This must not begin only after the same node has timed out here.
  const queried = changes
    .until(() => isOver || (areKeysRead() && answeringAdmins(collection).length > 0) || undefined)
    .then(() => {
      const [admin] = answeringAdmins(collection)
      if (admin !== undefined) context.onAdmin?.(admin)
      return readThroughAdmin(collection)
    })
  await tasks.settled()
  isOver = true
  changes.notify()
  await readNames(collection)
  const membership = mapContactsToNodes({
    contacts: [...collection.contacts.values()],
    nodesConfiguration: store.nodesConfiguration,
  })
  const movedOut = hasMetadataMovedOut(collection, membership)
  const memberContacts = membership.members.flatMap(({ contact }) => contact ?? [])
  const [versionsAfter, throughAdmin, outOfReach, ingressCounts, storeHealth] = await Promise.all([
    plan.versionsAfter
      ? readVersionsAfter(collection, membership.own, {
          nodes_config: membership.stored,
          partition_table: store.partitionTable,
          bifrost_config: store.logs,
          schema_registry: later.get('schema_registry'),
        })
      : undefined,
    queried,
    findOutOfReach(collection, membership),
    readIngressCounts(collection, membership),
    movedOut.then((hasMovedOut) => readStoreHealth(collection, membership, hasMovedOut)),
    movedOut.then((hasMovedOut) => completeMetrics(collection, membership, hasMovedOut)),
    plan.wants(facts.clock) && readClocks(collection, memberContacts),
  ])
  const lostRegistryCodecs =
    versionsAfter !== undefined && plan.wants(facts.lostRegistryCodecs)
      ? await readLostRegistryCodecs(collection, membership.own, versionsAfter.reply)
      : []
  if (plan.wants(facts.cachedRegistry)) await readCachedRegistries(collection, memberContacts)
  signal.removeEventListener('abort', changes.notify)

  return {
    plan,
    startedAt: startedInstant,
    endedAt: now().toISOString(),
    addresses: context.addresses,
    singleAddress: context.singleAddress,
    contacts: [...collection.contacts.values()],
    skipped: collection.skipped,
    outOfReach,
    nodesConfiguration: store.nodesConfiguration,
    partitionTable: store.partitionTable,
    logs: store.logs,
    later,
    epochs: epochs.reads,
    versionsAfter,
    lostRegistryCodecs,
    throughAdmin,
    storeHealth,
    ingressCounts,
    hasMovedOut: await movedOut,
    cost: meter.cost(performance.now() - startedAt),
  }
}

/** With 200 nodes, each can return 17 MB of logs. */
const largeAtOnce = 16

const storeNames = {
  nodes_config: 'nodesConfiguration',
  partition_table: 'partitionTable',
  bifrost_config: 'logs',
} as const

const report = <T>(value: T | undefined, tell: (value: T) => void): void => {
  if (value !== undefined) tell(value)
}
