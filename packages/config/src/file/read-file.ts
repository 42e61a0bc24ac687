import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { decodeText } from '@restate-preflight/core/text'
import { refuseBrokenLink } from './exists.ts'
import { type FileLimits, mebibyte, pastLimit } from './limits.ts'
import type { locatedYaml } from './located-yaml.ts'

/**
 * Reads a text file. A carriage return alone ends a line, as in YAML.
 * @throws PreflightError RP1026, or the error of the file system.
 */
export const readTextFile = (
  path: string,
  label: string,
  limits: FileLimits,
  decode: (bytes: Uint8Array) => string = decodeText,
): string => {
  refuseBrokenLink(path)
  const bytes = readAtMost(path, limits.bytes)
  if (bytes === null) throw pastLimit(label, limits, limits.bytes / mebibyte, 'MiB')
  return decode(bytes).replaceAll(/\r(?!\n)/g, '\n')
}

/**
 * The content of a file, a pipe or a device; null if it has more than `maxBytes`.
 * @throws Error of the file system.
 */
export const readAtMost = (path: string, maxBytes: number): Buffer | null => {
  const file = openSync(path, 'r')
  try {
    if (fstatSync(file).size > maxBytes) return null
    // Pipes have no size. The operating system allocates only the part of the buffer that is written.
    const buffer = Buffer.allocUnsafeSlow(maxBytes + 1)
    let length = 0
    while (length <= maxBytes) {
      const count = readSync(file, buffer, length, buffer.length - length, null)
      if (count === 0) return buffer.subarray(0, length)
      length += count
    }
    return null
  } finally {
    closeSync(file)
  }
}

/** See `locatedYaml`. The parser is loaded on first use, because most runs do not need it. */
export const readLocatedYaml = async (
  ...input: Parameters<typeof locatedYaml>
): Promise<ReturnType<typeof locatedYaml>> => (await import('./located-yaml.ts')).locatedYaml(...input)
