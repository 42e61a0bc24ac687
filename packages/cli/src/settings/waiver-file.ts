import { resolve } from 'node:path'
import {
  hasEntry,
  readWaiversText,
  shortPath,
  waiversFileName,
  waiversPath,
  type LoadedConfig,
  type Settings,
} from '@restate-preflight/config'

/** The waiver file that commands read and change. */
export interface EditedWaiverFile {
  readonly path: string
  /** The file name for messages. */
  readonly label: string
}

/** The waiver file from `--waivers` or the configuration, or the one next to the configuration. It may not exist yet. */
export const waiverFileOf = (
  { directory, origin }: LoadedConfig,
  { waivers }: Settings,
): EditedWaiverFile => {
  const cwd = process.cwd()
  const path = waiversPath({ cwd, directory, origin, file: waivers }) ?? resolve(directory, waiversFileName)
  return { path, label: shortPath(path, cwd) }
}

/**
 * The text of a waiver file; empty if it does not exist yet.
 * @throws PreflightError RP1013 if it exists but cannot be read.
 */
export const readWaiverFile = (
  { path, label }: EditedWaiverFile,
  decode?: (bytes: Uint8Array) => string,
): string => (hasEntry(path) ? readWaiversText(path, label, decode) : '')
