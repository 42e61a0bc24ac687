import { getBOMEncoding, legacyHookDecode } from '@exodus/bytes/encoding-lite.js'

/** The text of a file: UTF-8, or what its byte order mark says, as in the UTF-16 that Windows PowerShell writes. The mark is removed. */
export const decodeText = (bytes: Uint8Array): string => legacyHookDecode(bytes)

/**
 * The same for a text that will be written back, in which no byte may be replaced.
 * @throws TypeError if the bytes are not valid in that encoding.
 */
export const decodeStrictly = (bytes: Uint8Array): string =>
  new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal: true }).decode(bytes)
