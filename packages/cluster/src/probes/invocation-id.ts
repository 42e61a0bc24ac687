import { randomBytes } from 'node:crypto'

/** An invocation ID that belongs to the partition with this key. Its random part makes sure that no such invocation exists. */
export const invocationIdFor = (partitionKey: bigint, unique: Uint8Array = randomBytes(16)): string => {
  const key = Buffer.alloc(8)
  key.writeBigUInt64BE(partitionKey)
  return `inv_1${base62(key, 11)}${base62(unique, 22)}`
}

/** The digits in the IDs of Restate. */
export const base62Digits = '0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ'

/** Restate reverses the bytes of a number before it encodes them (`crates/types/src/base62_util.rs`). */
const base62 = (bytes: Uint8Array, length: number): string => {
  let text = ''
  for (let rest = BigInt(`0x${Buffer.from(bytes).reverse().toString('hex')}`); rest > 0n; rest /= 62n)
    text = base62Digits.charAt(Number(rest % 62n)) + text
  return text.padStart(length, '0')
}
