import { codecs, type NotUnpacked, type Undecoded } from '@restate-preflight/core/model'
import { decodeBilrost } from './bilrost.ts'
import { openPayload } from './envelope.ts'
import { type Open, openFlexbuffers } from './open-value.ts'
import { convertOutline, outlineMessage, outlineSelection } from './registry-outline.ts'
import { findFrameDamage } from './zstd-frame.ts'

/** The content of a Zstandard frame, or why it is not available. */
export type Unpacked =
  | { readonly status: 'unpacked'; readonly bytes: Uint8Array }
  | { readonly status: 'damaged'; readonly reason: string }
  | { readonly status: NotUnpacked }

/** Decompresses one complete Zstandard frame. Must not throw. */
export type Unpack = (frame: Uint8Array) => Unpacked

/**
 * Opens `schema_registry` in either of its codecs. Of a compressed registry, the tree is always only the outline: secrets are recognized by the
 * names of their fields, which bilrost does not store.
 */
export const openSchemaRegistry =
  (part: 'whole' | 'outline', unpack: Unpack = () => ({ status: 'unsupported' })): Open =>
  (bytes, fits) => {
    if (bytes[0] !== codecs.zstdBilrost)
      return openFlexbuffers(bytes, fits, part === 'outline' ? outlineSelection : undefined)
    const envelope = openPayload(bytes, codecs.zstdBilrost)
    if (!envelope.ok) return envelope
    const { payload, offset } = envelope
    const damage = findFrameDamage(payload)
    if (damage !== null) return failAt(offset + damage.offset, damage.reason)

    const content = unpack(payload)
    if (content.status === 'damaged')
      return failAt(offset, `the Zstandard frame cannot be unpacked (${content.reason})`)
    if (content.status !== 'unpacked')
      return { ...failAt(offset, 'the value was not unpacked'), notUnpacked: content.status }

    const decoded = decodeBilrost(content.bytes, outlineMessage, fits)
    if (decoded.ok) return { ok: true, tree: convertOutline(decoded.value), offsetOf: () => offset }
    const failed = failAt(offset, `${decoded.reason} (byte ${decoded.offset} after unpacking)`)
    return decoded.isTooLarge ? { ...failed, notUnpacked: 'too-large' } : failed
  }

const failAt = (offset: number, reason: string): Undecoded => ({
  ok: false,
  failure: { offset, path: '$', reason },
})
