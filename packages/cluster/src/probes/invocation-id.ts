import { randomBytes } from 'node:crypto'
import { toBase62 } from '@restate-preflight/wire'

/** An invocation ID that belongs to the partition with this key. Its random part makes sure that no such invocation exists. */
export const invocationIdFor = (partitionKey: bigint, unique: Uint8Array = randomBytes(16)): string => {
  const key = Buffer.alloc(8)
  key.writeBigUInt64BE(partitionKey)
  return `inv_1${toBase62(key, 11)}${toBase62(unique, 22)}`
}
