import { readAtMost } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { messageOf, type Redaction } from '@restate-preflight/core/host'
import { createHash, createHmac, randomBytes } from 'node:crypto'
import type { Naming } from '@restate-preflight/engine'

/** How names are replaced in one file, and the key that was used. */
export interface FileNaming {
  readonly naming: Naming
  /** See CaptureNote. */
  readonly keyId: string | null
}

/** Shorter keys could be guessed. */
const minKeyBytes = 16

/**
 * Tokens are a keyed hash: names cannot be guessed without the key. The key is generated for this file and discarded, or read from a
 * key file.
 * @throws PreflightError RP1020 if the key file is missing or too short.
 */
export const namingFor = (redaction: Redaction, keyFile: string | undefined): FileNaming => {
  if (redaction === 'drop') return { naming: numbering(), keyId: null }
  const key = keyFile === undefined ? randomBytes(32) : readKey(keyFile)
  return {
    naming: (text) => createHmac('sha256', key).update(text).digest('hex'),
    keyId:
      keyFile === undefined
        ? null
        : createHash('sha256')
            .update('restate-preflight redaction key\n')
            .update(key)
            .digest('hex')
            .slice(0, 16),
  }
}

/** Numbers names in the order of their first use: the numbers reveal nothing, not even if a name is guessed. */
const numbering = (): Naming => {
  const numbers = new Map<string, string>()
  return (text) => numbers.getOrInsert(text, String(numbers.size + 1))
}

const readKey = (file: string): Buffer => {
  const refused = (reason: string, cause?: unknown) =>
    new PreflightError('RP1020', `${file}: ${reason}`, { target: file, cause })
  try {
    const key = readAtMost(file, 2 ** 20)
    if (key === null) throw new Error('the file exceeds the limit of 1 MiB')
    if (key.length >= minKeyBytes) return key
  } catch (cause) {
    throw refused(messageOf(cause), cause)
  }
  throw refused(`a redaction key needs at least ${minKeyBytes} bytes`)
}
