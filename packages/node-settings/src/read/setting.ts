import type { Origin } from '../can-i/examination.ts'

/** The tables of a key and the key itself. Numbers are positions in a list of tables. */
export type SettingPath = readonly (string | number)[]

/** A key of a TOML file, or a variable. */
export interface Setting extends Origin {
  readonly form: 'toml' | 'variable'
  /** The name of the variable, for the server. `key` is the name for messages. */
  readonly variable?: string
  readonly path: SettingPath
  /** The path as text. It equals `key`, except for a variable. */
  readonly id: string
  /** The value as the server gets it: TOML, or the content of the variable. */
  readonly text: string
  /** The value without quotes; null for a list or a table in TOML. */
  readonly scalar: string | null
  /** All strings and numbers in the value. */
  readonly contents: readonly string[]
  /** Set if `text` has a stand-in for a part that is only filled in when the server starts. */
  readonly isOpen?: true
}

/** Settings by their `id`. */
export type SettingsById = ReadonlyMap<string, Setting>

export const byId = (settings: readonly Setting[]): SettingsById =>
  new Map(settings.map((setting) => [setting.id, setting]))

/** `ingress.kafka-clusters[0]."sasl.username"`. */
export const idOf = (path: SettingPath): string =>
  path
    .map((part) =>
      typeof part === 'number' ? `[${part}]` : `.${/^[\w-]+$/.test(part) ? part : JSON.stringify(part)}`,
    )
    .join('')
    .slice(1)

/** The ID of the table that contains a key; empty at the top level. */
export const tableOf = (path: SettingPath): string => idOf(path.slice(0, -1))

/** The key without its tables. */
export const leafOf = (path: SettingPath): string => String(path.at(-1))

/** The path of a variable, as Restate derives it. */
export const pathOfVariable = (name: string): SettingPath =>
  name
    .slice('RESTATE_'.length)
    .toLowerCase()
    .split('__')
    .map((part) => part.replaceAll('_', '-'))

/** How a path is written in the form of a setting. */
export const spellPath = (path: SettingPath, form: Setting['form']): string =>
  form === 'toml' ? idOf(path) : `RESTATE_${path.join('__').replaceAll('-', '_').toUpperCase()}`

/** Whether a setting is a table without keys. It can make the server refuse a file, but sets nothing. */
export const isEmptyTable = ({ form, text }: Setting): boolean => form === 'toml' && text === '{}'
