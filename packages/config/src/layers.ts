import type { Environment } from './config-search.ts'

/** A value and its origin. */
export interface Sourced<T> {
  readonly value: T
  readonly origin: string
}

/** An invalid value from the command line or the environment. */
export interface Misuse {
  readonly kind: 'flag' | 'environment'
  readonly name: string
  readonly reason: string
}

/** A parsed value, or the reason why the text is invalid. */
export type Parsed<T> =
  { readonly ok: true; readonly value: T } | { readonly ok: false; readonly reason: string }
export type Parse<T> = (text: string) => Parsed<T>

/** A setting from one source; undefined if the source does not set it. */
export type Layer<T> = Sourced<T> | undefined

/** The first value that is set. */
export const firstSet = <T>(layers: readonly Layer<T>[], fallback: T): Sourced<T> =>
  layers.find((layer) => layer !== undefined) ?? { value: fallback, origin: 'default' }

/** A value that does not need parsing. */
export const said = <T>(value: T | undefined, origin: string): Layer<T> =>
  value === undefined ? undefined : { value, origin }

/** The variable for a flag: `fail-on` has `RESTATE_PREFLIGHT_FAIL_ON`. */
export const variableOf = (flag: string): string =>
  `RESTATE_PREFLIGHT_${flag.replaceAll('-', '_').toUpperCase()}`

export type TextReader = ReturnType<typeof textReader>

/** Parses flags and environment variables, and collects all errors. */
export const textReader = (env: Environment) => {
  const misuses: Misuse[] = []
  const read = <T>(
    kind: Misuse['kind'],
    name: string,
    text: string | undefined,
    parse: Parse<T>,
  ): Layer<T> => {
    // An empty variable counts as not set, because compose files cannot unset variables.
    if (text === undefined || (kind === 'environment' && text === '')) return undefined
    const parsed = parse(text)
    if (parsed.ok) return { value: parsed.value, origin: kind === 'flag' ? 'flag' : `env ${name}` }
    misuses.push({ kind, name, reason: parsed.reason })
    return undefined
  }
  return {
    misuses: misuses as readonly Misuse[],
    flag: <T>(name: string, text: string | undefined, parse: Parse<T>) =>
      read('flag', `--${name}`, text, parse),
    /** The first of the variables that is set. */
    variable: <T>(names: readonly string[], parse: Parse<T>): Layer<T> => {
      const name = names.find((candidate) => (env[candidate] ?? '') !== '')
      return name === undefined ? undefined : read('environment', name, env[name], parse)
    },
  }
}
