import { accessSync, constants, statSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { isRecord } from '@restate-preflight/core/host'
import type { CosmiconfigResult, PublicExplorer } from 'cosmiconfig'
import { listCandidates, moduleName, type Search } from './config-search.ts'
import { createExplorer } from './explorer.ts'
import { refuseBrokenLink } from './file/exists.ts'
import { configLimits, mebibyte, pastLimit } from './file/limits.ts'
import { readAtMost, readTextFile } from './file/read-file.ts'
import { locateImport } from './import-path.ts'
import { type FilesByPath, mergeFiles } from './imports.ts'
import { isManifest, parseConfig, type ParsedFile, type ReadOptions, toConfigError } from './parse-config.ts'
import { shortPath } from './validation/refusal.ts'

/** The content of a configuration, before it is validated. */
export interface ParsedConfig extends ParsedFile {
  /** Set if the file imports others. */
  readonly files?: FilesByPath
}

/** What cosmiconfig gets for each file. It joins the lists in order of priority. If it merged the settings, their files would be lost. */
interface Layers {
  readonly $import?: readonly unknown[]
  readonly layers: readonly ParsedFile[]
}

const maxImports = 100

/**
 * The first configuration that cosmiconfig finds, with its imports; undefined if there is none.
 * @throws PreflightError RP1005 if a file cannot be read or parsed, RP1026 if it exceeds a limit.
 */
export const searchConfig = async (
  searches: readonly Search[],
  options: ReadOptions,
): Promise<ParsedConfig | undefined> => {
  for (const search of searches) {
    const candidates = listUsable(search, options)
    if (candidates.length === 0) continue
    const names = candidates.map((file) => basename(file))
    const found = await explore(names, options, (explorer) => explorer.search(search.folder))
    if (found !== undefined) return found
  }
  return undefined
}

/**
 * The configuration in this file, with its imports.
 * @throws PreflightError RP1005 if a file cannot be read or parsed, RP1026 if it exceeds a limit.
 */
export const readConfig = async (file: string, options: ReadOptions): Promise<ParsedConfig> => {
  // cosmiconfig reads without a limit, and a pipe can only be read once.
  const text = readText(file, options)
  const loaded = statSync(file).isFile()
    ? await explore([], options, (explorer) => explorer.load(file))
    : undefined
  if (loaded !== undefined) return loaded
  const parsed = await parseConfig(file, text, options)
  if (isRecord(parsed.value) && '$import' in parsed.value)
    throw toConfigError(file, options.cwd, new Error('only a regular file can have $import'))
  return parsed
}

/** cosmiconfig skips what it cannot read, and the gate would run without its rules. */
const listUsable = (search: Search, options: ReadOptions): readonly string[] => {
  const verify = <Result>(path: string, test: () => Result): Result => {
    try {
      return test()
    } catch (cause) {
      throw toConfigError(path, options.cwd, cause)
    }
  }
  verify(search.folder, () => refuseBrokenLink(search.folder))
  const candidates = listCandidates(search)
  return candidates.filter((file) => {
    // Next to a file of our own, a package.json that cannot be read is the problem of other tools.
    if (isManifest(file) && candidates.length > 1 && !isReadableFile(file)) return false
    return verify(file, () => {
      refuseBrokenLink(file)
      const stats = statSync(file)
      if (!stats.isFile())
        throw new Error(stats.isDirectory() ? 'it is a folder' : 'it is not a regular file')
      if (isManifest(file) && stats.size > configLimits.bytes && !hasOwnSection(file)) return false
      readText(file, options)
      return true
    })
  })
}

const isReadableFile = (file: string): boolean => {
  try {
    accessSync(file, constants.R_OK)
    return statSync(file).isFile()
  } catch {
    return false
  }
}

/** Whether a package.json that is too large to be parsed has settings for this tool, and not only a dependency on it. */
const hasOwnSection = (file: string): boolean =>
  new RegExp(`"${moduleName}"\\s*:\\s*\\{`).test(readAtMost(file, 64 * mebibyte)?.toString() ?? '')

const explore = async (
  names: readonly string[],
  options: ReadOptions,
  find: (explorer: PublicExplorer) => Promise<CosmiconfigResult>,
): Promise<ParsedConfig | undefined> => {
  /** The main file, followed by the imported ones. */
  const opened: string[] = []
  const loader = async (file: string): Promise<object | undefined> => {
    // The text from cosmiconfig would keep a byte order mark of UTF-8.
    const parsed = await parseConfig(file, readText(file, options), options)
    if (opened.length > 0) refuseForeignManifest(parsed, options)
    const isEmpty = parsed.value === undefined && opened.length === 0
    if (!isEmpty && opened.push(file) > maxImports + 1)
      throw pastLimit(shortPath(opened[0] ?? file, options.cwd), configLimits, maxImports, 'imports')
    const layers = isEmpty ? undefined : toLayers(parsed, options)
    return isManifest(file) ? { [moduleName]: layers } : layers
  }
  try {
    const result = await find(createExplorer(names, loader))
    return result?.config === undefined ? undefined : mergeLayers((result.config as Layers).layers)
  } catch (cause) {
    throw toConfigError(opened[0] ?? '', options.cwd, cause)
  }
}

/** @throws PreflightError RP1005 if the user has named a package.json that has no settings for this tool. */
export const refuseForeignManifest = ({ value, source }: ParsedFile, { cwd }: ReadOptions): void => {
  if (value !== undefined || !isManifest(source.file)) return
  const reason = `a file with this name must have its settings under the key "${moduleName}"`
  throw toConfigError(source.file, cwd, new Error(reason))
}

const toLayers = ({ value, source }: ParsedFile, options: ReadOptions): Layers => {
  if (!isRecord(value) || !('$import' in value)) return { layers: [{ value, source }] }
  const { $import = [], ...settings } = value
  const paths: unknown[] = []
  for (const name of [$import].flat()) {
    const path = typeof name === 'string' ? locateImport(name, source.file) : name
    if (typeof path !== 'string' || hasContent(path, options)) paths.push(path)
  }
  return { $import: paths, layers: [{ value: settings, source }] }
}

/** cosmiconfig fails to merge a blank file. */
const hasContent = (file: string, options: ReadOptions): boolean => {
  const text = readText(file, options)
  if (!statSync(file).isFile())
    throw new Error(`${shortPath(file, options.cwd)} cannot be imported, because it is not a regular file`)
  return text.trim() !== ''
}

/** The main file is the last layer. */
const mergeLayers = (layers: readonly ParsedFile[]): ParsedConfig | undefined => {
  const main = layers.at(-1)
  if (main === undefined || layers.length === 1) return main
  const all = layers.map(({ value, source: { file } }) => {
    const settings = value ?? {}
    if (!isRecord(settings)) throw new Error(`${basename(file)} must contain an object with settings`)
    return { file, settings }
  })
  const { places, ...merged } = mergeFiles(all, dirname(main.source.file))
  return {
    ...merged,
    source: { ...main.source, imports: { sources: layers.map(({ source }) => source), places } },
  }
}

const readText = (file: string, { cwd }: ReadOptions): string => {
  try {
    return readTextFile(file, shortPath(file, cwd), configLimits)
  } catch (cause) {
    throw toConfigError(file, cwd, cause)
  }
}
