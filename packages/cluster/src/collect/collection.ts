import type { ErrorRecord } from '@restate-preflight/core'
import type { Logs, MetadataValue, NodesConfiguration, PartitionTable } from '@restate-preflight/core/model'
import type { LargeValues } from '@restate-preflight/core/host'
import type { Address } from '../address.ts'
import type { Reply } from '../transport/reply.ts'
import type { CallContext, Session } from '../transport/session.ts'
import type { Contact } from './contact.ts'
import { bodyOf } from './decoding.ts'
import type { RequestPlan } from './plan.ts'
import type { StoreRead } from './read-through-any.ts'
import type { ChangeNotifier, TaskGroup } from './signals.ts'

/** The input of a collection. */
export interface CollectContext {
  readonly addresses: readonly Address[]
  /** Those of `addresses` that only lead to nodes which are read through other addresses. */
  readonly sharedNames?: ReadonlySet<string>
  readonly singleAddress: boolean
  readonly plan: RequestPlan
  readonly largeValues?: LargeValues | undefined
  readonly signal: AbortSignal
  readonly now: () => Date
  readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>
  readonly session: (address: Address) => Session
  /** Called when the keys of the store were read, with the first admin node that has answered. */
  readonly onAdmin?: ((admin: Contact) => void) | undefined
  /** The error of a node to skip, by node key or address; undefined for all others. */
  readonly skipped: (key: string) => ErrorRecord | undefined
}

/** The shared state of a collection. */
export interface Collection {
  readonly context: CollectContext
  readonly call: CallContext
  /** For large replies. Limits their number, so that small replies are not delayed and memory usage stays low. */
  readonly largeCall: CallContext
  /** In the order of contact, given addresses first. */
  readonly contacts: Map<string, Contact>
  readonly skipped: Map<string, ErrorRecord>
  /** Notified after each reply. */
  readonly changes: ChangeNotifier
  readonly tasks: TaskGroup
  /** What was read from the metadata store so far. */
  readonly store: StoreReads
  /** Called when nodes_config or a partition table was read from a cache or the store. */
  readonly found: {
    nodesConfiguration(value: NodesConfiguration): void
    partitionTable(value: PartitionTable): void
    /** Called for the metadata server that a node asked and that is not provisioned. */
    readonly unprovisionedPeer: (error: ErrorRecord) => void
  }
}

/** A value of the metadata store; null if the key does not exist. */
export type Stored<T> = StoreRead<MetadataValue<T> | null>

/** Reads that have ended, with a value or an error. */
export interface StoreReads {
  nodesConfiguration?: Stored<NodesConfiguration>
  partitionTable?: Stored<PartitionTable>
  logs?: Stored<Logs>
}

/** The decoded metadata value of a reply; undefined if it has no usable value. */
export const bodyOfReply = <T extends { readonly version: number }>(
  reply: Reply<MetadataValue<T> | null> | undefined,
): T | undefined => (reply?.ok === true ? bodyOf(reply.value) : undefined)
