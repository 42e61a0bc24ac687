import { isRecord } from '@restate-preflight/core/host'
import type { Environment } from './config-search.ts'
import type { Mistake, ConfigPath } from './mistake.ts'

interface Expanded {
  readonly value: unknown
  readonly mistakes: readonly Mistake[]
}

const reference = /\$?\$\{([A-Za-z_][A-Za-z0-9_]*)(?:(:[-?+=])([^}]*))?\}/g

/**
 * Replaces `${NAME}` and `${NAME:-DEFAULT}` in all texts of a configuration by the environment variable. `$${NAME}` becomes `${NAME}`. A
 * variable that is not set and has no default is an error, because an empty address or path would only fail later. Its text is left as it is.
 */
export const withVariables = (value: unknown, env: Environment, path: ConfigPath = []): Expanded => {
  if (typeof value === 'string') return expandText(value, env, path)
  if (Array.isArray(value)) {
    const parts = value.map((part, index) => withVariables(part, env, [...path, index]))
    return { value: parts.map((part) => part.value), mistakes: parts.flatMap(({ mistakes }) => mistakes) }
  }
  if (!isRecord(value)) return { value, mistakes: [] }
  const parts = Object.entries(value).map(
    ([name, part]) => [name, withVariables(part, env, [...path, name])] as const,
  )
  return {
    value: Object.fromEntries(parts.map(([name, part]) => [name, part.value])),
    mistakes: parts.flatMap(([, { mistakes }]) => mistakes),
  }
}

const expandText = (text: string, env: Environment, path: ConfigPath): Expanded => {
  const mistakes = new Map<string, Mistake>()
  const expand = (written: string, name: string, operator?: string, fallback = ''): string => {
    if (written.startsWith('$$')) return written.slice(1)
    if (operator === ':-' && !fallback.includes('${')) return env[name] || fallback
    if (operator === undefined && env[name] !== undefined) return env[name]
    mistakes.set(
      name,
      operator === undefined
        ? { path, reason: `the environment variable ${name} is not set`, isUnset: true }
        : {
            path,
            reason: `this form of a variable is not supported; write \${${name}} or \${${name}:-TEXT}`,
          },
    )
    return written
  }
  return { value: text.replaceAll(reference, expand), mistakes: [...mistakes.values()] }
}
