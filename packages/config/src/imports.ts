import { existsSync, realpathSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { isRecord, severities } from '@restate-preflight/core/host'
import { overrideMessages } from './cluster-checks.ts'
import type { Path } from './mistake.ts'
import { formatPath, type Place } from './validation/refusal.ts'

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
): { readonly value: unknown; readonly files: FilesByPath; readonly places: ReadonlyMap<string, Place> } => {
  const places = new Map<string, Place>()
  const files = new Map<string, readonly string[]>()
  const merge = (given: readonly Written[], path: Path): unknown => {
    const parts = given.length > 1 && isCheckSetting(path) ? layerCheckSettings(given) : inForce(given)
    const last = parts.at(-1)?.value
    for (const { file } of parts) places.set(formatPath(path), { file, path })
    if (!isTable(last)) {
      files.set(formatPath(path), [...new Set(parts.map(({ file }) => file))])
      if (!Array.isArray(last)) return last
      const items = parts.flatMap(({ file, value }) =>
        (value as readonly unknown[]).flatMap((written, index) =>
          (path.join() === 'plugins' ? located(written, file, directory) : [written]).map((item) => ({
            item,
            place: { file, path: [...path, index] },
          })),
        ),
      )
      for (const [index, { place }] of items.entries()) places.set(formatPath([...path, index]), place)
      return items.map(({ item }) => item)
    }
    const entries = parts.flatMap(({ file, value: table }) =>
      Object.entries(table as object).map(([key, value]: [string, unknown]) => ({ key, file, value })),
    )
    return Object.fromEntries(
      [...Map.groupBy(entries, ({ key }) => key)].map(([key, own]) => [key, merge(own, [...path, key])]),
    )
  }
  const value = merge(
    eachOnce(all).map(({ file, settings }) => ({ file, value: settings })),
    [],
  )
  return { value, files: Object.fromEntries(files), places }
}

/** A file that is imported twice stays at its first place, so that every file that imports it can override it. */
const eachOnce = (all: readonly FileSettings[]): readonly FileSettings[] => {
  const paths = all.map(({ file }) => realpathSync(file))
  return all.filter((_, index) => paths.indexOf(paths[index] ?? '') === index)
}

interface Written {
  readonly file: string
  readonly value: unknown
}

/** The values that no later one replaces. */
const inForce = (all: readonly Written[]): readonly Written[] =>
  all.reduce<readonly Written[]>((kept, { file, value }) => {
    if (isTable(value) && Object.keys(value).join() === '$replace')
      return [{ file, value: value['$replace'] }]
    const both = [kept.at(-1)?.value, value]
    return [...(both.every(Array.isArray) || both.every(isTable) ? kept : []), { file, value }]
  }, [])

/** The options in a module can be other objects, such as a regular expression. */
const isTable = (value: unknown): value is Readonly<Record<string, unknown>> =>
  isRecord(value) && [Object.prototype, null].includes(Object.getPrototypeOf(value) as object | null)

const isCheckSetting = (path: Path): boolean =>
  path.at(-2) === 'checks' && path.length === (path[0] === 'clusters' ? 4 : 2)

/** `acme/rule: high` keeps the imported options, and also applies to the messages that have an imported severity. */
const layerCheckSettings = (given: readonly Written[]): readonly Written[] => {
  const expanded = given.map(({ file, value }) => ({
    file,
    value: severities.some((one) => one === value) ? { severity: value } : value,
  }))
  const layers: Written[] = []
  let messages: Readonly<Record<string, unknown>> = {}
  for (const layer of inForce(expanded)) {
    const { severity, messages: own } = isTable(layer.value) ? layer.value : {}
    if (severities.some((one) => one === severity) && Object.keys(messages).length > 0)
      layers.push({ file: layer.file, value: { messages: overrideMessages(messages, severity) } })
    layers.push(layer)
    if (isTable(own)) messages = isTable(own['$replace']) ? own['$replace'] : { ...messages, ...own }
  }
  return layers
}

/** The path of a plugin is relative to the file that names it, and also to the main configuration. If both exist, both are plugins. */
const located = (plugin: unknown, file: string, directory: string): readonly unknown[] => {
  if (typeof plugin !== 'string' || !/^\.\.?[\\/]/.test(plugin) || plugin.includes('${')) return [plugin]
  const [local, shared] = [resolve(directory, plugin), resolve(dirname(file), plugin)]
  if (!existsSync(local)) return [shared]
  return local !== shared && existsSync(shared) ? [plugin, shared] : [plugin]
}
