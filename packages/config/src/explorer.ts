import { cosmiconfig, defaultLoaders, type Loader, type PublicExplorer } from 'cosmiconfig'
import { moduleName } from './config-search.ts'

/**
 * An explorer of cosmiconfig that passes files of all types to one loader.
 *
 * `cosmiconfig()` first runs its own configuration from the working directory, and has no option against that. Its `.config/config.js`
 * usually belongs to another tool. So during this call, the working directory appears to be a file, in which nothing is found.
 * `process.chdir` would affect pending reads, and cannot return to a folder that the user may not enter.
 */
export const createExplorer = (searchPlaces: readonly string[], loader: Loader): PublicExplorer => {
  const loaders = Object.fromEntries(
    [...Object.keys(defaultLoaders), 'default'].map((type) => [type, loader]),
  )
  const cwd = process.cwd.bind(process)
  process.cwd = () => process.execPath
  try {
    return cosmiconfig(moduleName, { searchStrategy: 'none', searchPlaces: [...searchPlaces], loaders })
  } finally {
    process.cwd = cwd
  }
}
