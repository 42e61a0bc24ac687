import type { Located } from '@restate-preflight/config'
import type { PreflightError } from '@restate-preflight/core'
import { notUnderstood, openPart, pipeFrom, type SourcePlace, type Variable } from './launch.ts'
import { matchesIn, readSettingsText } from './settings-file.ts'

/** The variables that placeholders refer to. */
export type ComposeVariables = ReadonlyMap<string, string | undefined>

/** Marks text that only Compose can resolve. It is harmless unless it reaches the server. */
export const unresolved = '\uFFFF'

export const composeFix = pipeFrom('docker compose config')

export const needsCompose = (
  place: Pick<SourcePlace, 'file'> | SourcePlace,
  reason = 'this value depends on the shell, or on syntax that only Compose resolves',
): PreflightError => notUnderstood(place, reason, composeFix)

/** Fills in `${NAME}` from `.env` and from its default. If this shell has another value, it is not clear which one is meant. */
export const filledIn = (text: string, known: ComposeVariables): string =>
  text.replaceAll(
    /\$(?:\$|([a-z_]\w*)|\{([a-z_]\w*)(?:(:?[-?])([^{}$]*))?\}|\{[^}]*\}*)/gi,
    (whole, bare?: string, braced?: string, operator?: string, fallback?: string) => {
      const name = bare ?? braced
      if (name === undefined) return whole === '$$' ? '$' : unresolved
      const given = known.get(name)
      const isMissing = given === undefined || (given === '' && operator?.startsWith(':') === true)
      const value = isMissing ? (operator?.endsWith('-') === true ? fallback : undefined) : given
      if (value === undefined) return openPart
      return (process.env[name] ?? value) === value ? value : unresolved
    },
  )

export const interpolated = (value: Located, known: ComposeVariables): Located => {
  const { text, items, fields, style } = value
  return {
    ...value,
    ...(text !== undefined && { text: filledIn(style === 'plain' ? retyped(text) : text, known) }),
    ...(items && { items: items.map((item) => interpolated(item, known)) }),
    ...(fields && { fields: new Map([...fields].map(([key, one]) => [key, interpolated(one, known)])) }),
  }
}

/** Reads `.env` or an `env_file`. Unlike in a shell, a value without quotes runs to the end of its line. */
export const dotEnvVariables = (file: string, known: ComposeVariables): readonly Variable[] => {
  const earlier = new Map(known)
  return matchesIn(readSettingsText(file), entry).flatMap(
    ({ line, match: [whole, key, single, double, bare] }) => {
      if (/^\s*(?:#|$)/.test(whole)) return []
      if (key === undefined) throw needsCompose({ file, line }, 'expected NAME=VALUE')
      const written =
        double?.replaceAll(/\\([^])/g, (_, next: string) => (next === '"' ? next : unresolved)) ??
        bare?.replace(/ #.*/, '').trim()
      const text = single?.replaceAll("\\'", unresolved) ?? filledIn(written ?? `\${${key}}`, earlier)
      if (!known.has(key)) earlier.set(key, text)
      return { file, line, key, text }
    },
  )
}

const entry =
  /[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*(?:[=:][ \t]*(?:(?:'((?:[^'\\]|\\[^])*)'|"((?:[^"\\]|\\[^])*)")[ \t]*(?:#.*)?|(?![ \t"'])(.*)))?(?:\n|$)|[^\n]+\n?|\n/g

/** Compose parses booleans, numbers and dates, and prints them again. */
const retyped = (text: string): string => {
  if (/^(?:True|TRUE|False|FALSE)$/.test(text)) return text.toLowerCase()
  if (/^(?:0|-?[1-9]\d{0,17})$/.test(text)) return text
  if (/^(?:0|[1-9]\d{0,4})\.\d{1,4}$/.test(text)) return String(Number(text))
  const isTyped =
    /^[-+]?(?:\.?\d[\d_]*(?:\.[\d_]*)?(?:e[-+]?\d+)?|0[xob][\da-f_]+|\.inf|\.nan)$|^\d{4}-\d+-\d+(?:[t ][\d:.z+-]+)?$/i
  return isTyped.test(text) ? unresolved : text
}
