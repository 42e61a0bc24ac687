import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js'

/** The text of a file: UTF-8, or what its byte order mark says, as in the UTF-16 that Windows PowerShell writes. The mark is removed. */
export const decodeText = (bytes: Uint8Array): string => legacyHookDecode(bytes)
