import { resolve } from 'node:path'
import { type Settings, shortPath } from '@restate-preflight/config'
import type { Plugin } from '@restate-preflight/core'
import { isBuiltin } from '@restate-preflight/core/host'
import { loadPlugins, type PluginHost } from '@restate-preflight/engine'
import { notify } from '../output/notices.ts'
import { builtinPlugins } from './builtin-plugins.ts'
import { strayErrors } from './stray-errors.ts'

/**
 * Loads the plugins of the settings. A local plugin replaces an imported one with the same relative path and namespace, with a warning.
 * @throws PreflightError RP1101 to RP1105.
 */
export const loadConfiguredPlugins = async (settings: Settings): Promise<readonly Plugin[]> => {
  const { plugins: entries, pluginDirectory, importDirectories = [] } = settings
  if (!entries.every(isBuiltin)) strayErrors.suspectPlugins()
  const plugins = await loadPlugins(entries, pluginHost(settings))
  return plugins.filter(({ namespace }, index) => {
    const file = entries[index]
    const others = entries.filter(
      (other, at): other is string =>
        typeof other === 'string' && at !== index && plugins[at]?.namespace === namespace,
    )
    if (typeof file !== 'string') return true
    if (others.some((other) => resolve(pluginDirectory, other) === file)) return false
    const local = others.find((other) => importDirectories.some((folder) => resolve(folder, other) === file))
    if (local === undefined) return true
    const warning = `${shortPath(file, process.cwd())} does not run, because ${local} also has the namespace "${namespace}". To run both, change one namespace.`
    notify(warning)
    return false
  })
}

/** Where plugins are loaded from: the CLI itself, or the project of the configuration. */
export const pluginHost = ({ pluginDirectory, importDirectories = [] }: Settings): PluginHost => ({
  baseDir: pluginDirectory,
  otherDirs: [...importDirectories, import.meta.dirname],
  builtin: builtinPlugins,
})
