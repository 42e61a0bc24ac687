import type { CosmiconfigResult, Loader } from 'cosmiconfig'
import explorerModule from 'cosmiconfig/dist/Explorer.js'
import { moduleName } from './config-search.ts'

/** cosmiconfig does not publish the type of this class. */
interface ExplorerModule {
  readonly Explorer: new (options: object) => { load(file: string): Promise<CosmiconfigResult> }
}

/**
 * Loads a file with cosmiconfig, which takes our key from a package.json and merges the files of `$import`. Undefined if the file has no
 * configuration. The function `cosmiconfig()` would first run a configuration for cosmiconfig itself from the working directory, which
 * belongs to another tool. So this creates the explorer directly.
 */
export const loadWithImports = async (file: string, loader: Loader): Promise<unknown> => {
  const { Explorer } = explorerModule as ExplorerModule
  const explorer = new Explorer({
    moduleName,
    searchPlaces: [],
    loaders: { default: loader },
    mergeImportArrays: true,
    transform: (result: CosmiconfigResult) => result,
  })
  return (await explorer.load(file))?.config
}
