import { PreflightError } from '@restate-preflight/core'

/** How large a file may be. The limits are listed in docs/reference/limits.md. */
export interface FileLimits {
  /** The kind of file, for messages: `a configuration`. */
  readonly kind: string
  readonly code: 'RP1026'
  readonly bytes: number
  /** Strings, numbers, lists and objects, together. */
  readonly values: number
}

export const mebibyte = 2 ** 20

/** How deeply lists and objects may be nested in any file. */
export const maxDepth = 100

export const configLimits: FileLimits = {
  kind: 'a configuration',
  code: 'RP1026',
  bytes: mebibyte,
  values: 10_000,
}
export const waiverLimits: FileLimits = {
  kind: 'a waiver file',
  code: 'RP1026',
  bytes: mebibyte,
  values: 30_000,
}

/** The error for a file that has more than `limit` of `what`. */
export const pastLimit = (
  label: string,
  { kind, code }: FileLimits,
  limit: number,
  what: string,
): PreflightError =>
  new PreflightError(
    code,
    `${label} exceeds the limit for ${kind}: ${limit.toLocaleString('en-US')} ${what}.`,
    {
      target: label,
    },
  )

/**
 * Counts the values and the nesting of JSON without parsing it, because parsing takes up to 30 times the size of the text in memory.
 * @throws PreflightError with the code of the limits.
 */
export const refuseLargeJson = (text: string, label: string, limits: FileLimits): void => {
  let depth = 0
  let values = 0
  let isInString = false
  for (let index = 0; index < text.length; index++) {
    const character = text[index]
    if (character === '"') isInString = !isInString
    else if (isInString) index += character === '\\' ? 1 : 0
    else if (character === '}' || character === ']') depth--
    else if (character === ',' || character === '{' || character === '[') {
      if (character !== ',' && ++depth > maxDepth)
        throw pastLimit(label, limits, maxDepth, 'levels of nesting')
      if (++values > limits.values) throw pastLimit(label, limits, limits.values, 'values')
    }
  }
}
