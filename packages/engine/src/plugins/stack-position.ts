import { existsSync, realpathSync } from 'node:fs'
import { pathToFileURL } from 'node:url'

/**
 * Where a file appears in the stack trace of an error, or above it, as in syntax errors. Node.js resolves links, and names ES modules by
 * their URL.
 */
export const stackPosition = (
  file: string,
  cause: unknown,
): { readonly line: number; readonly column?: number } | null => {
  const stack = cause instanceof Error ? (cause.stack ?? '') : ''
  const path = existsSync(file) ? realpathSync(file) : file
  const [, line, column] =
    [pathToFileURL(path).href, path, file]
      .flatMap((name) => stack.split(`${name}:`).slice(1))
      .map((rest) => /^(\d+)(?::(\d+))?/.exec(rest))
      .find((found) => found !== null) ?? []
  if (line === undefined) return null
  return { line: Number(line), ...(column !== undefined && { column: Number(column) }) }
}
