/**
 * The protocol of Restate nodes: `rpcs` describes the calls, `to…` converts answers to the core model, and
 * `createDecoders` decodes metadata values.
 * @packageDocumentation
 */
export { rpcs, type ResponseOf, type Rpc, type RpcEffect } from './rpc.ts'
export { queryColumns, type QueryLimits, queryLimits, type QueryName, queries } from './query/queries.ts'
export { decodeRows } from './query/decode-rows.ts'

export { DetailedRunMode, NodeState, ReplayStatus, RunMode } from './gen/restate/cluster.ts'
export {
  AdminStatus,
  LogServerStatus,
  MetadataKind,
  MetadataServerStatus,
  NodeStatus,
  WorkerStatus,
} from './gen/restate/common.ts'

export { toClusterStateView } from './views/cluster-state.ts'
export { toGossipView } from './views/gossip.ts'
export { toIdent } from './views/ident.ts'
export { toMetadataServerView } from './views/metadata-server.ts'
export { toNodeSettings, toRawSettings } from './views/settings.ts'

export {
  createDecoders,
  type Decode,
  type DecodedValue,
  type SchemaVersion,
  type Decoders,
} from './metadata/decoders.ts'
export { decodeMetadataValue } from './metadata/decode-metadata-value.ts'
export { toRestatectlJson } from './metadata/restatectl-json.ts'
export { codecName } from '@restate-preflight/core/model'
export { base62Digits, toBase62 } from './metadata/base62.ts'
export type { Unpack, Unpacked } from './metadata/schema-registry.ts'
export { toCachedValue, toMetadataValue } from './metadata/metadata-value.ts'
export type { VersionedValue } from './gen/restate/metadata.ts'
export { envelopeFields } from './metadata/inspect.ts'

export { serviceMessages } from './service-messages.ts'
