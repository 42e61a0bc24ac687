/** The digits in the IDs of Restate. */
export const base62Digits = '0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ'

/** A big-endian number as a part of an ID. Restate reverses its bytes before it encodes them (`crates/types/src/base62_util.rs`). */
export const toBase62 = (bytes: Uint8Array, length: number): string => {
  let text = ''
  for (let rest = bytes.reduceRight((sum, byte) => (sum << 8n) | BigInt(byte), 0n); rest > 0n; rest /= 62n)
    text = base62Digits.charAt(Number(rest % 62n)) + text
  return text.padStart(length, '0')
}
