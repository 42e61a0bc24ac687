import { createReadStream } from 'node:fs'
import { buffer } from 'node:stream/consumers'
import { decodeText } from '@restate-preflight/core/text'

/**
 * The text of a file or pipe in UTF-8 or UTF-16, without a byte order mark; null if it has more than `maxBytes`.
 * @throws Error of the file system.
 */
export const readText = async (path: string, maxBytes: number): Promise<string | null> => {
  const bytes = await buffer(createReadStream(path, { end: maxBytes }))
  return bytes.length > maxBytes ? null : decodeText(bytes)
}
