import { gzipSync } from 'node:zlib'
import { verifyReadable } from '../../saved/read-saved-file.ts'
import { writeOutput } from '../../output/outputs.ts'

/**
 * Writes a file atomically and readable only by its owner. It is compressed if the name ends in `.gz`. `-` is stdout.
 * @returns the number of bytes.
 * @throws PreflightError RP1205, or RP1026 if the file could not be read again.
 */
export const writeWhole = (text: string, file: string): number => {
  verifyReadable(text, file)
  const bytes = file.endsWith('.gz') ? gzipSync(text) : Buffer.from(text)
  writeOutput(bytes, file === '-' ? null : file, 0o600)
  return bytes.length
}
