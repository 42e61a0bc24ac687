import { basename, extname } from 'node:path'
import { PreflightError } from '@restate-preflight/core'
import { isRecord } from '@restate-preflight/core/host'
import { withDeadline } from '@restate-preflight/engine'
import { moduleName } from './config-search.ts'
import { findDuplicateKey } from './file/duplicate-key.ts'
import { configLimits, type FileLimits, checkJsonLimits } from './file/limits.ts'
import { loadModule } from './load-module.ts'
import { jsonFailure, loadFailure, type ParseFailure } from './position/parse-failure.ts'
import { type ConfigSource, formatPosition, shortPath } from './validation/refusal.ts'

/** What one file contains. */
export interface ParsedFile {
  /** Undefined if the file is blank, or a package.json without a configuration. */
  readonly value: unknown
  readonly source: ConfigSource
}

export interface ReadOptions {
  /** Messages show paths relative to it. */
  readonly cwd: string
  /** Timeout for loading a module. It cannot interrupt one that blocks the event loop. */
  readonly limitMs: number
}

const moduleExtensions = new Set(['.js', '.mjs', '.cjs', '.ts', '.mts', '.cts'])

/** A package.json also contains the settings of other tools. */
const manifestLimits: FileLimits = { ...configLimits, values: 50_000 }

/** Whether the configuration is under a key of this file, by the rule of cosmiconfig. */
export const isManifest = (file: string): boolean => basename(file, extname(file)) === 'package'

/**
 * Runs a module, or parses a text. Files that are neither modules nor `.json` are YAML.
 * @throws PreflightError RP1005 if it cannot be parsed, RP1026 if it exceeds a limit.
 */
export const parseConfig = async (
  file: string,
  text: string,
  { cwd, limitMs }: ReadOptions,
): Promise<ParsedFile> => {
  const label = shortPath(file, cwd)
  const extension = extname(file).toLowerCase()
  const source = { file, label, text, root: isManifest(file) ? [moduleName] : [] }
  // A broken package.json is not our error, unless it names this tool.
  if (text.trim() === '' || (isManifest(file) && !text.includes(moduleName)))
    return { value: undefined, source }
  try {
    if (moduleExtensions.has(extension)) {
      const whenLate = (): never => {
        throw new Error(`it was not loaded within ${limitMs} ms`)
      }
      return {
        value: await withDeadline(() => loadModule(file), { limitMs, whenLate }),
        source: { ...source, text: null },
      }
    }
    const parse = extension === '.json' ? parseJson : (await import('./file/parse-yaml.ts')).parseYaml
    const parsed = parse(text, label, isManifest(file) ? manifestLimits : configLimits)
    if ('reason' in parsed) throw describeFailure(file, cwd, parsed)
    const duplicate = extension === '.json' ? findDuplicateKey(text, source.root[0]) : undefined
    if (duplicate !== undefined) throw describeFailure(file, cwd, duplicate)
    return {
      value: isManifest(file) && isRecord(parsed.value) ? parsed.value[moduleName] : parsed.value,
      source,
    }
  } catch (cause) {
    throw toConfigError(file, cwd, cause)
  }
}

/** The error for a file that could not be read, parsed or run. */
export const toConfigError = (file: string, cwd: string, cause: unknown): PreflightError => {
  if (PreflightError.is(cause)) return cause
  return describeFailure(file, cwd, loadFailure(file, cause), cause)
}

const describeFailure = (
  file: string,
  cwd: string,
  { reason, position }: ParseFailure,
  cause?: unknown,
): PreflightError =>
  new PreflightError('RP1005', `${shortPath(file, cwd)}${formatPosition(position)}: ${reason}`, {
    target: file,
    cause,
  })

const parseJson = (
  text: string,
  label: string,
  limits: FileLimits,
): { readonly value: unknown } | ParseFailure => {
  checkJsonLimits(text, label, limits)
  try {
    return { value: JSON.parse(text) }
  } catch (cause) {
    return jsonFailure(text, cause)
  }
}
