/**
 * The one rule by which settings are combined: a more specific level overrides a less specific one by key, at any depth.
 * @packageDocumentation
 */

import { isRecord, severities } from '@restate-preflight/core/host'
import type { ConfigPath } from './mistake.ts'

/** A value at one level, such as a profile or a file. */
export interface Written {
  /** Set for the levels of `$import`. */
  readonly file?: string | undefined
  readonly value: unknown
}

/** How the files of `$import` differ from other levels: their lists are joined, and `{ $replace: VALUE }` discards the earlier values. */
export interface ImportRules {
  joinLists(lists: readonly Written[], path: ConfigPath): readonly unknown[]
  /** Receives the values that are in force at each path. */
  onMerged(parts: readonly Written[], path: ConfigPath): void
}

/** Merges the values at `path` in a configuration, the most specific last. A list replaces the earlier one, and `undefined` sets nothing. */
export const mergeLevels = <Value extends object>(
  path: ConfigPath,
  levels: readonly (Value | undefined)[],
): Value =>
  mergeWritten(
    [{}, ...levels].map((value) => ({ value })),
    path,
  ) as Value

/** The same for values that are not validated yet, and can come from several files. */
export const mergeWritten = (given: readonly Written[], path: ConfigPath, imports?: ImportRules): unknown => {
  const set = given.filter(({ value }) => value !== undefined)
  const parts =
    set.length > 1 && isCheckSetting(path) ? layerCheckSettings(set, imports) : keepInForce(set, imports)
  imports?.onMerged(parts, path)
  const last = parts.at(-1)?.value
  if (Array.isArray(last)) return imports?.joinLists(parts, path) ?? last
  if (!isTable(last)) return last
  const entries = parts.flatMap(({ file, value: table }) =>
    Object.entries(table as object).flatMap(([key, value]: [string, unknown]) =>
      value === undefined ? [] : { key, file, value },
    ),
  )
  return Object.fromEntries(
    [...Map.groupBy(entries, ({ key }) => key)].map(([key, own]) => [
      key,
      mergeWritten(own, [...path, key], imports),
    ]),
  )
}

/** The options in a module can be other objects, such as a regular expression. */
export const isTable = (value: unknown): value is Readonly<Record<string, unknown>> =>
  isRecord(value) && [Object.prototype, null].includes(Object.getPrototypeOf(value) as object | null)

/** The values that no later one replaces. */
const keepInForce = (all: readonly Written[], imports: ImportRules | undefined): readonly Written[] =>
  all.reduce<readonly Written[]>((kept, { file, value }) => {
    if (imports !== undefined && isTable(value) && Object.keys(value).join() === '$replace')
      return [{ file, value: value['$replace'] }]
    const both = [kept.at(-1)?.value, value]
    return [...(both.every(Array.isArray) || both.every(isTable) ? kept : []), { file, value }]
  }, [])

const isCheckSetting = (path: ConfigPath): boolean =>
  path.at(-2) === 'checks' && path.length === (path[0] === 'clusters' ? 4 : 2)

/** `acme/rule: high` keeps the earlier options. It also replaces the earlier severities of messages, which would have priority. */
const layerCheckSettings = (
  given: readonly Written[],
  imports: ImportRules | undefined,
): readonly Written[] => {
  const expanded = given.map(({ file, value }) => ({
    file,
    value: isSeverity(value) ? { severity: value } : value,
  }))
  const layers: Written[] = []
  let messages: readonly string[] = []
  for (const layer of keepInForce(expanded, imports)) {
    const { severity, messages: own } = isTable(layer.value) ? layer.value : {}
    if (isSeverity(severity) && messages.length > 0) {
      const replaced = Object.fromEntries(messages.map((id) => [id, severity]))
      layers.push({ file: layer.file, value: { messages: replaced } })
    }
    layers.push(layer)
    if (isTable(own))
      messages = isTable(own['$replace']) ? Object.keys(own['$replace']) : [...messages, ...Object.keys(own)]
  }
  return layers
}

const isSeverity = (value: unknown): boolean => severities.some((one) => one === value)
