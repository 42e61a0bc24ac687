import { createHash } from 'node:crypto'
import type { MetadataValue } from '@restate-preflight/core/model'
import { createDecoders } from '@restate-preflight/wire'
import { fitsInMemory } from '../memory.ts'
import { unpack } from './unpack.ts'

/** Caches and store use the same digest, so that equal values can be recognized. */
const fresh = createDecoders({
  digest: (canonical) => createHash('sha256').update(canonical).digest('hex'),
  fitsInMemory,
  unpack,
})

/** The caches and the store usually contain the same bytes, which are decoded only once. */
const remembering = <T>(decode: (bytes: Uint8Array) => T): ((bytes: Uint8Array) => T) => {
  const recent: { readonly bytes: Uint8Array; readonly value: T }[] = []
  return (bytes) => {
    const known = recent.find((entry) => Buffer.compare(entry.bytes, bytes) === 0)
    if (known !== undefined) return known.value
    const value = decode(bytes)
    recent.unshift({ bytes, value })
    if (recent.length > rememberedValues) recent.pop()
    return value
  }
}

/** Maximum number of values for each kind. More different values are rare, and large ones should not stay in memory. */
const rememberedValues = 4

export const decoders = {
  nodesConfiguration: remembering(fresh.nodesConfiguration),
  partitionTable: remembering(fresh.partitionTable),
  logs: remembering(fresh.logs),
  epochMetadata: fresh.epochMetadata,
  schemaVersion: fresh.schemaVersion,
  ruleBook: fresh.ruleBook,
}

/** The decoded value, or undefined if it is absent, damaged, or the placeholder (version 0) of an empty cache. */
export const bodyOf = <T extends { readonly version: number }>(
  value: MetadataValue<T> | null | undefined,
): T | undefined => (value?.body.ok === true && value.body.value.version > 0 ? value.body.value : undefined)
