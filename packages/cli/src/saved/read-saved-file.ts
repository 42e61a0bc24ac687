import { createReadStream, statSync } from 'node:fs'
import { pipeline } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { fitsInMemory, tooLargeForMemory } from '@restate-preflight/cluster/memory'
import { encodingOf, type FileLimits, jsonCounter, mebibyte, pastLimit } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { fileProblem } from '@restate-preflight/core/host'

/** A string of Node.js has at most 512 MiB. */
const savedLimits: FileLimits = {
  kind: 'a snapshot or report',
  bytes: 500 * mebibyte,
  values: 30_000_000,
}

/**
 * Reads the JSON text of a snapshot, capture or report. It may be compressed with gzip, and may be UTF-16.
 * @throws PreflightError RP1201, RP1202 if it is truncated or not JSON, RP1026 if it exceeds a limit.
 */
export const readSavedFile = async (file: string, limits: FileLimits = savedLimits): Promise<string> => {
  try {
    const stats = statSync(file)
    if (stats.size > limits.bytes) throw tooLarge(file, limits)
    // A file is measured before it is kept in memory, cheapest limit first. A pipe can only be read once.
    if (stats.isFile()) {
      for await (const _ of unpacked(file, limits));
      for await (const _ of counted(decoded(unpacked(file, limits)), file, limits));
    }
    const parts = decoded(unpacked(file, limits))
    let text = ''
    for await (const part of stats.isFile() ? parts : counted(parts, file, limits)) text += part
    return text
  } catch (cause) {
    if (PreflightError.is(cause)) throw cause
    const options = { target: file, cause }
    if (cause instanceof Error && 'code' in cause && String(cause.code).startsWith('Z_'))
      throw new PreflightError('RP1202', `${file} cannot be decompressed: ${cause.message}`, options)
    throw new PreflightError('RP1201', `${file === '' ? '""' : file}: ${fileProblem(cause)}`, options)
  }
}

const tooLarge = (file: string, limits: FileLimits): PreflightError =>
  pastLimit(file, limits, limits.bytes / mebibyte, 'MiB unpacked')

async function* unpacked(file: string, limits: FileLimits): AsyncGenerator<Buffer> {
  const stream = createReadStream(file, { highWaterMark: mebibyte })
  try {
    const chunks: AsyncIterableIterator<Buffer> = stream[Symbol.asyncIterator]()
    const first = await chunks.next()
    if (first.done === true) return
    const all = after(first.value, chunks)
    const isGzip = first.value[0] === 0x1f && first.value[1] === 0x8b
    // Errors of the pipeline are thrown by its last stream.
    const content: AsyncIterable<Buffer> = isGzip
      ? pipeline(all, createGunzip({ chunkSize: mebibyte }), () => {})
      : all
    let size = 0
    for await (const chunk of content) {
      size += chunk.length
      if (size > limits.bytes) throw tooLarge(file, limits)
      yield chunk
    }
  } finally {
    stream.destroy()
  }
}

async function* after(first: Buffer, rest: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  yield first
  yield* rest
}

async function* decoded(chunks: AsyncIterable<Buffer>): AsyncGenerator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined
  for await (const chunk of chunks) {
    decoder ??= new TextDecoder(encodingOf(chunk))
    yield decoder.decode(chunk, { stream: true })
  }
  yield decoder?.decode() ?? ''
}

/** Refuses text that does not start like JSON, so that a wrong file is not read to its end. */
async function* counted(
  parts: AsyncIterable<string>,
  file: string,
  limits: FileLimits,
): AsyncGenerator<string> {
  const count = jsonCounter(file, limits)
  let isFirst = true
  for await (const part of parts) {
    if (isFirst && !/^\s*(?:[{[]|$)/.test(part))
      throw new PreflightError('RP1202', `${file} is not valid JSON`, { target: file })
    isFirst = false
    if (!fitsInMemory(count(part)))
      throw new PreflightError('RP1026', `${file} is ${tooLargeForMemory}.`, {
        target: file,
        fix: 'Give the container more memory, or raise the limit with NODE_OPTIONS=--max-old-space-size=MEGABYTES.',
      })
    yield part
  }
}
