import { PreflightError } from '@restate-preflight/core'

/** How large a file may be. The limits are listed in docs/reference/limits.md. */
export interface FileLimits {
  /** The kind of file, for messages: `a configuration`. */
  readonly kind: string
  readonly bytes: number
  /** Strings, numbers, lists and objects, together. */
  readonly values: number
}

export const mebibyte = 2 ** 20

/** How deeply lists and objects may be nested in any file. */
export const maxDepth = 100

export const configLimits: FileLimits = {
  kind: 'a configuration',
  bytes: mebibyte,
  values: 10_000,
}
export const waiverLimits: FileLimits = {
  kind: 'a waiver file',
  bytes: mebibyte,
  values: 30_000,
}

/** The error for a file that has more than `limit` of `what`. */
export const pastLimit = (label: string, { kind }: FileLimits, limit: number, what: string): PreflightError =>
  new PreflightError(
    'RP1026',
    `${label} exceeds the limit for ${kind}: ${limit.toLocaleString('en-US')} ${what}.`,
    {
      target: label,
    },
  )

/** The largest list of a real file has one entry for each of 65,535 partitions. */
const maxEntries = 1_000_000

/**
 * Counts the values and the nesting of JSON without parsing it, because parsing takes up to 30 times the size of the text in memory.
 * Call the result with the text, or with each of its parts in order. It throws a PreflightError RP1026.
 */
export const jsonCounter = (label: string, limits: FileLimits): ((text: string) => void) => {
  const commasByDepth = new Uint32Array(maxDepth + 1)
  let state = { depth: 0, values: 0, isInString: false, skipped: 0 }
  return (text) => {
    // Local variables make the loop several times faster.
    let { depth, values, isInString, skipped: index } = state
    for (; index < text.length; index++) {
      const code = text.charCodeAt(index)
      if (code === quote) isInString = !isInString
      else if (isInString) index += code === backslash ? 1 : 0
      else if (code === comma) {
        values++
        commasByDepth[depth] = (commasByDepth[depth] ?? 0) + 1
        if (commasByDepth[depth] === maxEntries)
          throw pastLimit(label, limits, maxEntries, 'entries in a list or object')
      } else if (code === openBrace || code === openBracket) {
        values++
        if (++depth > maxDepth) throw pastLimit(label, limits, maxDepth, 'levels of nesting')
        commasByDepth[depth] = 0
      } else if ((code === closeBrace || code === closeBracket) && depth > 0) depth--
    }
    if (values > limits.values) throw pastLimit(label, limits, limits.values, 'values')
    state = { depth, values, isInString, skipped: index - text.length }
  }
}

const quote = 0x22
const comma = 0x2c
const openBracket = 0x5b
const backslash = 0x5c
const closeBracket = 0x5d
const openBrace = 0x7b
const closeBrace = 0x7d
