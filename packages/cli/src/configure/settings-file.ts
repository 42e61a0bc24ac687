import { encodingOf, type FileLimits, pastLimit, readAtMost } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { fileProblem } from '@restate-preflight/core/host'

export const limits: FileLimits = { kind: "Restate's settings", bytes: 256 * 1024, values: 1000 }

/** The text of a file in any Unicode encoding, with LF at the end of its lines. */
export const textOf = (bytes: Buffer): string =>
  new TextDecoder(encodingOf(bytes)).decode(bytes).replaceAll(/\r\n?/g, '\n')

/** @throws PreflightError RP1081, or RP1026 past the limit. */
export const bytesOf = (file: string): Buffer => {
  try {
    const bytes = readAtMost(file, limits.bytes)
    if (bytes !== null) return bytes
  } catch (cause) {
    const message = `Cannot read ${file === '' ? '""' : file}: ${fileProblem(cause)}`
    throw new PreflightError('RP1081', message, { target: file, cause })
  }
  throw pastLimit(file, limits, limits.bytes / 1024, 'KiB')
}
