import { codecName, codecs, type Undecoded } from '@restate-preflight/core/model'

/** By default, servers reject messages of more than 32 MiB. */
const maxBytes = 64 << 20

/** The content of a metadata value, and its offset. */
export type Envelope =
  { readonly ok: true; readonly payload: Uint8Array; readonly offset: number } | Undecoded

/** Reads the envelope of a metadata value that must be a flexbuffer. */
export const openEnvelope = (bytes: Uint8Array): Envelope => openPayload(bytes, codecs.flexbuffers)

/** Reads the envelope of a metadata value: a codec byte, and for flexbuffers and raw bytes a little-endian 32-bit length. */
export const openPayload = (bytes: Uint8Array, expected: number): Envelope => {
  const codec = bytes[0]
  if (codec === undefined) return failure(0, 'the value is empty')
  if (bytes.length > maxBytes)
    return { ...failure(0, `${bytes.length} bytes are more than ${maxBytes}`), notUnpacked: 'too-large' }
  if (codec !== expected) {
    const name = codecName(codec)
    return failure(
      0,
      name === null
        ? `there is no codec ${codec}`
        : `the codec is ${codec} (${name}) instead of ${expected} (${codecName(expected)})`,
    )
  }
  if (codec !== codecs.flexbuffers && codec !== codecs.lengthPrefixedRaw) {
    return { ok: true, payload: bytes.subarray(1), offset: 1 }
  }
  if (bytes.length < 5) return failure(bytes.length, 'ends within the length')
  const length = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getUint32(1, true)
  if (length !== bytes.length - 5) {
    return failure(1, `announces ${length} bytes, but ${bytes.length - 5} follow`)
  }
  return { ok: true, payload: bytes.subarray(5), offset: 5 }
}

const failure = (offset: number, reason: string): Undecoded => ({
  ok: false,
  failure: { offset, path: '$', reason },
})
