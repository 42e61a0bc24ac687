import { PreflightError } from '@restate-preflight/core'
import { measureJson } from '@restate-preflight/core/host'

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
 * Checks the limits of JSON without parsing it. Returns the memory that parsing it would take.
 * @throws PreflightError RP1026
 */
export const checkJsonLimits = (text: string, label: string, limits: FileLimits): number => {
  const { depth, entries, values, memoryBytes } = measureJson(text)
  if (depth > maxDepth) throw pastLimit(label, limits, maxDepth, 'levels of nesting')
  if (entries > maxEntries) throw pastLimit(label, limits, maxEntries, 'entries in a list or object')
  if (values > limits.values) throw pastLimit(label, limits, limits.values, 'values')
  return memoryBytes
}
