/**
 * Text from a file is printed only if it is a well-formed name, or a simple value of a known setting that is not secret. A typing
 * mistake can move a secret into any other text.
 * @packageDocumentation
 */

import type { Origin } from '../can-i/examination.ts'
import type { Setting, SettingsById } from './setting.ts'

/** The name of a key or a variable, or else its line. */
export const shownKey = ({ key, line }: Origin): string => (isName(key) ? key : `the name in line ${line}`)

/** Whether a key consists of words. Text after the name of a credential can be its value, with the `=` missing. */
export const isName = (key: string): boolean =>
  !/(?:access.?key|(?:session|auth).?token|password|authorization)(?!.file$).{5}/i.test(key) &&
  key
    .replaceAll(/\[\d+\]|"/g, '')
    .split(/[-_.]|(?<=[a-z\d])(?=[A-Z][a-z\d])/)
    .every(
      (part) => part.length <= 30 && /^(?:\w{0,5}|[A-Z]*\d{0,2}[A-Z]*|[A-Z]?[a-z]*\d{0,2}[a-z]*)$/.test(part),
    )

/** A path that a file names, in quotes, if it looks like the path of a file with settings. */
export const shownPath = (path: string): string =>
  /^[\w./\\@-]*(?:\.toml|\.env|\.conf|\/restate)$/.test(path) ? `"${path}"` : 'in this line'

/** Whether a value may be printed. No list of names is needed: a secret has no default, while durations, sizes and choices have one. */
export const isPublic = (setting: Setting, defaults: SettingsById): boolean => {
  const usual = defaults.get(setting.id)
  return (
    usual !== undefined && usual.contents.length > 0 && (usual.text === setting.text || isSimple(setting))
  )
}

/** A word, amounts with their units, a list of choices, or a replication. */
export const isSimple = ({ contents }: Setting): boolean =>
  contents.every(
    (value) =>
      value.length <= 100 &&
      /^(?:[\w.-]*|(?:[\d.]+ ?[a-zA-Z]{1,7} ?){1,3}|\[(?:"[a-z-]+",? ?)*\]|\{(?:[a-z]+: \d+,? ?)+\})$/.test(
        value,
      ),
  )

/** A message of the server without the values of these settings. It can repeat a value as a whole, or quote a part of it. */
export const withoutValues = (message: string, settings: readonly Setting[]): string => {
  const values = settings.flatMap(({ contents, id }) => (isName(id) ? contents : [...contents, id]))
  const words = new Set(values.flatMap((value) => value.toLowerCase().match(word) ?? []))
  // The server escapes some characters with letters, and drops leading zeros.
  const isOfValue = (text: string) =>
    words.has(text) ||
    [...words].some(
      (one) => (one.length > 3 && text.includes(one)) || (/^\d+$|.{4}/.test(text) && one.includes(text)),
    )
  return withoutWholeValues(message, settings)
    .replaceAll(/"(?:[^"\\]|\\.)*"|`[^`]*`|'[^']*'/g, (quote) =>
      quote.toLowerCase().match(word)?.some(isOfValue) === true
        ? `${quote.charAt(0)}…${quote.charAt(0)}`
        : quote,
    )
    .replaceAll(word, (text) => (text.length > 3 && words.has(text.toLowerCase()) ? '…' : text))
}

/** For messages that name keys, which can share words with a value. */
export const withoutWholeValues = (message: string, settings: readonly Setting[]): string =>
  settings
    .flatMap(({ contents }) => contents)
    .filter((value) => value.length > 3)
    .toSorted((a, b) => b.length - a.length)
    .reduce((text, value) => text.replaceAll(value, '…'), message)

const word = /[\p{L}\p{N}]+/gu
