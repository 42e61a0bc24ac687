import { isTable } from '../merge.ts'
import type { Mistake, ConfigPath } from '../mistake.ts'

const reason = 'it has a character that is not valid UTF-8; save the file as UTF-8'

/** The keys and values that were changed when a file in another encoding was read. Such bytes in a comment do no harm. */
export const findUndecodedTexts = (value: unknown, path: ConfigPath = []): readonly Mistake[] => {
  if ([value, path.at(-1)].some((text) => typeof text === 'string' && text.includes('\uFFFD')))
    return [{ path, reason }]
  // The plugins in a module are code.
  if (path.length === 2 && path[0] === 'plugins') return []
  if (Array.isArray(value)) return value.flatMap((item, index) => findUndecodedTexts(item, [...path, index]))
  return isTable(value)
    ? Object.entries(value).flatMap(([key, part]) => findUndecodedTexts(part, [...path, key]))
    : []
}
