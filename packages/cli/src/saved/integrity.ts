import { createHash } from 'node:crypto'
import canonicalize from 'canonicalize'
import { PreflightError } from '@restate-preflight/core'

/** The hash of the remaining content of a file. It detects damage, but does not prove who created the file. */
export interface Integrity {
  readonly algorithm: 'sha256'
  readonly canonicalization: 'RFC 8785'
  readonly digest: string
}

/** SHA-256 of the canonical JSON of a value (RFC 8785) as a hexadecimal string. It does not depend on the formatting of the file. */
const canonicalDigest = (value: unknown): string =>
  createHash('sha256').update(canonicalJson(value)).digest('hex')

/** RFC 8785. */
const canonicalJson = (value: unknown): string => {
  const text = canonicalize(value)
  if (text === undefined) throw new TypeError('only JSON values have a canonical form')
  return text
}

/** Adds the hash of the content to a value. */
export const sealed = <T extends object>(value: T): T & { readonly integrity: Integrity } => ({
  ...value,
  integrity: { algorithm: 'sha256', canonicalization: 'RFC 8785', digest: canonicalDigest(value) },
})

/**
 * Verifies and removes the hash of a value. Only captures must have a hash.
 * @throws PreflightError RP1213 if the hash does not match the content.
 */
export const unsealed = <T extends object>(value: T, source: string): T => {
  const { integrity, ...rest } = value as T & { readonly integrity?: Partial<Integrity> }
  const isCapture = 'capture' in value
  if (integrity === undefined && !isCapture) return value
  const digest = canonicalDigest(rest)
  if (integrity?.digest === digest) return rest as T
  const reason =
    integrity === undefined
      ? 'its hash is missing'
      : `its hash does not match its content (${digest.slice(0, 12)}…)`
  throw new PreflightError('RP1213', `${source} was changed after it was written: ${reason}`, {
    target: source,
  })
}
