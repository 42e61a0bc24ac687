import { isRecord } from '@restate-preflight/core/host'
import type { Mistake, ConfigPath } from '../mistake.ts'
import { formatPath } from './refusal.ts'

/**
 * The valid parts of a configuration. A list with an invalid item is left out, because its other items would have wrong positions. An object
 * without a required setting is kept.
 */
export const withoutMistakes = (value: unknown, mistakes: readonly Mistake[]): unknown => {
  const wrong = new Set(mistakes.map(({ path }) => formatPath(path)))
  const isWrong = (part: unknown, path: ConfigPath): boolean =>
    Array.isArray(part)
      ? wrong.has(formatPath(path)) || part.some((item, index) => isWrong(item, [...path, index]))
      : !isRecord(part) && wrong.has(formatPath(path))
  const validIn = (part: unknown, path: ConfigPath): unknown =>
    isRecord(part)
      ? Object.fromEntries(
          Object.entries(part)
            .filter(([name, own]) => !isWrong(own, [...path, name]))
            .map(([name, own]) => [name, validIn(own, [...path, name])]),
        )
      : part
  return isWrong(value, []) || !isRecord(value) ? {} : validIn(value, [])
}
