/** The metadata keys that every provisioned cluster has (`types/src/metadata_store.rs`). */
export const metadataKeys = ['nodes_config', 'partition_table', 'bifrost_config'] as const
/** One of `metadataKeys`. */
export type MetadataKey = (typeof metadataKeys)[number]

/** Keys that are created with their first use, that is, with the first deployment and the first limit. Rules exist since 1.7. */
export type LaterKey = 'schema_registry' | 'rule_book'

/** The key of a partition's epoch metadata. */
export const epochKey = (partitionId: number): string => `pp_epoch_${partitionId}`

/** The codec bytes of Restate (`crates/platform/src/storage.rs`). 4 is no longer used. */
export const codecs = {
  protobuf: 1,
  flexbuffers: 2,
  lengthPrefixedRaw: 3,
  json: 5,
  bilrost: 6,
  custom: 7,
  zstdBilrost: 8,
} as const

/** The encoding of a stored value, according to the first byte of its envelope. */
export type CodecName = keyof typeof codecs

const codecNames: ReadonlyMap<number, CodecName> = new Map(
  (Object.keys(codecs) as CodecName[]).map((name) => [codecs[name], name]),
)

/** The name of a codec byte; null if it is unknown. */
export const codecName = (codec: number): CodecName | null => codecNames.get(codec) ?? null

/** Why a value that may be intact was not decoded: it exceeds the memory or another limit of this process, or a saved snapshot was taken without Zstandard. */
export type NotUnpacked = 'unsupported' | 'too-large'

/** Why bytes could not be decoded. */
export interface DecodeFailure {
  /** Offset in the stored bytes, including the envelope, where decoding stopped. */
  readonly offset: number
  /** The location in the value, for example `$.nodes[2][1].Node.address`; `$` is the root. */
  readonly path: string
  readonly reason: string
}

/** A decoded value, or the reason why it could not be decoded. */
export type Decoded<T> =
  | {
      readonly ok: true
      readonly value: T
      /** Paths of unknown fields, with array indexes as `[]`. */
      readonly unknownFields: readonly string[]
      /** SHA-256 (hex) of the canonical form. It does not depend on the order of maps, or on unknown fields. Empty if the value cannot be compared. */
      readonly digest: string
      /** Why the known versions of Restate cannot decode the value. */
      readonly refusal?: DecodeFailure
      /** The IDs of the nodes or logs in their stored order. */
      readonly order?: readonly number[]
    }
  | Undecoded

/** The result for a value that was not decoded. */
export interface Undecoded {
  readonly ok: false
  readonly failure: DecodeFailure
  /** Set if the failure is a limit of the reader, and not damage. */
  readonly notUnpacked?: NotUnpacked
}

/** A metadata value from one source. */
export interface MetadataValue<T> {
  /**
   * The version in the envelope. A cache has no envelope, so there it is the version in the body, or null if it cannot be decoded.
   */
  readonly version: number | null
  readonly bytes: number
  /** The codec byte, as in `codecs`; null for an empty value. */
  readonly codec: number | null
  readonly body: Decoded<T>
}

/** The ID of the partition in the key of its epoch; null for any other key. */
export const parseEpochKey = (key: string): string | null => /^pp_epoch_(\d+)$/.exec(key)?.[1] ?? null
