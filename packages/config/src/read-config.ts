import { statSync } from 'node:fs'
import { basename, extname } from 'node:path'
import { PreflightError } from '@restate-preflight/core'
import { moduleName } from './config-search.ts'
import { configLimits, type FileLimits, jsonCounter } from './file/limits.ts'
import { readTextFile } from './file/read-file.ts'
import { loadModule } from './load-module.ts'
import { jsonFailure, loadFailure, type ParseFailure } from './position/parse-failure.ts'
import { isRecord } from './validation/mistake.ts'
import { type ConfigSource, formatPosition, shortPath } from './validation/refusal.ts'

/** The content of a configuration file, before it is validated. */
export interface ParsedConfig {
  /** Undefined if the file is blank, or a package.json without a configuration. */
  readonly value: unknown
  readonly source: ConfigSource
}

const moduleExtensions = new Set(['.js', '.mjs', '.cjs', '.ts', '.mts', '.cts'])
const manifestNames = new Set(['package.json', 'package.yaml'])

/** A package.json also contains the settings of other tools. */
const manifestLimits: FileLimits = { ...configLimits, values: 50_000 }

/**
 * Reads one configuration file, and no other file. Files that are neither modules nor `.json` are YAML.
 * @throws PreflightError RP1005 if it cannot be read or parsed, RP1026 if it exceeds a limit.
 */
export const readConfig = async (file: string, cwd: string, limitMs: number): Promise<ParsedConfig> => {
  const label = shortPath(file, cwd)
  const extension = extname(file).toLowerCase()
  const isManifest = manifestNames.has(basename(file).toLowerCase())
  const unreadable = ({ reason, position }: ParseFailure, cause?: unknown): PreflightError =>
    new PreflightError('RP1005', `${label}${formatPosition(position)}: ${reason}`, { target: file, cause })
  try {
    if (moduleExtensions.has(extension)) {
      // For a missing file, the error of `import` would name a file of restate-preflight.
      statSync(file)
      return { value: await loadModule(file, limitMs), source: { file, label, text: null, root: [] } }
    }
    const limits = isManifest ? manifestLimits : configLimits
    const text = readTextFile(file, label, limits)
    const source = { file, label, text, root: isManifest ? [moduleName] : [] }
    if (text.trim() === '') return { value: undefined, source }
    const parse = extension === '.json' ? parseJson : (await import('./file/parse-yaml.ts')).parseYaml
    const parsed = parse(text, label, limits)
    if ('reason' in parsed) throw unreadable(parsed)
    const { value } = parsed
    return { value: isManifest && isRecord(value) ? value[moduleName] : value, source }
  } catch (cause) {
    throw PreflightError.is(cause) ? cause : unreadable(loadFailure(file, cause), cause)
  }
}

const parseJson = (
  text: string,
  label: string,
  limits: FileLimits,
): { readonly value: unknown } | ParseFailure => {
  jsonCounter(label, limits)(text)
  try {
    return { value: JSON.parse(text) }
  } catch (cause) {
    return jsonFailure(text, cause)
  }
}
