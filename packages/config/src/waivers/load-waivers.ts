import { basename, dirname, resolve } from 'node:path'
import { PreflightError } from '@restate-preflight/core'
import { fileProblem } from '@restate-preflight/core/host'
import type { WaiverSet } from '@restate-preflight/engine'
import { hasEntry } from '../file/exists.ts'
import { waiverLimits } from '../file/limits.ts'
import { readTextFile } from '../file/read-file.ts'
import type { LoadedConfig } from '../load-config.ts'
import { shortPath } from '../validation/refusal.ts'

/** The waiver file next to the configuration, which is used by default. */
export const waiversFileName = 'waivers.yaml'

export interface WaiverSource {
  readonly cwd: string
  /** The folder of the configuration; the working directory if there is none. */
  readonly directory: string
  /** How the configuration was found. */
  readonly origin?: LoadedConfig['origin']
  /** The requested file. */
  readonly file: string | null
  readonly checkIds: readonly string[] | null
  readonly nowMs: number
}

/** The waiver file to use; null if none was requested and there is none next to the configuration. */
export const waiversPath = ({
  cwd,
  directory,
  origin,
  file,
}: Pick<WaiverSource, 'cwd' | 'directory' | 'origin' | 'file'>) => {
  if (file !== null) return resolve(cwd, file)
  // A project with its configuration in `.config` can keep its waivers one level up.
  const folders =
    origin === 'search' && basename(directory) === '.config' ? [directory, dirname(directory)] : [directory]
  return folders.map((folder) => resolve(folder, waiversFileName)).find(hasEntry) ?? null
}

/**
 * The waivers of a run; undefined if there is no waiver file.
 * @throws PreflightError RP1013 if the file cannot be read, RP1014 if it is invalid.
 */
export const loadWaivers = async (source: WaiverSource): Promise<WaiverSet | undefined> => {
  const path = waiversPath(source)
  if (path === null) return undefined
  const { readWaiverSet } = await import('./read-waivers.ts')
  const label = shortPath(path, source.cwd)
  const { file, waivers } = readWaiverSet(readWaiversText(path, label), label, source)
  return { file, waivers }
}

/**
 * The text of a waiver file.
 * @throws PreflightError RP1013, or RP1026 if it is too large.
 */
export const readWaiversText = (
  path: string,
  label: string,
  decode?: (bytes: Uint8Array) => string,
): string => {
  try {
    return readTextFile(path, label, waiverLimits, decode)
  } catch (cause) {
    if (PreflightError.is(cause)) throw cause
    throw new PreflightError('RP1013', `${label}: ${fileProblem(cause)}`, { target: path, cause })
  }
}

/** Loads the functions that read and change waiver files. Loaded only when needed, because they include a YAML parser. */
export const loadWaiverEditing = () => import('./editing.ts')
