import { derived } from '../facts/derived.ts'
import { parseByteSize } from '../input/byte-size.ts'
import type { NodeSettings } from '../model/index.ts'

/**
 * The size in bytes from which nodes reject a metadata value. Any node can write the next value, so the lowest limit counts. Null if no node
 * reports one; nodes do so since Restate 1.7.1.
 */
export const metadataSizeLimit = (settings: Iterable<NodeSettings>): number | null => {
  const limits = [...settings].map(limitOf).filter((limit) => limit != null)
  return limits.length === 0 ? null : Math.min(...limits)
}

/** Cached, because each metadata key is compared with the limits of all nodes. */
const limitOf = derived((own: NodeSettings) => parseByteSize(own['metadata-client.message-size-limit'] ?? ''))
