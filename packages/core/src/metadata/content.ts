import type { MetadataDigest } from '../facts/facts.ts'
import type { TypedMetadata } from '../facts/earlier-run-facts.ts'
import type { Instant, Json } from '../model/index.ts'
import { findLatest } from '../model/instant.ts'
import { isRecord } from '../words/unknown-values.ts'

/** A decoded metadata value by kind. `plain` is a value without a typed decoder, as a tree. */
export type MetadataObject = TypedMetadata | PlainMetadata

/** A value without a typed decoder. */
export interface PlainMetadata {
  readonly kind: 'plain'
  readonly value: Json
  /** The value with its secrets, for comparisons. Missing if none can be hidden. It is a function, so that no report can contain it. */
  readonly reveal?: () => Json
}

/** The properties of a metadata value without its body. */
export interface MetadataSummary extends Omit<MetadataDigest, 'refusal' | 'order'> {
  readonly codecName: string | null
  /** Time of the last change, from the value itself; null if it does not contain one. */
  readonly modifiedAt: Instant | null
}

/** A metadata value from one source, with its body. */
export interface MetadataContent extends MetadataSummary {
  /** Null if the bytes cannot be decoded, or if only their version is. */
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
      return findLatest([current.modifiedAt, next?.modifiedAt].flatMap((at) => at ?? [])) ?? null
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
