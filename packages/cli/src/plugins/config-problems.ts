import { resolve } from 'node:path'
import { parseAddress, readTlsFiles } from '@restate-preflight/cluster'
import {
  checkMistakes,
  type InspectedConfig,
  type LoadedConfig,
  type Mistake,
  outputMistakes,
  combineMistakes,
  resolveSettings,
} from '@restate-preflight/config'
import { type Config, PreflightError, type Plugin } from '@restate-preflight/core'
import { collectorsOf } from '@restate-preflight/core/host'
import { planChecks } from '@restate-preflight/engine'
import { formatNames } from '@restate-preflight/reporters/formats'
import { loadConfiguredPlugins } from './configured-plugins.ts'

/**
 * The configuration, if it is valid. This includes what other commands only check when they use it: addresses, TLS files, and the checks that
 * profiles select.
 * @throws PreflightError RP1004 with all errors, or RP1101 to RP1107 if a plugin is the only problem.
 */
export const validConfig = async ({ mistakes, ...loaded }: InspectedConfig): Promise<LoadedConfig> => {
  const { config, directory, source } = loaded
  const found = [
    ...mistakes,
    ...outputMistakes(config, formatNames),
    ...(await clusterMistakes(config, directory)),
  ]
  // Without all plugins, it is unknown which checks exist.
  const plugins = mistakes.some(({ path }) => path[0] === 'plugins') ? [] : await pluginsOf(loaded)
  if (PreflightError.is(plugins)) {
    if (found.length === 0) throw plugins
    found.push({ path: ['plugins'], reason: plugins.message })
  } else if (plugins.length > 0) {
    const checks = plugins.flatMap((plugin) => plugin.checks)
    const names = Object.keys(config.clusters ?? {})
    found.push(
      ...checkMistakes(config, checks, collectorsOf(checks), names.length > 0 ? names : [null]),
      ...selectorMistakes(config, plugins),
    )
  }
  if (found.length > 0) throw await combineMistakes(found, source)
  return loaded
}

const pluginsOf = async (loaded: LoadedConfig): Promise<readonly Plugin[] | PreflightError> => {
  const { plugins, builtinPlugins } = loaded.config
  const config = { ...(plugins && { plugins }), ...(builtinPlugins === undefined ? {} : { builtinPlugins }) }
  const settings = resolveSettings({ flags: {}, env: {}, config: { ...loaded, config } })
  try {
    return await loadConfiguredPlugins(settings)
  } catch (error) {
    if (PreflightError.is(error)) return error
    throw error
  }
}

const clusterMistakes = async ({ clusters = {} }: Config, directory: string): Promise<readonly Mistake[]> => {
  const found = Object.entries(clusters).flatMap(([name, { addresses = [], addressMap = {}, tls = {} }]) => {
    const files = Object.fromEntries(
      Object.entries(tls).flatMap(([part, file]) =>
        typeof file === 'string' ? [[part, resolve(directory, file)]] : [],
      ),
    )
    return [
      ...addresses.map((address, index) =>
        catchMistakes(['clusters', name, 'addresses', index], () => parseAddress(address)),
      ),
      ...Object.entries(addressMap).map(([advertised, reachable]) =>
        catchMistakes(['clusters', name, 'addressMap', advertised], () =>
          [advertised, reachable].map(parseAddress),
        ),
      ),
      catchMistakes(['clusters', name, 'tls'], () => readTlsFiles(files, '')),
    ]
  })
  return (await Promise.all(found)).flat()
}

const selectorMistakes = ({ profiles = {} }: Config, plugins: readonly Plugin[]): readonly Mistake[] =>
  Object.entries(profiles).flatMap(([name, profile]) =>
    (['select', 'skip'] as const).flatMap((key) =>
      (profile[key] ?? []).flatMap((selector, index) => {
        try {
          planChecks(plugins, { select: [], skip: [], settings: {}, [key]: [selector] })
          return []
        } catch (error) {
          return [toMistake(['profiles', name, key, index], error)]
        }
      }),
    ),
  )

const catchMistakes = async (path: Mistake['path'], attempt: () => unknown): Promise<readonly Mistake[]> => {
  try {
    await attempt()
    return []
  } catch (error) {
    return [toMistake(path, error)]
  }
}

const toMistake = (path: Mistake['path'], error: unknown): Mistake => {
  if (PreflightError.is(error)) return { path, reason: error.message }
  throw error
}
