import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, resolve } from 'node:path'
import { hasEntry } from './file/exists.ts'

/**
 * The file that `$import` names: relative to the importing file, or else in an installed package, such as `@acme/rules/base.yaml`. The
 * package does not have to list the file in its `exports`.
 * @throws Error if the name may be that of a package, and there is no such file.
 */
export const locateImport = (name: string, importer: string): string => {
  const local = resolve(dirname(importer), name)
  if (name.startsWith('.') || hasEntry(local)) return local
  const folders = createRequire(importer).resolve.paths(name) ?? []
  const installed = folders.map((folder) => resolve(folder, name)).find(existsSync)
  if (installed === undefined && name.startsWith('@'))
    throw new Error(`cannot import ${name}: the package is not installed, or does not contain this file`)
  return installed ?? local
}
