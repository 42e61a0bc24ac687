import { readFileSync, statSync } from 'node:fs'
import { basename, extname, dirname } from 'node:path'
import { PreflightError } from '@restate-preflight/core'
import { isRecord, unloadableOnThisNode } from '@restate-preflight/core/host'
import { moduleName } from './config-search.ts'
import { configLimits, type FileLimits, jsonCounter, pastLimit } from './file/limits.ts'
import { readTextFile } from './file/read-file.ts'
import { type FilesByPath, type FileSettings, mergeFiles } from './imports.ts'
import { locateImport } from './import-path.ts'
import { loadModule } from './load-module.ts'
import { jsonFailure, loadFailure, type ParseFailure } from './position/parse-failure.ts'
import { type ConfigSource, formatPosition, shortPath } from './validation/refusal.ts'

/** The content of a configuration file, before it is validated. */
export interface ParsedConfig {
  /** Undefined if the file is blank, or a package.json without a configuration. */
  readonly value: unknown
  readonly source: ConfigSource
  /** Set if the file imports others. */
  readonly files?: FilesByPath
}

const moduleExtensions = new Set(['.js', '.mjs', '.cjs', '.ts', '.mts', '.cts'])

/** A package.json also contains the settings of other tools. */
const manifestLimits: FileLimits = { ...configLimits, values: 50_000 }
const maxImports = 100

/**
 * Reads a configuration file and the files that it names in `$import`, and no others.
 * @throws PreflightError RP1005 if one cannot be read or parsed, RP1026 if it exceeds a limit.
 */
export const readConfig = async (file: string, cwd: string, limitMs: number): Promise<ParsedConfig> => {
  if (!isSmallFile(file)) return parseFile(file, cwd, limitMs)
  const sources: ConfigSource[] = []
  let hasImports = false as boolean
  const loader = async (path: string): Promise<unknown> => {
    const { value, source } = await parseFile(path, cwd, limitMs)
    sources.push(source)
    if (sources.length > maxImports + 1)
      throw pastLimit(shortPath(file, cwd), configLimits, maxImports, 'imports')
    for (const imported of importsOf(path, value).filter((one) => !isSmallFile(one))) {
      await parseFile(imported, cwd, limitMs)
      throw new Error(`${shortPath(imported, cwd)} cannot be imported, because it is not a regular file`)
    }
    hasImports ||= importsOf(path, value).length > 0
    return hasImports ? keptApart(path, value) : value
  }
  try {
    const { loadWithImports } = await import('./cosmiconfig.ts')
    const value = await loadWithImports(file, loader)
    const [source = { file, label: shortPath(file, cwd), text: '', root: [] }] = sources
    if (!hasImports) return { value, source }
    const { all } = value as { readonly all: readonly FileSettings[] }
    const { places, ...merged } = mergeFiles(all, dirname(file))
    return { ...merged, source: { ...source, imports: { sources, places } } }
  } catch (cause) {
    throw PreflightError.is(cause) ? cause : unreadable(file, cwd, loadFailure(file, cause), cause)
  }
}

/** cosmiconfig reads a file completely before our loader sees it. That is wrong for a pipe, and for a file past the limit. */
const isSmallFile = (file: string): boolean => {
  try {
    const stats = statSync(file)
    return stats.isFile() && stats.size <= configLimits.bytes
  } catch {
    return false
  }
}

const isManifest = (file: string): boolean => basename(file, extname(file)) === 'package'

const configIn = (file: string, value: unknown): unknown =>
  isManifest(file) && isRecord(value) ? value[moduleName] : value

/** cosmiconfig joins these lists in the order of priority. Its own merge would forget which file a value comes from. */
const keptApart = (file: string, value: unknown): unknown => {
  const config = configIn(file, value) ?? {}
  if (!isRecord(config)) throw new Error(`${basename(file)} must contain an object with settings`)
  const { $import = [], ...settings } = config
  // cosmiconfig does not pass a blank file to our loader, and then fails to merge it.
  const isBlank = (path: unknown) => typeof path === 'string' && readFileSync(path, 'utf8').trim() === ''
  const paths = [$import].flat().map((name) => (typeof name === 'string' ? locateImport(name, file) : name))
  const apart = { $import: paths.filter((path) => !isBlank(path)), all: [{ file, settings }] }
  return isManifest(file) ? { [moduleName]: apart } : apart
}

const importsOf = (file: string, value: unknown): readonly string[] => {
  const config = configIn(file, value)
  const paths: readonly unknown[] = isRecord(config) ? [config['$import']].flat() : []
  return paths.filter((path) => typeof path === 'string').map((path) => locateImport(path, file))
}

/** Files that are neither modules nor `.json` are YAML. */
const parseFile = async (file: string, cwd: string, limitMs: number): Promise<ParsedConfig> => {
  const label = shortPath(file, cwd)
  const extension = extname(file).toLowerCase()
  try {
    if (moduleExtensions.has(extension)) {
      // For a missing file, the error of `import` would name a file of restate-preflight.
      statSync(file)
      return { value: await loadModule(file, limitMs), source: { file, label, text: null, root: [] } }
    }
    const limits = isManifest(file) ? manifestLimits : configLimits
    const text = readTextFile(file, label, limits)
    const source = { file, label, text, root: isManifest(file) ? [moduleName] : [] }
    if (text.trim() === '') return { value: undefined, source }
    const parse = extension === '.json' ? parseJson : (await import('./file/parse-yaml.ts')).parseYaml
    const parsed = parse(text, label, limits)
    if ('reason' in parsed) throw unreadable(file, cwd, parsed)
    return { value: parsed.value, source }
  } catch (cause) {
    if (PreflightError.is(cause)) throw cause
    throw (
      unloadableOnThisNode(process, label, cause) ?? unreadable(file, cwd, loadFailure(file, cause), cause)
    )
  }
}

const unreadable = (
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
  jsonCounter(label, limits)(text)
  try {
    return { value: JSON.parse(text) }
  } catch (cause) {
    return jsonFailure(text, cause)
  }
}
