import { zstdDecompressSync } from 'node:zlib'
import type { Unpacked } from '@restate-preflight/wire'
import { fitsInMemory } from '../memory.ts'

/** Eight times the largest registry that Restate stores without compression by default. */
const maxUnpackedBytes = 256 * 2 ** 20

const memoryErrors: ReadonlySet<string | undefined> = new Set([
  'ERR_BUFFER_TOO_LARGE',
  'ERR_MEMORY_ALLOCATION_FAILED',
  'ZSTD_error_memory_allocation',
])

/** Decompresses a Zstandard frame. */
export const unpack = (frame: Uint8Array): Unpacked => {
  try {
    return { status: 'unpacked', bytes: zstdDecompressSync(frame, { maxOutputLength: findLimit() }) }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    return memoryErrors.has(code) ? { status: 'too-large' } : { status: 'damaged', reason: message }
  }
}

/** Node.js holds the content twice while it joins the chunks. */
const findLimit = (): number => {
  let limit = maxUnpackedBytes
  while (!fitsInMemory(2 * limit)) limit /= 2
  return limit
}
