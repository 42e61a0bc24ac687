import { createRequire } from 'node:module'
import { existsSync } from 'node:fs'
import { basename, isAbsolute, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { PreflightError, type Plugin } from '@restate-preflight/core'
import { acceptPlugin, codeOf, messageOf } from '@restate-preflight/core/host'
import { isVersionRange } from '../judge/applies.ts'
import { TimeLimitReached, withTimeLimit } from '../judge/time-limit.ts'
import { withDeadline } from '../with-deadline.ts'
import { importFile } from './import-file.ts'
import { stackPosition } from './stack-position.ts'

/** A plugin in the configuration: a package name, a path relative to the configuration file, or the plugin object. */
export type PluginSpecifier = string | Plugin

export interface PluginHost {
  /** The folder that paths and package names are resolved from: the folder of the configuration file. */
  readonly baseDir: string
  /** Where a package is searched if it is not installed in `baseDir`. Default: nowhere. */
  readonly otherDirs?: readonly string[]
  /** Built-in plugins by package name. */
  readonly builtin: { readonly [name: string]: () => Promise<Plugin> }
  /** Timeout for importing a plugin, in milliseconds. Default 10000. */
  readonly limitMs?: number
}

/** The import of a plugin should only define it. */
const loadLimitMs = 10_000

/**
 * Loads plugins in the given order.
 * @throws PreflightError RP1101 to RP1105. In this case, no check runs.
 */
export const loadPlugins = (
  specifiers: readonly PluginSpecifier[],
  host: PluginHost,
): Promise<readonly Plugin[]> => Promise.all(specifiers.map((specifier) => loadPlugin(specifier, host)))

const loadPlugin = async (specifier: PluginSpecifier, host: PluginHost): Promise<Plugin> => {
  if (typeof specifier !== 'string') return acceptPlugin(specifier, nameOf(specifier), isVersionRange)
  const builtin = host.builtin[specifier]
  if (builtin !== undefined) return builtin()
  const module = await importWithin(host.limitMs ?? loadLimitMs, await pluginFile(specifier, host), specifier)
  return acceptPlugin(
    module['default'] ?? ('apiVersion' in module ? module : undefined),
    specifier,
    isVersionRange,
  )
}

const nameOf = (value: unknown): string =>
  typeof value === 'object' && value !== null && 'name' in value ? String(value.name) : 'a configured plugin'

/**
 * The file of a plugin that is not built in.
 * @throws PreflightError RP1101
 */
const pluginFile = async (
  specifier: string,
  { builtin, baseDir, otherDirs = [] }: PluginHost,
): Promise<string> => {
  const path = specifier.startsWith('file:') ? fileURLToPath(specifier) : specifier
  if (isAbsolute(path) || /^\.\.?[\\/]/.test(path)) {
    const file = resolve(baseDir, path)
    if (existsSync(file)) return file
    throw new PreflightError('RP1101', `the file ${file} does not exist`, { target: specifier })
  }
  for (const folder of [baseDir, ...otherDirs]) {
    const file = await resolvePackage(specifier, folder)
    if (file !== null) return file
  }
  const known = Object.keys(builtin).join(', ')
  throw new PreflightError('RP1101', `the package ${specifier} is not installed in ${baseDir}`, {
    target: specifier,
    fix: `Install it there or next to restate-preflight, or use a path that starts with ./${known === '' ? '' : ` (built-in plugins: ${known})`}.`,
  })
}

/**
 * Resolves a package like `require` in a module in `baseDir`, or else like `import`. Null if it is not installed.
 * @throws PreflightError RP1101 if it is installed, but does not have this entry.
 */
const resolvePackage = async (name: string, baseDir: string): Promise<string | null> => {
  const base = resolve(baseDir, 'noop.js')
  try {
    return createRequire(base).resolve(name)
  } catch {
    const { moduleResolve } = await import('import-meta-resolve')
    try {
      return fileURLToPath(moduleResolve(name, pathToFileURL(base), new Set(['node', 'import'])))
    } catch (cause) {
      if (codeOf(cause) !== 'ERR_PACKAGE_PATH_NOT_EXPORTED') return null
      throw new PreflightError('RP1101', `the package of ${name} is installed, but does not export it`, {
        target: name,
        cause,
        fix: 'Use an entry of `exports` in its package.json.',
      })
    }
  }
}

/**
 * Modules without top-level await are loaded synchronously, so that the time limit can end an endless loop. Others use import() with
 * a deadline.
 */
const importWithin = async (
  limitMs: number,
  file: string,
  specifier: string,
): Promise<Record<string, unknown>> => {
  try {
    return withTimeLimit(limitMs, () => createRequire(file)(file) as Record<string, unknown>)
  } catch (error) {
    if (error instanceof TimeLimitReached) throw tooSlow(specifier, limitMs)
    if (!isAsyncModule(error)) throw loadFailure(specifier, file, error)
  }
  try {
    const whenLate = (): never => {
      throw tooSlow(specifier, limitMs)
    }
    return await withDeadline(() => importFile(file), { limitMs, whenLate })
  } catch (error) {
    throw PreflightError.is(error) ? error : loadFailure(specifier, file, error)
  }
}

const isAsyncModule = (error: unknown): boolean => codeOf(error) === 'ERR_REQUIRE_ASYNC_MODULE'

const tooSlow = (specifier: string, limitMs: number): PreflightError =>
  new PreflightError('RP1103', `${specifier} was not loaded within ${limitMs} ms`, { target: specifier })

const loadFailure = (specifier: string, file: string, cause: unknown): PreflightError => {
  const reason = messageOf(cause)
  const line = stackPosition(file, cause)?.line
  const place = line === undefined ? '' : ` (${basename(file)}:${line})`
  return new PreflightError('RP1102', `${specifier}: ${reason}${place}`, { target: specifier, cause })
}
