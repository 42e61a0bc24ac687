import { facts, type Snapshot, valueOf, valuesOf } from '@restate-preflight/core'
import { codecName, epochKey } from '@restate-preflight/core/model'
import {
  bodyVersionOf,
  factOf,
  laterKeys,
  type MetadataContent,
  type MetadataObject,
  modifiedAtOf,
} from '@restate-preflight/core/host'
import type { MetadataContents } from './diff.ts'

/** The stored metadata in a saved snapshot, by key. Keys that were not captured are missing. */
export const contentsOfSnapshot = (snapshot: Snapshot): MetadataContents => {
  const nodes = factOf(snapshot, facts.nodesConfiguration)
  const table = factOf(snapshot, facts.partitionTable)
  const logs = factOf(snapshot, facts.logs)
  const content = (key: string, object: MetadataObject) => contentIn(snapshot, key, object)
  return new Map<string, MetadataContent | null>([
    ...(nodes.status === 'collected'
      ? [
          [
            'nodes_config',
            content('nodes_config', { kind: 'nodes-configuration', value: nodes.value }),
          ] as const,
        ]
      : []),
    ...(table.status === 'collected'
      ? [
          [
            'partition_table',
            content('partition_table', { kind: 'partition-table', value: table.value }),
          ] as const,
        ]
      : []),
    ...(logs.status === 'collected'
      ? [['bifrost_config', content('bifrost_config', { kind: 'logs', value: logs.value })] as const]
      : []),
    // Their bodies can contain secrets, so a snapshot has only their versions and sizes. Earlier releases computed their digests differently.
    ...laterKeys.flatMap((key) => {
      const stored = valueOf(snapshot, facts.stored, key)
      if (stored === undefined) return []
      const name = stored?.codec == null ? null : codecName(stored.codec)
      return [
        [
          key,
          stored && { ...stored, codecName: name, digest: null, modifiedAt: null, object: null },
        ] as const,
      ]
    }),
    ...[...valuesOf(snapshot, facts.epoch)].map(([partition, epoch]) => {
      const key = epochKey(Number(partition))
      return [key, epoch === null ? null : content(key, { kind: 'epoch', value: epoch })] as const
    }),
  ])
}

/** The body is already decoded. The envelope is known only if the snapshot includes it. */
const contentIn = (snapshot: Snapshot, key: string, object: MetadataObject): MetadataContent => {
  const stored = factOf(snapshot, facts.stored, key)
  const envelope = stored.status === 'collected' ? stored.value : null
  const bodyVersion = bodyVersionOf(object)
  return {
    version: envelope?.version ?? bodyVersion,
    bodyVersion,
    bytes: envelope?.bytes ?? 0,
    codec: envelope?.codec ?? 2,
    codecName: 'flexbuffers',
    modifiedAt: modifiedAtOf(object),
    unknownFields: envelope?.unknownFields ?? [],
    digest: envelope?.digest ?? null,
    failure: null,
    object,
  }
}
