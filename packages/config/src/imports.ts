import { realpathSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { hasEntry } from './file/exists.ts'
import { type ImportRules, isTable, mergeWritten } from './merge.ts'
import { formatPath, type ConfigPlace } from './validation/refusal.ts'

/** The settings of one file, without those that it imports. */
export interface FileSettings {
  readonly file: string
  readonly settings: Readonly<Record<string, unknown>>
}

/** The files that each value comes from, by its path, such as `checks["acme/rule"].severity`. A joined list has several. */
export type FilesByPath = Readonly<Record<string, readonly string[]>>

/** Later files override earlier ones. Objects are merged, and lists are joined, unless the later value is `{ $replace: VALUE }`. */
export const mergeFiles = (
  all: readonly FileSettings[],
  directory: string,
): {
  readonly value: unknown
  readonly files: FilesByPath
  readonly places: ReadonlyMap<string, ConfigPlace>
} => {
  const places = new Map<string, ConfigPlace>()
  const files = new Map<string, readonly string[]>()
  const rules: ImportRules = {
    onMerged: (parts, path) => {
      for (const { file = '' } of parts) places.set(formatPath(path), { file, path })
      if (!isTable(parts.at(-1)?.value))
        files.set(formatPath(path), [...new Set(parts.map(({ file = '' }) => file))])
    },
    joinLists: (lists, path) => {
      const items = lists.flatMap(({ file = '', value }) =>
        (value as readonly unknown[]).flatMap((written, index) =>
          (path.join() === 'plugins' ? located(written, file, directory) : [written]).map((item) => ({
            item,
            place: { file, path: [...path, index] },
          })),
        ),
      )
      for (const [index, { place }] of items.entries()) places.set(formatPath([...path, index]), place)
      return items.map(({ item }) => item)
    },
  }
  const value = mergeWritten(
    eachOnce(all).map(({ file, settings }) => ({ file, value: settings })),
    [],
    rules,
  )
  return { value, files: Object.fromEntries(files), places }
}

/** A file that is imported twice stays at its first place, so that every file that imports it can override it. */
const eachOnce = (all: readonly FileSettings[]): readonly FileSettings[] => {
  const paths = all.map(({ file }) => realpathSync(file))
  return all.filter((_, index) => paths.indexOf(paths[index] ?? '') === index)
}

/** The path of a plugin is relative to the file that names it, and also to the main configuration. If both exist, both are plugins. */
const located = (plugin: unknown, file: string, directory: string): readonly unknown[] => {
  if (typeof plugin !== 'string' || !/^\.\.?[\\/]/.test(plugin) || plugin.includes('${')) return [plugin]
  const [local, shared] = [resolve(directory, plugin), resolve(dirname(file), plugin)]
  if (!hasEntry(local)) return [shared]
  return local !== shared && hasEntry(shared) ? [plugin, shared] : [plugin]
}
