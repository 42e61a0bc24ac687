import type { DecodeFailure, Json, NotUnpacked } from '../model/index.ts'

/** A metadata value from one source without its body, for comparison. */
export interface MetadataDigest {
  /**
   * In the store, the version of the envelope. In a cache, the version in the body, or null if it cannot be decoded. An empty cache
   * has version 0.
   */
  readonly version: number | null
  /** The version in the body; null if it cannot be decoded. */
  readonly bodyVersion: number | null
  readonly bytes: number
  readonly codec: number | null
  /** SHA-256 of the canonical body; null if it cannot be decoded. For `schema_registry`, it covers deployments, services, revisions, handler names and subscription IDs. */
  readonly digest: string | null
  readonly failure: DecodeFailure | null
  readonly unknownFields: readonly string[]
  /** Why a value that may be intact was not decoded. `bodyVersion` then repeats `version`. */
  readonly notUnpacked?: NotUnpacked
  /** Why the known versions of Restate cannot decode a value that restate-preflight can. */
  readonly refusal?: DecodeFailure
  /** The IDs of the nodes or logs in their stored order, which a JSON patch refers to. */
  readonly order?: readonly number[]
}

/** What a finding shows of it as evidence. */
export const briefDigest = (value: MetadataDigest): Json => ({
  version: value.version,
  bytes: value.bytes,
  ...(value.failure === null ? {} : { failure: `${value.failure.path}: ${value.failure.reason}` }),
})
