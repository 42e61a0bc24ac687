import type { Unpacked } from '@restate-preflight/wire'
import { fitsInMemory } from '../memory.ts'

/** Eight times the largest registry that Restate stores without compression by default. */
const maxUnpackedBytes = 256 * 2 ** 20

const memoryErrors: ReadonlySet<string | undefined> = new Set([
  'ERR_BUFFER_TOO_LARGE',
  'ERR_MEMORY_ALLOCATION_FAILED',
  'ZSTD_error_memory_allocation',
])

/** Decompresses a Zstandard frame. Node.js can do that since 22.15. */
export const unpack = (frame: Uint8Array): Unpacked => {
  const zlib = process.getBuiltinModule('node:zlib')
  if (typeof zlib.zstdDecompressSync !== 'function') return { status: 'unsupported' }
  try {
    return { status: 'unpacked', bytes: zlib.zstdDecompressSync(frame, { maxOutputLength: findLimit() }) }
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
