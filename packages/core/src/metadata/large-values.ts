import type { MetadataValue, U64 } from '../model/index.ts'

/** Metadata values by key, which are only downloaded again when their version or their cluster has changed. */
export type LargeValues = Map<string, { readonly fingerprint: U64; readonly value: MetadataValue<unknown> }>
