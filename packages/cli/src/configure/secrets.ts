import type { Setting, SettingsById } from './setting.ts'

/**
 * Whether the value of a key may be printed. No list of names is needed: a secret has no default, while durations, sizes and
 * choices have one.
 */
export const isPublic = (id: string, defaults: SettingsById): boolean =>
  (defaults.get(id)?.contents.length ?? 0) > 0

/** A message of the server without the values of these settings. It can repeat a value as a whole, or quote a part of it. */
export const withoutValues = (message: string, settings: readonly Setting[]): string => {
  const values = settings.flatMap(({ contents }) => contents)
  const words = new Set(values.flatMap((value) => value.match(word) ?? []))
  // The server escapes some characters with letters, and drops leading zeros.
  const isOfValue = (text: string) =>
    words.has(text) ||
    [...words].some(
      (one) => (one.length > 3 && text.includes(one)) || (/^\d+$/.test(text) && one.includes(text)),
    )
  return withoutWholeValues(message, settings).replaceAll(/"(?:[^"\\]|\\.)*"|`[^`]*`|'[^']*'/g, (quote) =>
    quote.match(word)?.some(isOfValue) === true ? `${quote.charAt(0)}…${quote.charAt(0)}` : quote,
  )
}

/** For messages that name keys, which can share words with a value. */
export const withoutWholeValues = (message: string, settings: readonly Setting[]): string =>
  settings
    .flatMap(({ contents }) => contents)
    .filter((value) => value.length > 3)
    .toSorted((a, b) => b.length - a.length)
    .reduce((text, value) => text.replaceAll(value, '…'), message)

const word = /[\p{L}\p{N}]+/gu
