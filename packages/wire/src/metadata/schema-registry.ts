import { codecs, type NotUnpacked, type Undecoded } from '@restate-preflight/core/model'
import { type BilrostMessage, decodeBilrost } from './bilrost.ts'
import { openPayload } from './envelope.ts'
import { type Open, openFlexbuffers } from './open-value.ts'
import { findFrameDamage } from './zstd-frame.ts'

/** The content of a Zstandard frame, or why it is not available. */
export type Unpacked =
  | { readonly status: 'unpacked'; readonly bytes: Uint8Array }
  | { readonly status: 'damaged'; readonly reason: string }
  | { readonly status: NotUnpacked }

/** Decompresses one complete Zstandard frame. Must not throw. */
export type Unpack = (frame: Uint8Array) => Unpacked

/**
 * Opens `schema_registry` in either of its codecs. The tree of a compressed registry has only its version: secrets are recognized by the
 * names of their fields, which bilrost does not store.
 */
export const openSchemaRegistry =
  (unpack: Unpack = () => ({ status: 'unsupported' })): Open =>
  (bytes, fits) => {
    if (bytes[0] !== codecs.zstdBilrost) return openFlexbuffers(bytes, fits)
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

    const decoded = decodeBilrost(content.bytes, registryMessage, fits)
    if (!decoded.ok) return failAt(offset, `${decoded.reason} (byte ${decoded.offset} after unpacking)`)
    // Bilrost omits a field that is zero.
    const version = decoded.value.get('version') ?? 0
    return { ok: true, tree: new Map([['version', version]]), offsetOf: () => offset }
  }

const registryMessage: BilrostMessage = new Map([[1, { name: 'version', type: 'unsigned' }]])

const failAt = (offset: number, reason: string): Undecoded => ({
  ok: false,
  failure: { offset, path: '$', reason },
})
