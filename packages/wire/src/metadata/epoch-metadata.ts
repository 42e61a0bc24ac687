import { maskTexts } from '@restate-preflight/core/host'
import type { EpochMetadata, ReplicaSetConfiguration } from '@restate-preflight/core/model'
import { entries, list, record, text, type Read } from './cursor.ts'
import { describe } from './flex-value.ts'
import { policyJson } from './policy.ts'
import { generationalNodeId, replicationProperty, u32, u64, unixMillis } from './scalars.ts'

/** Metadata keys `pp_epoch_…` (`crates/types/src/epoch.rs`). */
export const epochMetadata: Read<EpochMetadata> = record((fields) => {
  const version = fields.required('version', u32)
  return {
    version,
    // Versions up to 1.3.2 used the version as epoch.
    epoch: fields.optional('epoch', u64) ?? String(version),
    leader: fields.optional('leader_metadata', leader),
    current: fields.optional('current', replicaSetConfiguration) ?? overwritten,
    next: fields.optional('next', replicaSetConfiguration),
    leadershipPolicy: fields.optional('leadership_policy', policyJson),
    placementPolicy: fields.optional('placement_policy', policyJson),
  }
})

const leader: Read<NonNullable<EpochMetadata['leader']>> = record((fields) => ({
  nodeId: fields.required('node_id', generationalNodeId),
  partitionId: fields.required('partition_id', u32),
}))

const replicaSetConfiguration: Read<ReplicaSetConfiguration> = record((fields) => {
  const context = fields.expected('context', entries(text)) ?? []
  return {
    version: fields.required('version', u32),
    replication: fields.expected('replication', replicationText),
    replicaSet: fields.required('replica_set', list(u32)),
    modifiedAt: fields.expected('modified_at', unixMillis),
    ...(context.length === 0 ? {} : { context: maskTexts(Object.fromEntries(context)) }),
  }
})

const replicationText: typeof replicationProperty = (value, cursor) => {
  if (typeof value !== 'string') cursor.noteRefusal(`expected text, found ${describe(value)}`)
  return replicationProperty(value, cursor)
}

/** The value that servers use for a missing configuration. */
const overwritten: ReplicaSetConfiguration = {
  version: 0,
  replication: null,
  replicaSet: [],
  modifiedAt: null,
}
