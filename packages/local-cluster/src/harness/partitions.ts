const mask = (1n << 64n) - 1n
/** The 8-byte words at offset 24, 32, 40 and 48 of the default secret of XXH3. */
const secret = [0x1f67b3b7a4a44072n, 0x78e5c0cc4ee679cbn, 0x2172ffcc7dd05a82n, 0x8e2443f7744608b8n] as const

/**
 * The hash that Restate uses to find the partition of a key: XXH3 (64 bits) of its bytes and the byte 0xff, which Rust adds to each
 * text. Supports only keys of 8 to 15 bytes, which use the simplest case of XXH3.
 */
export const partitionKeyOf = (key: string): bigint => {
  const bytes = Buffer.concat([Buffer.from(key), Buffer.of(0xff)])
  if (bytes.length < 9 || bytes.length > 16) throw new RangeError(`invalid key "${key}". Use 8 to 15 bytes.`)
  const low = bytes.readBigUInt64LE(0) ^ secret[0] ^ secret[1]
  const high = bytes.readBigUInt64LE(bytes.length - 8) ^ secret[2] ^ secret[3]
  const product = low * high
  const sum = BigInt(bytes.length) + swapped(low) + high + ((product & mask) ^ (product >> 64n))
  const mixed = (((sum & mask) ^ ((sum & mask) >> 37n)) * 0x165667919e3779f9n) & mask
  return mixed ^ (mixed >> 32n)
}

const swapped = (word: bigint): bigint => {
  const bytes = Buffer.alloc(8)
  bytes.writeBigUInt64LE(word)
  return bytes.readBigUInt64BE()
}

/** Each partition has an equal part of the hash range. */
export const partitionOf = (key: string, partitions: number): number =>
  Number((partitionKeyOf(key) * BigInt(partitions)) >> 64n)

/** A key in this partition. The prefix needs 6 to 10 characters. */
export const findKeyIn = (partition: number, partitions: number, prefix: string): string => {
  for (let index = 0; ; index++)
    if (partitionOf(`${prefix}-${index}`, partitions) === partition) return `${prefix}-${index}`
}
