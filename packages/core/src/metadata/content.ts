import type { MetadataDigest } from '../facts/facts.ts'
import type {
  EpochMetadata,
  Instant,
  Json,
  Logs,
  NodesConfiguration,
  PartitionTable,
} from '../model/index.ts'
import { isRecord } from '../words/unknown-values.ts'

/** A decoded metadata value by kind. `plain` is a value without a typed decoder, as a tree. */
export type MetadataObject =
  | { readonly kind: 'nodes-configuration'; readonly value: NodesConfiguration }
  | { readonly kind: 'partition-table'; readonly value: PartitionTable }
  | { readonly kind: 'logs'; readonly value: Logs }
  | { readonly kind: 'epoch'; readonly value: EpochMetadata }
  | { readonly kind: 'plain'; readonly value: Json }

/** The properties of a metadata value without its body. */
export interface MetadataSummary extends MetadataDigest {
  readonly codecName: string | null
  /** Time of the last change, from the value itself; null if it does not contain one. */
  readonly modifiedAt: Instant | null
}

/** A metadata value from one source, with its body. */
export interface MetadataContent extends MetadataSummary {
  /** Null if the bytes cannot be decoded. */
  readonly object: MetadataObject | null
}

/** Time of the last change, if the value contains one. */
export const modifiedAtOf = (object: MetadataObject): Instant | null => {
  switch (object.kind) {
    case 'nodes-configuration':
    case 'logs':
      return object.value.modifiedAt
    case 'epoch': {
      const { current, next } = object.value
      return (
        [current.modifiedAt, next?.modifiedAt ?? null]
          .flatMap((at) => at ?? [])
          .sort()
          .at(-1) ?? null
      )
    }
    case 'partition-table':
    case 'plain':
      return null
  }
}

/** The version in a body; null if it has none. */
export const bodyVersionOf = ({ kind, value }: MetadataObject): number | null => {
  if (kind !== 'plain') return value.version
  const version = isRecord(value) ? value['version'] : null
  return typeof version === 'number' ? version : null
}
