import type { Journal } from '@restate-preflight/core/host'
import { base62Digits } from '@restate-preflight/wire'

/** What the seed of a call depends on. */
export interface SeedInput {
  readonly id: string
  readonly created_at: string
  readonly created_using_restate_version?: string
  readonly restarted_from?: string
}

/**
 * The seeds that Restate may have given to a call. Up to 1.7 it hashes the ID, unless an experimental option is set. Since 1.8 it mixes
 * the ID with the time of creation, and a call that is restarted with a part of its journal inherits the seed.
 */
export const seedsOf = (call: SeedInput, stored: ReadonlyMap<string, SeedInput>): Journal['seeds'] => {
  const chain = new Set([call])
  for (const { restarted_from: id = '' } of chain) {
    const origin = stored.get(id)
    if (origin !== undefined) chain.add(origin)
  }
  const hashed = [hashOf(idBytes(call.id))]
  const mixed = [...chain].map(({ id, created_at }) => mixOf(idBytes(id), BigInt(Date.parse(created_at))))
  if (/^1\.[0-7]\./.test(call.created_using_restate_version ?? ''))
    return { likely: hashed, unlikely: mixed, isComplete: true }
  const isComplete = [...chain].every(({ restarted_from: id }) => id === undefined || stored.has(id))
  return { likely: mixed, unlikely: hashed, isComplete }
}

export const idPattern = /^inv_1([0-9a-zA-Z]{11})([0-9a-zA-Z]{22})$/

/** The 24 bytes of an invocation ID, from which SDKs derive the IDs of awakeables. */
export const idBytes = (id: string): Buffer => {
  const [, key = '', unique = ''] = idPattern.exec(id) ?? []
  return Buffer.concat([bytesOf(key, 8), bytesOf(unique, 16)])
}

const bytesOf = (digits: string, length: number): Uint8Array => {
  const value = digits.split('').reduce((sum, digit) => sum * 62n + BigInt(base62Digits.indexOf(digit)), 0n)
  return Uint8Array.from({ length }, (_, index) => Number((value >> BigInt(8 * index)) & 255n))
}

const u64 = (value: bigint): bigint => BigInt.asUintN(64, value)

const rotate = (value: bigint, bits: bigint): bigint => u64(value << bits) | (value >> (64n - bits))

/** The finalizer of SplitMix64. */
const mixOf = (id: Buffer, createdMs: bigint): bigint => {
  const input = id.readBigUInt64BE(8) ^ rotate(id.readBigUInt64BE(16), 21n) ^ rotate(createdMs, 43n)
  const first = u64((input ^ (input >> 30n)) * 0xbf58476d1ce4e5b9n)
  const second = u64((first ^ (first >> 27n)) * 0x94d049bb133111ebn)
  return second ^ (second >> 31n)
}

type SipState = readonly [bigint, bigint, bigint, bigint]

/** Rust's default hash of the 24 bytes: SipHash-1-3 with a zero key, of their length and then the bytes. Node.js does not offer it. */
const hashOf = (id: Buffer): bigint => {
  const words = [24n, ...[0, 8, 16].map((at) => id.readBigUInt64LE(at)), 32n << 56n]
  const [a, b, c, d] = words.reduce<SipState>(
    ([v0, v1, v2, v3], word) => {
      const [first, ...others] = sipRound([v0, v1, v2, v3 ^ word])
      return [first ^ word, ...others]
    },
    [0x736f6d6570736575n, 0x646f72616e646f6dn, 0x6c7967656e657261n, 0x7465646279746573n],
  )
  return sipRound(sipRound(sipRound([a, b, c ^ 0xffn, d]))).reduce((all, part) => all ^ part)
}

const sipRound = ([v0, v1, v2, v3]: SipState): SipState => {
  const [left, right] = [u64(v0 + v1), u64(v2 + v3)]
  const [b, d] = [rotate(v1, 13n) ^ left, rotate(v3, 16n) ^ right]
  const [a, c] = [u64(rotate(left, 32n) + d), u64(right + b)]
  return [a, rotate(b, 17n) ^ c, rotate(c, 32n), rotate(d, 21n) ^ a]
}
