import { basename, dirname, resolve } from 'node:path'
import type { Config, PreflightError } from '@restate-preflight/core'
import {
  type Environment,
  configFilesIn,
  findMisnamedFile,
  hiddenBy,
  listCandidates,
  planSearches,
} from './config-search.ts'
import { withoutExtensions } from './file/extensions.ts'
import type { FilesByPath } from './imports.ts'
import { readConfig, refuseForeignManifest, searchConfig } from './read-config.ts'
import { cronMistakes } from './schedules/schedules.ts'
import type { Mistake } from './mistake.ts'
import { type ConfigSource, formatPath, combineMistakes } from './validation/refusal.ts'
import { findUndecodedTexts } from './validation/undecoded-texts.ts'
import { withoutMistakes } from './validation/without-mistakes.ts'
import { withVariables } from './variables.ts'

/** A valid configuration and its source. */
export interface LoadedConfig {
  readonly config: Config
  /** Absolute path; null if there is no file. */
  readonly file: string | null
  /** The folder that paths and plugins in the configuration are relative to. */
  readonly directory: string
  /** Set if the file imports others. */
  readonly files?: FilesByPath
  /** Another configuration that the user probably expects to apply. */
  readonly hiddenFile?: string
  /** A file in the working directory that looks like its configuration, but has a name that is not searched for. */
  readonly misnamedFile?: string
  /** How the file was found. */
  readonly origin: 'flag' | 'environment' | 'search' | 'none'
  /** To show the position of errors that are found later. */
  readonly source: ConfigSource | null
  /** Errors of parts that not every command uses, by path: `serve` or `clusters.NAME`. Their environment variables are not set. */
  readonly unset?: ReadonlyMap<string, PreflightError>
}

export interface LoadOptions {
  readonly cwd: string
  /** From `--config`. */
  readonly path?: string | undefined
  /** RESTATE_PREFLIGHT_CONFIG is the path of a file. HOME and XDG_CONFIG_HOME determine the user configuration. */
  readonly env: Environment
  /** Timeout for loading a module. Default: 10 s. */
  readonly limitMs?: number
}

const loadLimitMs = 10_000

/**
 * Finds, reads and validates the configuration. Variables of clusters and of `serve` may be missing until they are used.
 * @throws PreflightError RP1004 with all errors in it, RP1005 if it does not exist or cannot be parsed, RP1026 if it exceeds a limit.
 */
export const loadConfig = async (options: LoadOptions): Promise<LoadedConfig> => {
  const { mistakes, ...loaded } = await findConfig(options)
  if (mistakes.length === 0) return loaded
  const unset = new Map<string, PreflightError>()
  for (const [part, own] of Map.groupBy(mistakes, optionalPart)) {
    const refusal = await combineMistakes(own, loaded.source)
    if (part === null) throw refusal
    unset.set(part, refusal)
  }
  return { ...loaded, unset }
}

/**
 * The configuration file of this folder itself; undefined if it has none. No module is run.
 * @throws PreflightError RP1005 if its package.json cannot be parsed.
 */
export const findOwnConfig = async (folder: string): Promise<string | undefined> => {
  for (const file of configFilesIn(folder)) {
    // A package.json also has the name of this tool among its dependencies.
    if (basename(file) !== 'package.json') return file
    if ((await readConfig(file, { cwd: folder, limitMs: loadLimitMs })).value !== undefined) return file
  }
  return undefined
}

/** The part that has to be used before its missing variable matters; null for errors that always matter. */
const optionalPart = ({ path, isUnset = false }: Mistake): string | null => {
  if (!isUnset) return null
  // Checks are planned before it is known whether the cluster is read.
  if (path[0] === 'clusters') return path[2] === 'checks' ? null : formatPath(path.slice(0, 2))
  return path[0] === 'serve' ? 'serve' : null
}

/** The valid parts of a configuration, and the errors in the others. */
export interface InspectedConfig extends LoadedConfig {
  readonly mistakes: readonly Mistake[]
}

/**
 * Finds and reads the configuration. Its valid parts can be validated further, so that all errors are reported together.
 * @throws PreflightError RP1005 if it does not exist or cannot be parsed, RP1026 if it exceeds a limit.
 */
export const inspectConfig = async (options: LoadOptions): Promise<InspectedConfig> => {
  const found = await findConfig(options)
  return { ...found, config: withoutMistakes(found.config, found.mistakes) as Config }
}

/** Its configuration still contains the invalid parts. */
const findConfig = async ({
  cwd,
  path,
  env,
  limitMs = loadLimitMs,
}: LoadOptions): Promise<InspectedConfig> => {
  const given = path ?? (env['RESTATE_PREFLIGHT_CONFIG'] || undefined)
  const searches = given === undefined ? planSearches(cwd, env) : []
  const parsed =
    given === undefined
      ? await searchConfig(searches, { cwd, limitMs })
      : await readConfig(resolve(cwd, given), { cwd, limitMs })
  if (parsed !== undefined) refuseForeignManifest(parsed, { cwd, limitMs })
  const misnamedFile = given === undefined ? findMisnamedFile(resolve(cwd)) : undefined
  const misnamed = misnamedFile === undefined ? {} : { misnamedFile }
  if (parsed === undefined)
    return {
      mistakes: [],
      config: {},
      file: null,
      directory: resolve(cwd),
      origin: 'none',
      source: null,
      ...misnamed,
    }
  const { source, files } = parsed
  const value = withoutExtensions(parsed.value ?? {})
  // Modules can read process.env themselves.
  const expanded = source.text === null ? { value, mistakes: [] } : withVariables(value, env)
  const config = expanded.value
  const { configMistakes } = await import('./validation/config-schema.ts')
  const unset = new Set(expanded.mistakes.map(({ path }) => formatPath(path)))
  const mistakes = [
    ...expanded.mistakes,
    ...findUndecodedTexts(value),
    ...[...configMistakes(config), ...(await cronMistakes(config))].filter(
      ({ path }) => !unset.has(formatPath(path)),
    ),
  ]
  const hiddenFile = hiddenBy(source.file, searches.flatMap(listCandidates))
  return {
    mistakes,
    config: config as Config,
    file: source.file,
    directory: dirname(source.file),
    origin: path !== undefined ? 'flag' : given !== undefined ? 'environment' : 'search',
    source,
    ...(hiddenFile !== undefined && { hiddenFile }),
    ...(misnamedFile !== undefined && !configFilesIn(resolve(cwd)).includes(source.file) && misnamed),
    ...(files && { files }),
  }
}
