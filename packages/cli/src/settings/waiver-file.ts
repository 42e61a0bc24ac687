import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import {
  readWaiversText,
  shortPath,
  waiversFileName,
  waiversPath,
  type LoadedConfig,
  type Settings,
} from '@restate-preflight/config'

/** The waiver file that commands read and change. */
export interface EditableWaivers {
  readonly path: string
  /** The file name for messages. */
  readonly label: string
  /** Empty if the file does not exist yet. */
  readonly text: string
}

/**
 * The waiver file from `--waivers` or the configuration, or the one next to the configuration. It may not exist yet.
 * @throws PreflightError RP1013 if it exists but cannot be read.
 */
export const waiverFileOf = ({ directory, origin }: LoadedConfig, { waivers }: Settings): EditableWaivers => {
  const cwd = process.cwd()
  const path = waiversPath({ cwd, directory, origin, file: waivers }) ?? resolve(directory, waiversFileName)
  const label = shortPath(path, cwd)
  return { path, label, text: existsSync(path) ? readWaiversText(path, label) : '' }
}
