import { type ErrorRecord, errorRecord, type Fact, type StoredVersions } from '@restate-preflight/core'
import type {
  EpochMetadata,
  IngressCounts,
  LaterKey,
  Logs,
  MetadataValue,
  NodesConfiguration,
  PartitionTable,
  StoreHealth,
} from '@restate-preflight/core/model'
import type { SnapshotCost } from '@restate-preflight/core/host'
import type { Address } from '../address.ts'
import { unavailable } from '../transport/fact-of-reply.ts'
import type { Contact } from './contact.ts'
import type { RequestPlan } from './plan.ts'
import type { StoreRead } from './read-through-any.ts'

/** The raw results of a collection. */
export interface Collected {
  readonly plan: RequestPlan
  readonly startedAt: string
  readonly endedAt: string
  readonly addresses: readonly Address[]
  readonly singleAddress: boolean
  /** In the order of contact, given addresses first. */
  readonly contacts: readonly Contact[]
  /** Addresses that were skipped, with their previous error. */
  readonly skipped: ReadonlyMap<string, ErrorRecord>
  /** Nodes that only this machine cannot reach, by key, with the error. */
  readonly outOfReach: ReadonlyMap<string, ErrorRecord>
  readonly nodesConfiguration: StoreRead<MetadataValue<NodesConfiguration> | null> | undefined
  readonly partitionTable: StoreRead<MetadataValue<PartitionTable> | null> | undefined
  readonly logs: StoreRead<MetadataValue<Logs> | null> | undefined
  /** Only the version and a digest of `schema_registry`, because it contains credentials. */
  readonly later: ReadonlyMap<LaterKey, StoreRead<MetadataValue<Versioned> | null>>
  readonly epochs: ReadonlyMap<number, StoreRead<MetadataValue<EpochMetadata> | null>>
  readonly versionsAfter: StoreRead<StoredVersions> | undefined
  readonly lostRegistryCodecs: readonly (number | null)[]
  readonly storeHealth: StoreHealth
  /** See `NodesConfiguration.hasMovedOut`. */
  readonly hasMovedOut: boolean
  /** By node key. */
  readonly ingressCounts: ReadonlyMap<string, IngressCounts>
  readonly cost: SnapshotCost
}

/** The metadata of a value without its body. */
export interface Versioned {
  readonly version: number
}

/** A fact for which no node could be asked. */
export const notRead = (what: string, collected: Collected, target: string | null = what): Fact<never> =>
  unavailable(
    errorRecord('RP6004', { target, message: `none of the nodes that answer could read ${what}` }),
    collected.startedAt,
    collected.endedAt,
  )
