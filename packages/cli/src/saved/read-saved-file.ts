import { createReadStream, statSync } from 'node:fs'
import { buffer } from 'node:stream/consumers'
import { gunzipSync } from 'node:zlib'
import { findMemoryAllowance, fitsInMemory, tooLargeForMemory } from '@restate-preflight/cluster/memory'
import { type FileLimits, checkJsonLimits, mebibyte, pastLimit } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { codeOf, fileProblem, messageOf } from '@restate-preflight/core/host'
import { decodeText } from '@restate-preflight/core/text'

/** A string of Node.js has at most 512 MiB. */
const savedLimits: FileLimits = {
  kind: 'a snapshot or report',
  bytes: 500 * mebibyte,
  values: 30_000_000,
}

/** JSON takes at least this many times its size in memory while it is parsed. */
const memoryPerByte = 3

/**
 * Reads the JSON text of a snapshot, capture or report. It may be compressed with gzip, and may be UTF-16.
 * @throws PreflightError RP1201, RP1202 if it cannot be decompressed, RP1026 if it exceeds a limit.
 */
export const readSavedFile = async (file: string, limits: FileLimits = savedLimits): Promise<string> => {
  const maxBytes = Math.min(limits.bytes, Math.floor(findMemoryAllowance() / memoryPerByte))
  const bytes = await readUnpacked(file, maxBytes)
  if (bytes === null && (maxBytes === limits.bytes || statSync(file).size > limits.bytes))
    throw pastLimit(file, limits, limits.bytes / mebibyte, 'MiB unpacked')
  const text = bytes && decodeText(bytes)
  if (text !== null && fitsInMemory(checkJsonLimits(text, file, limits))) return text
  throw new PreflightError('RP1026', `${file} is ${tooLargeForMemory}.`, {
    target: file,
    fix: 'Give the container more memory, or raise the limit with NODE_OPTIONS=--max-old-space-size=MEGABYTES.',
  })
}

/**
 * Returns the text of a snapshot or capture, unless `readSavedFile` would refuse it on every machine.
 * @throws PreflightError RP1026
 */
export const verifyReadable = (text: string, file: string, limits: FileLimits = savedLimits): string => {
  if (Buffer.byteLength(text) > limits.bytes)
    throw pastLimit(file, limits, limits.bytes / mebibyte, 'MiB unpacked')
  checkJsonLimits(text, file, limits)
  return text
}

/** Null if the file or its content has more than `maxBytes`. */
const readUnpacked = async (file: string, maxBytes: number): Promise<Buffer | null> => {
  try {
    if (statSync(file).size > maxBytes) return null
    // A pipe has no size.
    const bytes = await buffer(createReadStream(file, { end: maxBytes, highWaterMark: mebibyte }))
    if (bytes.length > maxBytes) return null
    const isGzip = bytes[0] === 0x1f && bytes[1] === 0x8b
    return isGzip ? gunzipSync(bytes, { maxOutputLength: maxBytes }) : bytes
  } catch (cause) {
    if (codeOf(cause) === 'ERR_BUFFER_TOO_LARGE') return null
    const options = { target: file, cause }
    if (codeOf(cause).startsWith('Z_'))
      throw new PreflightError('RP1202', `${file} cannot be decompressed: ${messageOf(cause)}`, options)
    throw new PreflightError('RP1201', `${file === '' ? '""' : file}: ${fileProblem(cause)}`, options)
  }
}
