import { getTextEncoding } from '@bufbuild/protobuf/wire'
import { codecs, type Undecoded } from '@restate-preflight/core/model'
import { decodeBilrost, type BilrostMessage } from './bilrost.ts'
import { formatFlexPath, Mismatch } from './cursor.ts'
import { openEnvelope, openPayload } from './envelope.ts'
import type { FitsInMemory } from './flex-budget.ts'
import type { DecodingStop } from './flex-bytes.ts'
import type { FlexPath, FlexValue } from './flex-value.ts'
import { decodeFlexbuffers, type FlexSelection, offsetOf } from './flexbuffers.ts'
import { parseJson } from './json.ts'

/** The content of a metadata value before it is typed. */
export type OpenedValue =
  | {
      readonly ok: true
      readonly tree: FlexValue
      /** The offset of a part of the tree, as precisely as the codec allows. */
      readonly offsetOf: (path: FlexPath) => number
    }
  | Undecoded

/** Reads the bytes of a key. */
export type Open = (bytes: Uint8Array, fits?: FitsInMemory) => OpenedValue

/** Only flexbuffers, which most keys use. */
export const openFlexbuffers = (
  bytes: Uint8Array,
  fits?: FitsInMemory,
  selection?: FlexSelection,
): OpenedValue => {
  const envelope = openEnvelope(bytes)
  if (!envelope.ok) return envelope
  const { payload, offset } = envelope
  const decoded = decodeFlexbuffers(payload, fits, selection)
  if (!decoded.ok) return locateStop(decoded, offset)
  return { ok: true, tree: decoded.value, offsetOf: (path) => offset + offsetOf(payload, path) }
}

/** Only bilrost. The message defines the names of the fields. */
export const openBilrost =
  (message: BilrostMessage): Open =>
  (bytes, fits) => {
    const envelope = openPayload(bytes, codecs.bilrost)
    if (!envelope.ok) return envelope
    const { payload, offset } = envelope
    const decoded = decodeBilrost(payload, message, fits)
    if (!decoded.ok) return locateStop(decoded, offset)
    return { ok: true, tree: decoded.value, offsetOf: () => offset }
  }

/** With any codec, for unknown keys. */
export const openAny: Open = (bytes, fits) => {
  switch (bytes[0]) {
    case codecs.bilrost:
      return openBilrost(new Map())(bytes, fits)
    case codecs.json:
      return openJson(bytes)
    case codecs.lengthPrefixedRaw: {
      const envelope = openPayload(bytes, codecs.lengthPrefixedRaw)
      return envelope.ok
        ? { ok: true, tree: envelope.payload.slice(), offsetOf: () => envelope.offset }
        : envelope
    }
    case codecs.protobuf:
      return failure(0, [], 'unsupported codec 1 (protobuf)')
    case codecs.custom:
      return failure(0, [], 'unsupported codec 7 (custom)')
    case codecs.zstdBilrost:
      return failure(0, [], 'unsupported codec 8 (zstdBilrost)')
    default:
      // Flexbuffers, or the reason why the value is invalid.
      return openFlexbuffers(bytes, fits)
  }
}

const openJson: Open = (bytes) => {
  const envelope = openPayload(bytes, codecs.json)
  if (!envelope.ok) return envelope
  const { payload, offset } = envelope
  try {
    return {
      ok: true,
      tree: parseJson(getTextEncoding().decodeUtf8(payload, true)),
      offsetOf: () => offset,
    }
  } catch (error) {
    return failure(offset, [], error instanceof Mismatch ? error.message : 'text is not UTF-8')
  }
}

const locateStop = ({ offset, path, reason, isTooLarge }: DecodingStop, start: number): Undecoded => ({
  ...failure(start + offset, path, reason),
  ...(isTooLarge && { notUnpacked: 'too-large' }),
})

const failure = (offset: number, path: FlexPath, reason: string): Undecoded => ({
  ok: false,
  failure: { offset, path: formatFlexPath(path, 'exact'), reason },
})
