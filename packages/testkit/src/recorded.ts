import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { PreflightError } from '@restate-preflight/core'
import {
  completeCapture,
  deepFreeze,
  messageOf,
  parseRecording,
  type Recording,
} from '@restate-preflight/core/host'

/** A capture with 65,535 partitions has about 100 MB of JSON. */
const maxBytes = 512 * 2 ** 20

/**
 * Reads a saved snapshot or a capture, which may be compressed. Use the snapshot of a wrong result to test the fix.
 * @throws PreflightError RP1201 if the file cannot be read or unpacked, RP1202 to RP1204 if it is not a snapshot.
 */
export const recorded = (file: string | URL): Recording => {
  const source = String(file)
  const recording = parseRecording(textOf(file, source), source)
  return deepFreeze(recording.capture === undefined ? recording : completeCapture(recording))
}

const textOf = (file: string | URL, source: string): string => {
  try {
    const bytes = readFileSync(file)
    return isGzip(bytes) ? gunzipSync(bytes, { maxOutputLength: maxBytes }).toString() : bytes.toString()
  } catch (cause) {
    const reason = messageOf(cause)
    throw new PreflightError('RP1201', `${source}: ${reason}`, { target: source, cause })
  }
}

const isGzip = ([first, second]: Uint8Array): boolean => first === 0x1f && second === 0x8b
